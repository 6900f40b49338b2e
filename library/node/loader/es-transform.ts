/**
 * Turns an ES module into the body of a generator, and keeps its lines. Up to the `yield`, the body hands out its
 * variables; the rest is the module. Imported names become variables, which es-module.ts sets whenever the exported
 * ones change.
 */

/** The parameter through which the body reaches its module; see `ModuleHelper`. */
export const HELPER = "$fl";
const DEFAULT = "$fl_default";

/** An export of another module. The name "*" stands for its namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name: string;
}

/** What a module imports and exports. */
export interface ModuleShape {
  /** The modules that it names, in order. */
  readonly specifiers: Set<string>;
  /** By the name of the variable. */
  readonly imports: Map<string, Imported>;
  /** For each exported name, its variable or where it comes from. */
  readonly exports: Map<string, string | Imported>;
  /** The modules of `export * from`. */
  readonly stars: string[];
  /** Declared functions, which have their value before the module runs. */
  readonly hoisted: Set<string>;
  isAsync: boolean;
}

/** A node of an ESTree, with the fields that matter here. */
interface Syntax {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly kind?: string;
  readonly await?: boolean;
  readonly value?: unknown;
  readonly id?: Syntax | null;
  readonly source?: Syntax | null;
  readonly declaration?: Syntax | null;
  readonly declarations?: readonly Syntax[];
  readonly specifiers?: readonly Syntax[];
  readonly local?: Syntax;
  readonly imported?: Syntax;
  readonly exported?: Syntax | null;
  readonly meta?: Syntax;
  readonly left?: Syntax;
  readonly argument?: Syntax;
  readonly properties?: readonly Syntax[];
  readonly elements?: readonly (Syntax | null)[];
}

export function transformModule(
  source: string,
  program: { readonly body: readonly unknown[] },
): { readonly body: string; readonly shape: ModuleShape } {
  const statements = program.body as readonly Syntax[];
  const shape = shapeOf(statements);
  const exported = new Set([...shape.exports.values()].filter((origin) => typeof origin === "string"));
  const rewriter = new Rewriter(source, exported);
  for (const statement of statements) rewriter.statement(statement);
  shape.isAsync = rewriter.awaits;
  const imported = [...shape.imports.keys()];
  const getters = [...exported].map((name) => `["${name}", () => ${name}]`);
  const setters = imported.map((name) => `["${name}", ($fl_value) => { ${name} = $fl_value; }]`);
  const variables = imported.length === 0 ? "" : `let ${imported.join(", ")};`;
  return {
    body: `${variables}${HELPER}.bind([${getters.join()}], [${setters.join()}]); yield;${rewriter.result()}`,
    shape,
  };
}

function shapeOf(statements: readonly Syntax[]): ModuleShape {
  const shape: ModuleShape = {
    specifiers: new Set(),
    imports: new Map(),
    exports: new Map(),
    stars: [],
    hoisted: new Set(),
    isAsync: false,
  };
  const { imports, exports } = shape;
  for (const statement of statements) {
    const { type, source, declaration, specifiers = [], exported } = statement;
    const specifier = source ? nameOf(source) : undefined;
    const from = (name: string): Imported => ({ specifier: specifier ?? "", name });
    if (specifier !== undefined) shape.specifiers.add(specifier);
    const declared = declaration ?? statement;
    if (declared.type === "FunctionDeclaration" && declared.id) shape.hoisted.add(nameOf(declared.id));
    if (type === "ImportDeclaration") {
      for (const { type: how, local, imported } of specifiers) {
        const whole = how === "ImportDefaultSpecifier" ? "default" : "*";
        imports.set(nameOf(local), from(imported ? nameOf(imported) : whole));
      }
    } else if (type === "ExportAllDeclaration") {
      if (exported) exports.set(nameOf(exported), from("*"));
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

/** Copies the source with its changes, which must come in order. */
class Rewriter {
  /** Whether the module waits at its top level. */
  awaits = false;
  private readonly source: string;
  private readonly exported: ReadonlySet<string>;
  private readonly edits: { readonly start: number; readonly end: number; readonly text: string }[] = [];

  constructor(source: string, exported: ReadonlySet<string>) {
    this.source = source;
    this.exported = exported;
  }

  statement(statement: Syntax): void {
    const { type, start, end, declaration } = statement;
    if (/^(Import|Export)/.test(type) && !declaration) {
      this.replace(start, end, ";");
      return;
    }
    const inner = declaration ?? statement;
    const isValue = type === "ExportDefaultDeclaration" && declaredBy(inner).length === 0;
    // The object gives an anonymous function or class the name "default".
    if (declaration) this.replace(start, inner.start, isValue ? `;const ${DEFAULT} = { default: ` : ";");
    this.visit(inner, true);
    if (isValue) this.replace(inner.end, inner.end, "}.default;");
    const names = this.exportedOf(isValue ? [DEFAULT] : declaredBy(inner));
    if (names !== "") this.replace(end, end, `;${HELPER}.declared(${names});`);
  }

  result(): string {
    let done = 0;
    let text = "";
    for (const edit of this.edits.toSorted((a, b) => a.start - b.start)) {
      text += this.source.slice(done, edit.start) + edit.text;
      done = edit.end;
    }
    return text + this.source.slice(done);
  }

  private visit(node: Syntax, isTopLevel: boolean): void {
    const { type, start, end } = node;
    if (isTopLevel && (type === "AwaitExpression" || node.await === true || node.kind === "await using"))
      this.awaits = true;
    if (type === "ImportExpression") this.replace(start, start + "import".length, `${HELPER}.import`);
    if (type === "MetaProperty" && node.meta?.name === "import") this.replace(start, end, `${HELPER}.meta`);
    // An inner variable of the same name does no harm: the module then passes on a value that has not changed.
    const assigns = type === "AssignmentExpression" || type === "UpdateExpression";
    const names = assigns ? this.exportedOf(targetsOf(node.left ?? node.argument)) : "";
    if (names !== "") this.replace(start, start, ` ${HELPER}.assigned(`);
    const staysOnTop = isTopLevel && !type.includes("Function");
    for (const child of Object.values(node).flat() as unknown[]) {
      if (typeof child === "object" && child !== null && "type" in child) this.visit(child as Syntax, staysOnTop);
    }
    if (names !== "") this.replace(end, end, `, ${names})`);
  }

  /** Returns those of some variables that are exported, as arguments. */
  private exportedOf(names: readonly string[]): string {
    return names.flatMap((name) => (this.exported.has(name) ? `"${name}"` : [])).join(", ");
  }

  private replace(start: number, end: number, text: string): void {
    this.edits.push({ start, end, text: text + this.source.slice(start, end).replaceAll(/[^\n]/g, "") });
  }
}
