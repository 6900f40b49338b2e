/** Finds the declarations behind the exports of a module, as the API reference shows them. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import ts from "typescript";
import { RARE_MEMBERS } from "./api-pages.js";

const root = join(import.meta.dirname, "..");

/** Classes that are exported as types. Only Faultline creates their instances. */
const WITHOUT_CONSTRUCTOR = new Set(["Database", "DatabaseIterator", "ReadOnlyDatabase", "Snapshot"]);

/**
 * @typedef {object} Declaration
 * @property {string} name its name in the source, which a module may export under another name
 * @property {string} file
 * @property {readonly ts.Statement[]} statements more than one for a function with overloads
 */

/** @type {Map<string, ts.SourceFile>} */
const parsed = new Map();

/**
 * Returns the declarations of one source file. Compiling it alone takes a fraction of the time of a whole program.
 *
 * @param {string} file
 */
function declarationsOf(file) {
  let source = parsed.get(file);
  if (source === undefined) {
    const { outputText } = ts.transpileDeclaration(readFileSync(join(root, file), "utf8"), { fileName: file });
    source = ts.createSourceFile(file, outputText, ts.ScriptTarget.Latest, true);
    parsed.set(file, source);
  }
  return source;
}

/**
 * Returns what a module exports, also by way of other modules, by the exported names.
 *
 * @param {string} file
 * @param {string} [wanted] the only name to look for, so that fewer files are compiled
 * @returns {Map<string, Declaration>}
 * @throws {Error} if a declaration is not found, so that the reference never lacks an export without notice
 */
export function exportsOf(file, wanted) {
  /** @type {Map<string, Declaration>} */
  const exported = new Map();
  /** @type {(name: string, find: () => Declaration | undefined) => void} */
  const add = (name, find) => {
    if (wanted !== undefined && name !== wanted) return;
    const found = find();
    if (found === undefined) throw new Error(`${file}: the declaration of ${name} was not found`);
    exported.set(name, found);
  };
  for (const statement of declarationsOf(file).statements) {
    if (hasModifier(statement, ts.SyntaxKind.ExportKeyword))
      add(nameOf(statement), () => lookUp(file, nameOf(statement)));
    if (!ts.isExportDeclaration(statement)) continue;
    const target = targetOf(file, statement);
    if (statement.exportClause !== undefined && ts.isNamedExports(statement.exportClause)) {
      for (const { name, propertyName } of statement.exportClause.elements) {
        const { text } = propertyName ?? name;
        add(name.text, () => (target === undefined ? lookUp(file, text) : exportsOf(target, text).get(text)));
      }
    } else if (target !== undefined) {
      for (const [name, found] of exportsOf(target, wanted)) exported.set(name, found);
    }
  }
  return exported;
}

/**
 * Returns the declaration of a name that a file declares or imports, or undefined for globals and other packages.
 *
 * @param {string} file
 * @param {string} name
 * @returns {Declaration | undefined}
 */
function lookUp(file, name) {
  const all = declarationsOf(file).statements;
  const statements = all.filter((statement) => nameOf(statement) === name);
  if (statements.length > 0) return { name, file, statements };
  for (const statement of all.filter(ts.isImportDeclaration)) {
    const bindings = statement.importClause?.namedBindings;
    const target = targetOf(file, statement);
    if (target === undefined || bindings === undefined || !ts.isNamedImports(bindings)) continue;
    const imported = bindings.elements.find((each) => each.name.text === name);
    const original = imported?.propertyName?.text ?? name;
    if (imported !== undefined) return exportsOf(target, original).get(original);
  }
  return undefined;
}

/**
 * Returns the source file that follows `from` in a statement, if there is one.
 *
 * @param {string} file
 * @param {ts.ImportDeclaration | ts.ExportDeclaration} statement
 */
function targetOf(file, { moduleSpecifier }) {
  const path = moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier) ? moduleSpecifier.text : "";
  return path.endsWith(".ts") ? posix.join(file, "..", path) : undefined;
}

/** @param {ts.Statement} statement */
function nameOf(statement) {
  const declaration = ts.isVariableStatement(statement) ? statement.declarationList.declarations[0] : statement;
  return ts.getNameOfDeclaration(/** @type {ts.DeclarationStatement} */ (declaration))?.getText() ?? "";
}

/**
 * @param {ts.Node} node
 * @param {ts.SyntaxKind} kind
 */
function hasModifier(node, kind) {
  return ts.canHaveModifiers(node) && (ts.getModifiers(node) ?? []).some((each) => each.kind === kind);
}

/** @param {Declaration} declaration */
export function kindOf({ statements }) {
  if (statements.some(ts.isFunctionDeclaration)) return "Functions";
  if (statements.some(ts.isClassDeclaration)) return "Classes";
  return statements.some(ts.isVariableStatement) ? "Constants" : "Types";
}

/**
 * Returns the members of a class that users cannot reach. Subclasses of abstract-level mark theirs with an underscore.
 *
 * @param {ts.Statement} statement
 * @returns {ts.Node[]}
 */
function hiddenMembers(statement) {
  return (ts.isClassDeclaration(statement) ? [...statement.members] : []).filter(
    (member) =>
      [ts.SyntaxKind.PrivateKeyword, ts.SyntaxKind.ProtectedKeyword].some((kind) => hasModifier(member, kind)) ||
      /^[#_]/.test(member.name?.getText() ?? "") ||
      // The compiler declares a method whose name is a symbol a second time, as a property.
      (ts.isPropertyDeclaration(member) && ts.isComputedPropertyName(member.name)) ||
      (WITHOUT_CONSTRUCTOR.has(nameOf(statement)) && ts.isConstructorDeclaration(member)),
  );
}

/**
 * @param {ts.Statement} statement
 * @returns {ts.Node[]}
 * @throws {Error} if a member has been renamed or removed, because the reference would still name it
 */
function rareMembers(statement) {
  const members =
    ts.isClassDeclaration(statement) || ts.isInterfaceDeclaration(statement) ? [...statement.members] : [];
  return (RARE_MEMBERS[nameOf(statement)] ?? []).map((name) => {
    const member = members.find((each) => each.name?.getText() === name);
    if (member === undefined) throw new Error(`tooling/api-pages.js: ${nameOf(statement)} has no member ${name}`);
    return member;
  });
}

/** @param {ts.Statement} statement */
function omittedMembers(statement) {
  return [...hiddenMembers(statement), ...rareMembers(statement)];
}

/**
 * Returns the declarations of the types and constants that the shown part of a declaration refers to.
 *
 * @param {Declaration} declaration
 */
export function usedBy({ file, statements }) {
  const omitted = statements.flatMap(omittedMembers);
  /** @type {Set<string>} */
  const names = new Set();
  /** @type {(node: ts.Node) => void} */
  const visit = (node) => {
    if (ts.isTypeReferenceNode(node)) names.add(node.typeName.getText());
    if (ts.isTypeQueryNode(node)) names.add(node.exprName.getText());
    if (ts.isExpressionWithTypeArguments(node)) names.add(node.expression.getText());
    if (!omitted.includes(node)) node.forEachChild(visit);
  };
  statements.forEach(visit);
  return [...names].flatMap((each) => lookUp(file, each) ?? []);
}

/**
 * Returns a statement with its own comment, but without what users cannot reach or need not read.
 *
 * @param {ts.Statement} statement
 * @param {string} name the name under which users import it
 */
export function publicText(statement, name) {
  const code = omittedMembers(statement)
    .reduce((text, member) => text.replace(member.getFullText(), ""), statement.getText())
    // The formatter rejects a constant that has neither a value nor `declare`.
    .replace(/^(export )?(declare (?!const ))?/, "")
    .replace(` ${nameOf(statement)}`, ` ${name}`);
  return withoutLinkTags(`${commentOf(statement)}\n${code}`.trimStart()).replaceAll(/\breadonly (?=[\w"-]+\??:)/g, "");
}

/**
 * Returns the first sentence of a declaration's comment.
 *
 * @param {Declaration} declaration
 * @throws {Error} if the comment does not begin with a sentence
 */
export function firstSentenceOf({ name, file, statements }) {
  const text = withoutLinkTags(statements.map(commentOf).join("\n"))
    .replaceAll(/^\/\*\*|\*\/$|^ *\*/gm, "")
    .replace("@deprecated", "(deprecated)")
    .trim();
  const [paragraph = ""] = text.split(/\n\s*\n/);
  const [sentence] = /^[^-@].*?\.(?= |$)/.exec(paragraph.replaceAll(/\s+/g, " ")) ?? [];
  if (sentence === undefined) throw new Error(`${file}: begin the comment of ${name} with a sentence`);
  return sentence;
}

/** @param {ts.Statement} statement */
function commentOf(statement) {
  const whole = statement.getSourceFile().text;
  const comment = ts.getLeadingCommentRanges(whole, statement.pos)?.at(-1);
  return comment === undefined ? "" : whole.slice(comment.pos, comment.end);
}

/** @param {string} text */
function withoutLinkTags(text) {
  return text.replaceAll(/\{@link ([^}]+)\}/g, "`$1`");
}
