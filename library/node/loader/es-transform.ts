/**
 * Turns an ES module into the body of a generator, and keeps its lines. Up to the `yield`, the body hands out getters
 * of its exported variables; the rest is the module. Each use of an imported name calls such a getter.
 *
 * rolldown's `moduleRunnerTransform` cannot take the place of this. It is meant for Vite only, and awaits one import
 * after the other, so that nothing is linked before it runs, and `require()` could not load an ES module.
 */
import { Edits, forEachChild, type Syntax } from "./syntax.ts";

/** The parameter through which the body reaches its module; see `ModuleHelper`. */
export const HELPER = "$fl";
const DEFAULT = "$fl_default";

/** An export of another module, or without a name, its namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name: string | undefined;
}

/** What a module imports and exports. */
export interface ModuleShape {
  /** The modules that it names, in order, each with its attribute `type`. */
  readonly requests: Map<string, string | undefined>;
  /** By the name of the variable. */
  readonly imports: Map<string, Imported>;
  /** For each exported name, its variable or where it comes from. */
  readonly exports: Map<string, string | Imported>;
  /** The modules of `export * from`. */
  readonly stars: string[];
  isAsync: boolean;
}

export function transformModule(
  source: string,
  program: { readonly body: readonly unknown[] },
): { readonly body: string; readonly shape: ModuleShape } {
  const statements = program.body as readonly Syntax[];
  const shape = shapeOf(statements);
  const exported = new Set([...shape.exports.values()].filter((origin) => typeof origin === "string"));
  const rewriter = new Rewriter(source, shape.imports);
  for (const statement of statements) rewriter.statement(statement);
  shape.isAsync = rewriter.awaits;
  const imports = [...shape.imports.keys()].map(
    (name) => `const ${name} = ${HELPER}.binding("${name}"), ${readerOf(name)} = ${HELPER}.read;`,
  );
  const getters = [...exported].map((name) => `["${name}", () => ${name}]`);
  const head = `${imports.join("")}${rewriter.naming}${HELPER}.export([${getters.join()}]); yield;`;
  return { body: head + rewriter.edits.result(), shape };
}

/** Each imported name has a function of its own, so that a message such as "… is not a function" still shows it. */
function readerOf(variable: string): string {
  return variable + HELPER;
}

function shapeOf(statements: readonly Syntax[]): ModuleShape {
  const shape: ModuleShape = {
    requests: new Map(),
    imports: new Map(),
    exports: new Map(),
    stars: [],
    isAsync: false,
  };
  const { imports, exports } = shape;
  for (const statement of statements) {
    const { type, source, declaration, specifiers = [], exported, attributes = [] } = statement;
    const specifier = source ? nameOf(source) : undefined;
    const from = (name?: string): Imported => ({ specifier: specifier ?? "", name });
    const format = attributes.find(({ key }) => nameOf(key) === "type")?.value as Syntax | undefined;
    if (specifier !== undefined) shape.requests.set(specifier, format && nameOf(format));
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

function declaredBy({ type, id, declarations = [] }: Syntax): string[] {
  if (type === "VariableDeclaration") return declarations.flatMap((each) => targetsOf(each.id));
  return type === "FunctionDeclaration" || type === "ClassDeclaration" ? targetsOf(id) : [];
}

/** Returns the variables that a pattern assigns to. */
function targetsOf(pattern: Syntax | null | undefined): string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [nameOf(pattern)];
    case "ObjectPattern":
    case "ArrayPattern":
      return (pattern.properties ?? pattern.elements ?? []).flatMap(targetsOf);
    case "Property":
      return targetsOf(pattern.value as Syntax);
    case "AssignmentPattern":
    case "RestElement":
      return targetsOf(pattern.left ?? pattern.argument);
    default:
      return [];
  }
}

/** The fields of a node in which an identifier is a label, or is declared or assigned to. */
const NOT_READ = /^(id|params?|label|meta)$/;
const ASSIGNS = /^(Assignment(Expression|Pattern)|For(In|Of)Statement)$/;

/** Whether an identifier in a field of a node stands for the value of a variable. */
function isRead(parent: Syntax, field: string, isInPattern: boolean): boolean {
  const { type } = parent;
  if (field === "key" || field === "property") return parent.computed === true;
  if (field === "left") return !ASSIGNS.test(type);
  if (type === "Property") return !isInPattern;
  return !NOT_READ.test(field) && type !== "ArrayPattern" && type !== "RestElement" && type !== "UpdateExpression";
}

class Rewriter {
  readonly edits: Edits;
  /** Whether the module waits at its top level. */
  awaits = false;
  /** The statement that gives an anonymous default function its name. */
  naming = "";
  private readonly source: string;
  private readonly imports: ReadonlyMap<string, unknown>;

  constructor(source: string, imports: ReadonlyMap<string, unknown>) {
    this.source = source;
    this.edits = new Edits(source);
    this.imports = imports;
  }

  statement(statement: Syntax): void {
    const { edits } = this;
    const { type, start, end, declaration } = statement;
    if (!declaration) {
      if (/^(Import|Export)/.test(type)) edits.replace(start, end, ";");
      else this.visit(statement, true);
      return;
    }
    const isAnonymous = type === "ExportDefaultDeclaration" && declaredBy(declaration).length === 0;
    const isValue = isAnonymous && declaration.type !== "FunctionDeclaration";
    // The object gives an anonymous function or class the name "default".
    edits.replace(start, declaration.start, isValue ? `;const ${DEFAULT} = { default: ` : ";");
    if (isAnonymous && !isValue) this.nameFunction(declaration);
    this.visit(declaration, true);
    this.read(declaration);
    if (isValue) edits.replace(declaration.end, end, "}.default;");
  }

  /** It must stay a declaration, which has its value before the module runs. */
  private nameFunction({ start }: Syntax): void {
    const [beforeParameters = ""] = /^(\/\*[^]*?\*\/|\/\/.*|[^(])*/.exec(this.source.slice(start)) ?? [];
    this.edits.insert(start + beforeParameters.length, ` ${DEFAULT}`);
    this.naming = `({}).constructor.defineProperty(${DEFAULT}, "name", { value: "default" });`;
  }

  private visit(node: Syntax, isTopLevel: boolean, isInPattern = false): void {
    const { edits } = this;
    const { type, start, end } = node;
    if (isTopLevel && (type === "AwaitExpression" || node.await === true || node.kind === "await using"))
      this.awaits = true;
    if (type === "ImportExpression") edits.replace(start, start + "import".length, `${HELPER}.import`);
    if (type === "MetaProperty" && node.meta?.name === "import") edits.replace(start, end, `${HELPER}.meta`);
    const staysOnTop = isTopLevel && !type.includes("Function");
    forEachChild(node, (child, field) => {
      // Without parentheses, `new` would take the call that reads a name for its own.
      const isConstructor = type === "NewExpression" && field === "callee" && this.startsWithImport(child);
      if (isConstructor) edits.insert(child.start, "(");
      if (child.type !== "Identifier") this.visit(child, staysOnTop, type === "ObjectPattern");
      else if (isRead(node, field, isInPattern)) this.read(child, node.shorthand === true);
      if (isConstructor) edits.insert(child.end, ")");
    });
  }

  private startsWithImport(callee: Syntax): boolean {
    const { object, tag } = callee as { readonly object?: Syntax; readonly tag?: Syntax };
    const inner = object ?? tag;
    return inner === undefined ? this.imports.has(callee.name ?? "") : this.startsWithImport(inner);
  }

  private read({ type, name = "", start, end }: Syntax, isShorthand = false): void {
    if (type !== "Identifier" || !this.imports.has(name)) return;
    this.edits.replace(start, end, `${isShorthand ? `${name}: ` : ""}${readerOf(name)}(${name})`);
  }
}
