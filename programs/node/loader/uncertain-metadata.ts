/** Finds the types for which rolldown, which sees one file, may give decorators other metadata than tsc does. */
import { readFileSync } from "node:fs";
import { oncePerFile } from "./file-cache.ts";
import { resolveModule, TYPESCRIPT } from "./resolve.ts";
import { forEachChild, type Syntax } from "./syntax.ts";
import { toolkit } from "./toolkit.ts";

const declarationsIn = oncePerFile((file) => {
  const text = readFileSync(file, "utf8");
  const find = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, found = ""]) => found);
  const imported = find(/\bfrom\s*["']([^"']+)/g).flatMap((specifier) => {
    try {
      return resolveModule(specifier, file, "import");
    } catch {
      // A module may consist of types only.
      return [];
    }
  });
  return {
    // The alias of an object's type gets `Object` from both compilers.
    aliases: find(/\btype\s+(\w+)\s*(?:<.*>\s*)?=(?!\s*\{)/g),
    enums: find(/\benum\s+(\w+)\s*\{/g),
    imported: imported.filter((each) => TYPESCRIPT.test(each)),
  };
});

/** Returns the first such type as it is written. */
export function findUncertainType(file: string, source: string, tsconfig: string): string | undefined {
  const options = readFileSync(tsconfig, "utf8");
  const valueOf = (name: string) => new RegExp(`^[^/\\n]*"${name}"\\s*:\\s*(true|false)`, "m").exec(options)?.[1];
  const isStrict = (valueOf("strictNullChecks") ?? valueOf("strict")) === "true";
  const names = new Set<string>();
  const files = new Set([file]);
  for (const each of files) {
    const { aliases, enums, imported } = declarationsIn(each);
    for (const name of each === file ? aliases : [...aliases, ...enums]) names.add(name);
    for (const other of imported) files.add(other);
  }
  const types: string[] = [];
  const visit = (node: Syntax, isDecorated: boolean): void => {
    if (node.type === "TSTypeAnnotation") {
      if (isDecorated) types.push(source.slice(node.start + 1, node.end).trim());
      return;
    }
    const isOwnScope = /Definition$|^BlockStatement$|^Decorator$/.test(node.type) && node.kind !== "constructor";
    forEachChild(node, (child) => visit(child, (node.decorators ?? []).length > 0 || (isDecorated && !isOwnScope)));
  };
  visit(toolkit().parse(file, source).program, false);
  return types.find((type) => {
    const parts = type.replace(/<.*>|\{.*\}/s, "").split(/\s*\|\s*/);
    const isNullable = parts.length > 1 && (parts.includes("null") || parts.includes("undefined"));
    return isNullable ? !isStrict : parts.some((part) => names.has(part));
  });
}
