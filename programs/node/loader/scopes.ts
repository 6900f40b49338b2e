/** Which variables a node of an ES module declares. Modules are strict, so the text alone decides that. */
import { forEachChild, type Syntax } from "./syntax.ts";

/** Returns the variables that a statement declares; none if it is no declaration. */
export function declaredBy({ type, id, declarations = [] }: Syntax): string[] {
  if (type === "VariableDeclaration") return declarations.flatMap((each) => targetsOf(each.id));
  return type === "FunctionDeclaration" || type === "ClassDeclaration" ? targetsOf(id) : [];
}

/** Returns the variables that begin to be visible in a field of a node, and hide outer ones of the same names. */
export function declaredFor(node: Syntax, field: string): string[] {
  const { type, id, params, param, cases = [] } = node;
  if (params !== undefined) {
    const hoisted = field === "body" ? hoistedFrom(node.body as Syntax) : [];
    return [...[id, ...params].flatMap(targetsOf), ...hoisted];
  }
  switch (type) {
    case "BlockStatement":
      return (node.body as Syntax[]).flatMap(declaredBy);
    case "StaticBlock":
      return [...(node.body as Syntax[]).flatMap(declaredBy), ...hoistedFrom(node)];
    case "SwitchStatement":
      return field === "cases" ? cases.flatMap(({ consequent }) => (consequent as Syntax[]).flatMap(declaredBy)) : [];
    case "ForStatement":
    case "ForInStatement":
    case "ForOfStatement":
      return declaredBy(node.init ?? node.left ?? node);
    case "CatchClause":
    case "ClassExpression":
      return targetsOf(param ?? id);
    default:
      return [];
  }
}

/** Returns the variables of all `var` statements of one function. */
function hoistedFrom(node: Syntax): string[] {
  const names = node.kind === "var" ? declaredBy(node) : [];
  forEachChild(node, (child) => {
    if (/Statement$|^(VariableDeclaration|SwitchCase|CatchClause)$/.test(child.type)) names.push(...hoistedFrom(child));
  });
  return names;
}

/** Returns the variables that a pattern assigns to. */
function targetsOf(pattern: Syntax | null | undefined): string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [String(pattern.name)];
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
