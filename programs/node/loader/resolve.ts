import { existsSync, readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { furtherInputs } from "../../../files/further-inputs.ts";
import { nodeError } from "../../crash/disk/system-error.ts";
import { outside } from "../process/current.ts";
import { oncePerFile } from "./file-cache.ts";
import { exactFile } from "./import-rules.ts";
import { MissingToolkitError, toolkit, type Toolkit } from "./toolkit.ts";
import { inheritTsconfig, tsconfigOf } from "./tsconfig.ts";

/** How a module asks for another. Packages may export different files for the two. */
export type ImportKind = "require" | "import";

export const TYPESCRIPT = /\.[cm]?tsx?$/;

/** A specifier that names a file by itself, and one that names a file in a package. */
export const PATH = /^(\.{1,2}(\/|$)|\/|file:)/;
const IN_PACKAGE = /^(@[^/]+\/)?[^@#/][^/]*\/./;

/** A specifier that contains its module's source. */
export const DATA_URL = /^data:(?:text|application)\/javascript(;[^,]*)?,/;

const resolvers = new Map<string, InstanceType<Toolkit["Resolver"]>>();

/** For each file, what its specifiers have led to. */
const resolved = oncePerFile(() => new Map<string, string>());

const hashedImports = new Set<string>();

/** Notes that the hash of a program covers what a specifier leads to. Any other may lead elsewhere in the next command. */
export function noteHashedImport(specifier: string, from: string): void {
  hashedImports.add(`${from}\0${specifier}`);
}

/**
 * Returns the file that a specifier means, or "node:NAME".
 *
 * @param isLenient whether an import may leave out the extension or `index.js`
 * @throws Error with Node's code if there is none
 */
export function resolveModule(specifier: string, from: string, request: ImportKind, isLenient = true): string {
  if (isBuiltin(specifier)) return specifier.startsWith("node:") ? specifier : `node:${specifier}`;
  // Packages look for this code when they try a module that only newer versions of Node have.
  if (specifier.startsWith("node:")) {
    throw nodeError("ERR_UNKNOWN_BUILTIN_MODULE", `No such built-in module: ${specifier}`);
  }
  if (request === "import" && DATA_URL.test(specifier)) return specifier;
  if (!hashedImports.has(`${from}\0${specifier}`)) furtherInputs.addUnknown();
  const known = resolved(from);
  const key = `${request} ${isLenient} ${specifier}`;
  const file = known.get(key) ?? outside(() => search(specifier, from, request, request === "import" && !isLenient));
  known.set(key, file);
  return file;
}

/**
 * Without rolldown, a package is resolved as for `require`. That must not give an ES module another file than Node would.
 *
 * @throws MissingToolkitError if the package has files of its own for `import`
 */
export function requireResolver(specifier: string, from: string): void {
  if (PATH.test(specifier) || isBuiltin(specifier)) return;
  const [name = ""] = /^(@[^/]+\/)?[^/]+/.exec(specifier) ?? [];
  if (packageFolders(dirname(from)).some((folder) => exportsForImport(join(folder, name)))) outside(toolkit);
}

const exportsForImport: (folder: string) => boolean = oncePerFile((folder) => {
  const manifest = join(folder, "package.json");
  return existsSync(manifest) && /"import"\s*:/.test(readFileSync(manifest, "utf8"));
});

function search(specifier: string, from: string, request: ImportKind, isExact: boolean): string {
  if (isExact && PATH.test(specifier)) return exactFile(fileURLToPath(new URL(specifier, pathToFileURL(from))), from);
  const wanted = specifier.startsWith("file:") ? fileURLToPath(specifier) : specifier;
  const byNode = (): string => createRequire(from).resolve(wanted);
  const isTyped = TYPESCRIPT.test(from);
  if (request === "require" && !isTyped) return byNode();
  // Loading rolldown takes longer than a short run, and a program without packages need not.
  if (!isTyped && PATH.test(specifier) && /\.[cm]?js$/.test(wanted) && existsSync(resolve(dirname(from), wanted)))
    return byNode();
  // Node has no public way to resolve an import for another file.
  let resolver;
  try {
    resolver = resolverFor(request, isTyped, isExact && IN_PACKAGE.test(specifier));
  } catch (error) {
    if (error instanceof MissingToolkitError) return byNode();
    throw error;
  }
  let result = resolver.resolveFileSync(from, wanted);
  // The resolver applies the `paths` of a tsconfig.json only to the files that it lists.
  if (result.error !== undefined && isTyped && !PATH.test(specifier)) {
    result = resolver.resolveFileSync(tsconfigOf(from)?.listedFile ?? from, wanted);
  }
  const { path, builtin, error = "" } = result;
  const found = builtin?.resolved ?? path?.replace(/\?.*$/, "");
  if (found !== undefined && isTyped && TYPESCRIPT.test(found)) inheritTsconfig(found, from);
  if (found !== undefined) return found;
  throw translateError(error, specifier, from, request);
}

/** Returns the error that Node throws where the resolver reports `error`. */
function translateError(error: string, specifier: string, from: string, request: ImportKind): Error {
  if (error.includes("is not exported") || error.includes('not defined by "exports"')) {
    return nodeError("ERR_PACKAGE_PATH_NOT_EXPORTED", `${error}, imported from ${from}`);
  }
  if (specifier.startsWith("#") && error.includes("is not defined")) {
    return nodeError("ERR_PACKAGE_IMPORT_NOT_DEFINED", `${error}, imported from ${from}`, TypeError);
  }
  const code = request === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND";
  return nodeError(code, `Cannot find module '${specifier}' imported from ${from}`);
}

function resolverFor(
  request: ImportKind,
  isTyped: boolean,
  fullySpecified: boolean,
): InstanceType<Toolkit["Resolver"]> {
  const key = `${request} ${isTyped} ${fullySpecified}`;
  const resolver =
    resolvers.get(key) ??
    new (toolkit().Resolver)({
      conditionNames: ["node", "node-addons", request, "module-sync"],
      builtinModules: true,
      fullySpecified,
      extensions: [".js", ".json", ".ts", ".tsx", ".node"],
      extensionAlias: { ".js": [".js", ".ts", ".tsx"], ".mjs": [".mjs", ".mts"], ".cjs": [".cjs", ".cts"] },
      ...(isTyped ? { tsconfig: "auto" } : {}),
    });
  resolvers.set(key, resolver);
  return resolver;
}

/** Returns `module.paths` for the files of a folder. */
export const packageFolders: (folder: string) => readonly string[] = oncePerFile((folder) => [
  ...(basename(folder) === "node_modules" ? [] : [join(folder, "node_modules")]),
  ...(folder === dirname(folder) ? [] : packageFolders(dirname(folder))),
]);

/** Forgets which files exist. */
export function forgetResolutions(): void {
  resolvers.clear();
}
