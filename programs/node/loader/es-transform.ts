/**
 * Turns an ES module into the body of a generator, and keeps its lines. Up to the `yield`, the body hands out getters
 * of its exported variables; the rest is the module. Each use of an imported name `x` becomes `(x = BINDING.value)`,
 * which calls such a getter, and which V8 shows as `x` in messages such as "x is not a function".
 *
 * rolldown's `moduleRunnerTransform` cannot take the place of this. It is meant for Vite only, and awaits one import
 * after the other, so that nothing is linked before it runs, and `require()` could not load an ES module.
 */
import { IMPORT } from "./dynamic-import.ts";
import { DEFAULT, END_OF_PREAMBLE } from "./generated-code.ts";
import type { Attributes } from "./import-rules.ts";
import { declaredBy, declaredFor } from "./scopes.ts";
import { Edits, forEachChild, type Syntax } from "./syntax.ts";
import { UnsupportedFileError } from "./toolkit.ts";

/** The parameter through which the body reaches its module; see `ModuleHelper`. */
export const HELPER = "$fl";

/** Reads the default export. If it is read too early, V8's own error would name our variable instead of "default". */
const READ_DEFAULT = `{ try { return ${DEFAULT}; } catch { throw new ReferenceError("Cannot access 'default' before initialization"); } }`;

/** The syntax tree does not say which keyword follows the specifier. */
const ASSERT = /^(\s|\/\*[^]*?\*\/)*assert\b/;

/** An export of another module, or without a name, its namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name: string | undefined;
}

/** What a module imports and exports. */
export interface ModuleShape {
  /** The modules that it names, in order, each with its attributes. */
  readonly requests: Map<string, Attributes>;
  /** By the name of the variable. */
  readonly imports: Map<string, Imported>;
  /** For each exported name, its variable or where it comes from. */
  readonly exports: Map<string, string | Imported>;
  /** The modules of `export * from`. */
  readonly stars: string[];
  isAsync: boolean;
  usesMeta: boolean;
  /** Whether an import has `assert` in the place of `with`. */
  hasAssertions: boolean;
}

export function transformModule(
  source: string,
  program: { readonly body: readonly unknown[] },
): { readonly body: string; readonly shape: ModuleShape } {
  const statements = program.body as readonly Syntax[];
  const shape = shapeOf(source, statements);
  const exported = new Set([...shape.exports.values()].filter((origin) => typeof origin === "string"));
  const rewriter = new Rewriter(source, shape);
  for (const statement of statements) rewriter.statement(statement);
  const names = [...shape.imports.keys()];
  const imports = names.map((name) => `let ${name}; const ${bindingOf(name)} = ${HELPER}.binding("${name}");`);
  const getters = [...exported].map((name) => `["${name}", () => ${name === DEFAULT ? READ_DEFAULT : name}]`);
  const head = `${imports.join("")}${rewriter.naming}${HELPER}.export([${getters.join()}]); yield;`;
  // What `eval` runs is not rewritten, and so sees only the variables.
  const values = rewriter.usesEval ? names.map((name) => `try { ${name} = ${bindingOf(name)}.value; } catch {}`) : [];
  const preamble = `const ${IMPORT} = ${HELPER}.import;${head}${values.join("")}${END_OF_PREAMBLE}`;
  return { body: preamble + rewriter.edits.result(), shape };
}

/** Returns the variable that holds the `Binding` of an imported name. */
function bindingOf(variable: string): string {
  return variable + HELPER;
}

function shapeOf(text: string, statements: readonly Syntax[]): ModuleShape {
  const shape: ModuleShape = {
    requests: new Map(),
    imports: new Map(),
    exports: new Map(),
    stars: [],
    isAsync: false,
    usesMeta: false,
    hasAssertions: false,
  };
  const { imports, exports } = shape;
  for (const statement of statements) {
    const { type, source, declaration, specifiers = [], exported, attributes = [] } = statement;
    const specifier = source ? nameOf(source) : undefined;
    const from = (name?: string): Imported => ({ specifier: specifier ?? "", name });
    if (source) {
      const pairs = attributes.map(({ key, value }) => [nameOf(key), nameOf(value as Syntax)] as const);
      shape.requests.set(nameOf(source), Object.fromEntries(pairs));
      shape.hasAssertions ||= ASSERT.test(text.slice(source.end, statement.end));
    }
    const declared = declaration ?? statement;
    if (type === "ImportDeclaration") {
      for (const { type: how, local, imported } of specifiers) {
        const whole = how === "ImportDefaultSpecifier" ? "default" : undefined;
        imports.set(nameOf(local), from(imported ? nameOf(imported) : whole));
      }
    } else if (type === "ExportAllDeclaration") {
      if (exported) exports.set(nameOf(exported), from());
      else shape.stars.push(specifier ?? "");
    } else if (type === "ExportDefaultDeclaration") {
      exports.set("default", declaredBy(declared)[0] ?? DEFAULT);
    } else if (type === "ExportNamedDeclaration") {
      for (const name of declaredBy(declared)) exports.set(name, name);
      for (const each of specifiers)
        exports.set(nameOf(each.exported), source ? from(nameOf(each.local)) : nameOf(each.local));
    }
  }
  for (const [name, origin] of exports)
    if (typeof origin === "string") exports.set(name, imports.get(origin) ?? origin);
  return shape;
}

/** Returns an identifier or a string as text. */
function nameOf(node: Syntax | null | undefined): string {
  return node?.name ?? String(node?.value);
}

/** The fields in which an identifier is no variable, unless they are computed. */
const NAMES = /^(id|label|meta|key|property)$/;
const ASSIGNS = /^(Assignment(Expression|Pattern)|For(In|Of)Statement)$/;

/** Whether a field of a node is assigned to. @param isInTarget the same for the node itself */
function isTarget({ type }: Syntax, field: string, isInTarget: boolean): boolean {
  if (field === "left") return ASSIGNS.test(type);
  if (type === "Property" || type === "ParenthesizedExpression") return isInTarget && field !== "key";
  return /^(ObjectPattern|ArrayPattern|RestElement|UpdateExpression)$/.test(type);
}

/** Where a node stands. */
interface Place {
  /** The imported names that no inner variable hides. */
  readonly visible: ReadonlySet<string>;
  readonly isTopLevel: boolean;
  readonly isTarget: boolean;
}

class Rewriter {
  readonly edits: Edits;
  usesEval = false;
  /** The statement that gives an anonymous default function its name. */
  naming = "";
  private readonly source: string;
  private readonly shape: ModuleShape;
  private readonly top: Place;
  /** Where the latest statement in a list begins. A parenthesis there could continue the line before it. */
  private statementStart = -1;

  constructor(source: string, shape: ModuleShape) {
    this.source = source;
    this.edits = new Edits(source);
    this.shape = shape;
    this.top = { visible: new Set(shape.imports.keys()), isTopLevel: true, isTarget: false };
  }

  statement(statement: Syntax): void {
    const { edits } = this;
    const { type, start, end, declaration, source } = statement;
    this.statementStart = start;
    if (!declaration) {
      refusePhase(statement);
      const reached = source ? `${HELPER}.reached?.(${JSON.stringify(source.value)});` : "";
      if (/^(Import|Export)/.test(type)) edits.replace(start, end, `;${reached}`);
      else this.visit(statement, this.top);
      return;
    }
    const isAnonymous = type === "ExportDefaultDeclaration" && declaredBy(declaration).length === 0;
    const isValue = isAnonymous && declaration.type !== "FunctionDeclaration";
    // The object gives an anonymous function or class the name "default".
    edits.replace(start, declaration.start, isValue ? `;const ${DEFAULT} = { default: ` : ";");
    if (isAnonymous && !isValue) this.nameFunction(declaration);
    this.visit(declaration, this.top);
    if (isValue) edits.replace(declaration.end, end, "}.default;");
  }

  /** Names an anonymous default function. It must stay a declaration, so that it is hoisted. */
  private nameFunction({ start }: Syntax): void {
    const [beforeParameters = ""] = /^(\/\*[^]*?\*\/|\/\/.*|[^(])*/.exec(this.source.slice(start)) ?? [];
    this.edits.insert(start + beforeParameters.length, ` ${DEFAULT}`);
    this.naming = `({}).constructor.defineProperty(${DEFAULT}, "name", { value: "default" });`;
  }

  private visit(node: Syntax, place: Place): void {
    const { edits, shape } = this;
    const { type, start, end } = node;
    if (type === "Identifier") return this.use(node, place);
    if (place.isTopLevel && (type === "AwaitExpression" || node.await === true || node.kind === "await using"))
      shape.isAsync = true;
    if (type === "ImportExpression") {
      refusePhase(node);
      edits.replace(start, start + "import".length, IMPORT);
    }
    if (type === "MetaProperty" && node.meta?.name === "import") {
      shape.usesMeta = true;
      // V8's messages call the result of `new` an "intermediate value", as they do `import.meta`.
      edits.replace(start, end, `new ${HELPER}.Meta()`);
    }
    if (node.shorthand === true && place.visible.has(nameOf(node.key))) edits.insert(start, `${nameOf(node.key)}: `);
    const isTopLevel = place.isTopLevel && !type.includes("Function");
    let inner: Place & { readonly field: string } = { ...place, field: "" };
    forEachChild(node, (child, field) => {
      if (NAMES.test(field) && child.type === "Identifier" && node.computed !== true) return;
      if (field !== inner.field) {
        const hidden = declaredFor(node, field).filter((name) => place.visible.has(name));
        const visible =
          hidden.length === 0 ? place.visible : new Set([...place.visible].filter((name) => !hidden.includes(name)));
        inner = { field, visible, isTopLevel, isTarget: isTarget(node, field, place.isTarget) };
      }
      if (child.type === "ExpressionStatement" && Array.isArray(Reflect.get(node, field)))
        this.statementStart = child.start;
      this.visit(child, inner);
    });
  }

  private use({ name = "", start, end }: Syntax, { visible, isTarget }: Place): void {
    this.usesEval ||= name === "eval";
    if (!visible.has(name)) return;
    const value = `${bindingOf(name)}.value`;
    this.edits.replace(
      start,
      end,
      isTarget ? value : `${start === this.statementStart ? ";" : ""}(${name} = ${value})`,
    );
  }
}

function refusePhase({ phase }: Syntax): void {
  if (phase)
    throw new UnsupportedFileError(
      `but "import ${phase}" is not simulated: use a plain import, or WebAssembly.compile()`,
    );
}
