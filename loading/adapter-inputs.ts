/** Finds out what the module of a design can depend on. In doubt, it assumes that the module depends on more. */
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { filesOfModule } from "./import-module.ts";

/** These modules of Node only compute. With any other, a module may read files, start programs or use the network. */
const COMPUTING = /^(node:)?(assert|buffer|crypto|events|path|process|querystring|string_decoder|url|util|zlib)(\/|$)/;
const SPECIFIER = /\b(?:from|import|require)\s*(?:\(\s*)?["'`]([^"'`\n]+)/g;
/** The ways to the real machine that need no literal name of a module. */
const OTHER_ACCESS = /\b(fetch|getBuiltinModule|binding|dlopen|eval)\s*\(|\b(import|require)\s*\((?!\s*["'])/;
const NAMED_VARIABLE = /\bprocess\.env(?:\.(\w+)\b(?!\s*\()|\[["'](\w+)["']\])/g;
const DESTRUCTURED_VARIABLES = /\{([^{}]*)\}\s*=\s*process\.env\b/g;
/** A shell changes these from one command to the next. */
const OF_SHELL = new Set(["_", "OLDPWD"]);

interface AdapterInputs {
  /** The module, and all that it imports. */
  readonly files: readonly string[];
  /** The environment variables that these files can read, sorted by name. */
  readonly variables: readonly (readonly [name: string, value: string | undefined])[];
}

/** Returns undefined if a module that `importModule` has loaded may also depend on something else. */
export function findAdapterInputs(path: string): AdapterInputs | undefined {
  const files = filesOfModule(path);
  const sources = files.filter((file) => !file.endsWith(".json")).map((file) => readFileSync(file, "utf8"));
  if (files.some((file) => file.endsWith(".node")) || sources.some(mayReachMachine)) return undefined;
  const names = [...new Set(sources.flatMap(listVariables))].sort();
  return { files, variables: names.map((name) => [name, process.env[name]]) };
}

/**
 * Lists the environment variables that the user's own files of a module read by name. Packages are left out, because they
 * read many that differ from machine to machine.
 */
export function listNamedVariables(path: string): string[] {
  const own = filesOfModule(path).filter(
    (file, place) => /\.[cm]?[jt]s$/.test(file) && (place === 0 || !/[\\/]node_modules[\\/]/.test(file)),
  );
  const names = own.flatMap((file) => {
    const source = readFileSync(file, "utf8");
    const fields = Array.from(source.matchAll(DESTRUCTURED_VARIABLES), ([, list = ""]) => list.split(",")).flat();
    return [...findNames(source), ...fields.flatMap((field) => /^\s*(\w+)/.exec(field)?.[1] ?? [])];
  });
  return [...new Set(names)].sort();
}

function findNames(source: string): string[] {
  return Array.from(source.matchAll(NAMED_VARIABLE), ([, name, quoted = ""]) => name ?? quoted);
}

function mayReachMachine(source: string): boolean {
  const specifiers = Array.from(source.matchAll(SPECIFIER), ([, specifier = ""]) => specifier);
  return OTHER_ACCESS.test(source) || specifiers.some((each) => isBuiltin(each) && !COMPUTING.test(each));
}

/** Any use of `process` other than `process.env.NAME` may read every variable. */
function listVariables(source: string): string[] {
  const named = findNames(source);
  if (!/\bprocess\b/.test(source.replaceAll(NAMED_VARIABLE, ""))) return named;
  return [...named, ...Object.keys(process.env).filter((name) => !OF_SHELL.has(name))];
}
