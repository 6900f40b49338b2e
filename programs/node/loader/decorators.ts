/**
 * Rewrites the standard decorators of TypeScript and its keyword `accessor`, which neither Node nor rolldown knows, as
 * calls of decorator-helpers.ts. Every expression stays where it is, so lines, scopes and the order of evaluation stay:
 *
 *     @logged class A {           let A = decorateClass("A", [logged], (state, A) => class { static { A = state.apply(this) }
 *       @bound run() {}             static [state.declare([bound], { kind: "method" }, "run")]() {} run() {}
 *     }                           });
 */
import { HELPERS } from "./decorator-helpers.ts";
import { Edits, forEachChild, type Syntax } from "./syntax.ts";

/** The variable that holds the `DecoratedClass`, and the beginning of the private names that are added. */
const STATE = "_decorated";

const KINDS: Readonly<Record<string, string>> = { method: "method", get: "getter", set: "setter" };

export function lowerDecorators(source: string, program: Syntax): string {
  const lowering = new Lowering(source);
  lowering.visit(program, program);
  return lowering.edits.result();
}

function needsLowering({ type, decorators = [] }: Syntax): boolean {
  return decorators.length > 0 || type === "AccessorProperty";
}

/**
 * Edits at the same place apply in their order, so each method opens a node, visits its children, and then closes it.
 */
class Lowering {
  readonly edits: Edits;
  private readonly source: string;

  constructor(source: string) {
    this.source = source;
    this.edits = new Edits(source);
  }

  visit(node: Syntax, parent: Syntax): void {
    if (node.declare === true) return;
    const isClass = node.type === "ClassDeclaration" || node.type === "ClassExpression";
    const members = isClass ? ((node.body as Syntax).body as Syntax[]) : [];
    if (isClass && [node, ...members].some(needsLowering)) this.lowerClass(node, members, parent);
    else forEachChild(node, (child) => this.visit(child, node));
  }

  private lowerClass(node: Syntax, members: readonly Syntax[], parent: Syntax): void {
    const { edits } = this;
    const { id, decorators = [], superClass } = node;
    const isExported = node.type === "ClassDeclaration" && parent.declaration === node;
    const isDefault = isExported && parent.type === "ExportDefaultDeclaration";
    const variable = node.type === "ClassDeclaration" ? id?.name : undefined;
    const name = id?.name ?? (isDefault ? "default" : inferName(parent));
    const exported = isDefault ? "export default " : isExported ? "export " : "";
    const opening = variable === undefined ? exported : `${isDefault ? "" : exported}let ${variable} = `;
    const start = Math.min((isExported ? parent : node).start, decorators[0]?.start ?? Infinity);
    const headEnd = id?.end ?? this.source.indexOf("class", decorators.at(-1)?.end ?? node.start) + "class".length;
    // The parentheses keep `new class {}` from becoming `new decorateClass(…)`.
    const [open, close] = node.type === "ClassExpression" ? ["(", ")"] : ["", ";"];
    const call = `${opening}${open}${HELPERS}.decorateClass(${JSON.stringify(name)}, `;
    this.listDecorators(node, start, headEnd, call, `, (${STATE}${id ? `, ${name}` : ""}) => class `);
    if (superClass) this.visit(superClass, node);
    const applied = `static { ${id ? `${name} = ` : ""}${STATE}.apply(this); }`;
    edits.insert((node.body as Syntax).start + 1, `${applied} #${STATE} = ${STATE}.runAdded("instance", this);`);
    let index = 0;
    for (const member of members) {
      // The class has lost its keyword `abstract`.
      if (member.type.startsWith("TSAbstract")) edits.replace(member.start, member.end, ";");
      else if (needsLowering(member)) this.lowerMember(member, index++);
      else this.visit(member, node);
    }
    edits.insert(node.end, `)${close}${isDefault && variable !== undefined ? `export default ${variable};` : ""}`);
  }

  private lowerMember(member: Syntax, index: number): void {
    const { edits } = this;
    const key = member.key as Syntax;
    const value = member.value as Syntax | null;
    const isMethod = member.type === "MethodDefinition";
    const kind = isMethod ? KINDS[member.kind ?? ""] : member.type === "AccessorProperty" ? "accessor" : "field";
    const isPrivate = key.type === "PrivateIdentifier";
    const written = this.source.slice(key.start, key.end);
    const modifier = member.static === true ? "static " : "";
    const state = `${STATE}.members[${index}]`;

    const access = `{ has: (o) => ${written} in o, get: (o) => o.${written}, set: (o, v) => { o.${written} = v; } }`;
    const declared = `kind: "${kind}", static: ${member.static}, private: ${isPrivate}`;
    const described = `, { ${declared}${isPrivate ? `, access: ${access}` : ""} }, `;
    this.listDecorators(member, member.start, key.start, `;static [${STATE}.declare(`, described);
    if (member.computed === true) this.visit(key, member);
    else edits.replace(key.start, key.end, key.name === undefined ? written : JSON.stringify(written));

    const head = `)]() {} ${isPrivate ? writeForwarders(kind, modifier, written, state) : ""} ${modifier}`;
    const name = member.computed === true || (isPrivate && kind !== "field") ? `[${state}.key]` : written;

    if (isMethod && value !== null) {
      const prefix =
        kind === "method" ? `${value.async ? "async " : ""}${value.generator ? "*" : ""}` : `${member.kind} `;
      edits.replace(key.end, value.start, head + prefix + name);
      return this.visit(value, member);
    }
    const storage = `#${STATE}_value${index}`;
    const stored = `${modifier === "" ? "this" : `${STATE}.written`}.${storage}`;
    const accessor = `get ${name}() { return ${stored}; } ${modifier}set ${name}(v) { ${stored} = v; } ${modifier}`;
    const self = modifier === "" ? "this" : `${STATE}.result`;
    const field = `${head}${kind === "accessor" ? accessor + storage : name} = ${STATE}.firstValue(${index}, ${self}, `;
    edits.replace(key.end, value?.start ?? member.end, field + (value === null ? "undefined" : ""));
    if (value !== null) this.visit(value, member);
    const added = `${STATE}.runAdded(${index}, ${self});`;
    const after = modifier === "" ? `#${STATE}_added${index} = ${added}` : `static { ${added} }`;
    edits.replace(value?.end ?? member.end, member.end, `); ${after}`);
  }

  /** Replaces all from `start` to `end` by an array of a node's decorators, with a text before and one after it. */
  private listDecorators(node: Syntax, start: number, end: number, before: string, after: string): void {
    let [from, text] = [start, `${before}[`];
    for (const decorator of node.decorators ?? []) {
      const expression = decorator.expression as Syntax;
      // `@registry.add` is called as a method.
      const isMethod = expression.type === "MemberExpression";
      this.edits.replace(from, expression.start, text + (isMethod ? `(...${STATE}) => ` : ""));
      this.visit(expression, decorator);
      [from, text] = [expression.end, isMethod ? `(...${STATE}), ` : ", "];
    }
    this.edits.replace(from, end, `${text}]${after}`);
  }
}

/** A private member passes calls on to its decorated functions. */
function writeForwarders(kind: string | undefined, modifier: string, name: string, state: string): string {
  const getter = `${modifier}get ${name}() { return ${state}.functions.${kind === "method" ? "value" : "get.call(this)"}; }`;
  const setter = `${modifier}set ${name}(v) { ${state}.functions.set.call(this, v); }`;
  if (kind === "field") return "";
  return kind === "accessor" ? `${getter} ${setter}` : kind === "setter" ? setter : getter;
}

/** An anonymous class is named after the variable or the property that gets it. */
function inferName(parent: Syntax): string {
  return (parent.id ?? parent.key ?? parent.left)?.name ?? "";
}
