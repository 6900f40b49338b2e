/**
 * Reads users' TypeScript. Node itself does so only from 22.18 on, only where package.json allows ES modules, and never
 * below node_modules. This module is a bundle of its own, so that users of JavaScript do not wait for the compiler.
 */
import { readFileSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { transform } from "sucrase";

/** Removes the types. Every line keeps its number, so stacks need no source map. */
export function stripTypes(source: string): string {
  return transform(source, { transforms: ["typescript"], disableESTransforms: true }).code;
}

/** Completes a relative import as the compiler does, for which "./log.js" and "./log" can mean "./log.ts". */
export function completeSpecifier(specifier: string, parentURL: string): string {
  if (!specifier.startsWith(".")) return specifier;
  const candidates = [specifier, specifier.replace(/\.(m?)js$/, ".$1ts"), `${specifier}.ts`, `${specifier}/index.ts`];
  const found = candidates.find((each) => statSync(new URL(each, parentURL), { throwIfNoEntry: false })?.isFile());
  return found ?? specifier;
}

/**
 * Returns the answer of Node's hook `load` for a file; undefined for CommonJS, which is left to Node.
 *
 * @throws SyntaxError whose `place` is FILE:LINE:COLUMN
 */
export function load(url: string): object | undefined {
  const path = fileURLToPath(url);
  try {
    const source = stripTypes(readFileSync(path, "utf8"));
    const isCommonJs = /^(module\.)?exports\b/m.test(source) && !/^(import|export)\b/m.test(source);
    return isCommonJs ? undefined : { format: "module", source, shortCircuit: true };
  } catch (error) {
    const { loc, message } = error as Error & { readonly loc?: { readonly line: number; readonly column: number } };
    if (loc === undefined) throw error;
    const place = `${path}:${loc.line}:${loc.column}`;
    throw Object.assign(new SyntaxError(message.replace(/ \(\d+:\d+\)$/, "")), { place });
  }
}
