import { readFileSync, realpathSync } from "node:fs";
import * as nodeModule from "node:module";
import { relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { MessageChannel, receiveMessageOnPort, type MessagePort } from "node:worker_threads";
import type * as TypeScript from "./typescript.ts";
import { typeScriptModule } from "../files/worker-program.ts";
import { refuseOutputAsInput } from "../files/command-outputs.ts";
import { decodeText } from "../files/decode-text.ts";
import { isFile } from "../files/real-files.ts";
import { findRepeatedKey } from "../files/repeated-key.ts";
import { fixSharedRegion } from "../programs/region/fix-region.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { recordReads } from "./read-files.ts";

interface Resolved {
  readonly url: string;
}
interface Context {
  readonly parentURL?: string | undefined;
}
type Hook<Result> = (name: string, context: Context, next: (name: string, context: Context) => Result) => Result;

/** Since Node 22.15. It also covers require(). */
const { registerHooks } = nodeModule as {
  readonly registerHooks?: (hooks: { readonly resolve?: Hook<Resolved>; readonly load?: Hook<object> }) => void;
};

const TYPESCRIPT_URL = /^file:[^?]*\.m?ts(\?|$)/;

/** The prefix of this package's public modules, such as faultline/scenarios. */
const OWN = "faultline/";

/** For older versions of Node, which run hooks as a module on a thread of their own. */
const HOOKS_THREAD = `
let home, port, compiler, reached;
export const initialize = (data) => { ({ home, port, compiler, reached } = data); };
const isTypeScript = (url) => reached.has(url) && ${String(TYPESCRIPT_URL)}.test(url);
export const load = async (url, context, next) =>
  (isTypeScript(url) && (await import(compiler)).load(url)) || next(url, context);
export const resolve = async (specifier, context, next) => {
  if (specifier.startsWith("${OWN}")) {
    const { parentURL } = context;
    try { return await next(specifier, { ...context, parentURL: home }); } catch { return next(specifier, { ...context, parentURL }); }
  }
  const { parentURL } = context;
  if (isTypeScript(parentURL)) specifier = (await import(compiler)).completeSpecifier(specifier, parentURL);
  const resolved = await next(specifier, context);
  if (reached.has(parentURL)) reached.add(resolved.url);
  port.postMessage([parentURL, resolved.url]);
  return resolved;
};`;

/** Binary modules are no text, and the user cannot save an installed package anew. */
const NOT_DECODED = /\.(node|wasm)$|[\\/]node_modules[\\/]/;

let ready = false;
/** Where the thread of the hooks reports imports. */
let reported: MessagePort | undefined;
/** The files that each file imports, by their paths. The modules of this package are left out. */
const imports = new Map<string, Set<string>>();

/**
 * Records what users' files import, compiles their TypeScript, and lets them import this package wherever they are.
 * Node looks for packages only in the folders above a file. It would not find one that is installed globally, or would
 * find another copy, whose code the guards would take for the user's and whose version may not fit this simulator.
 */
function registerResolver(): void {
  if (ready) return;
  ready = true;
  const home = import.meta.url;
  // Only what is imported from here is compiled, because a user's test runner may have a compiler of its own.
  const reached = new Set([home]);
  if (registerHooks === undefined) {
    const { port1, port2: port } = new MessageChannel();
    reported = port1;
    const hooks = `data:text/javascript,${encodeURIComponent(HOOKS_THREAD)}`;
    const data = { home, port, reached, compiler: typeScriptModule.href };
    nodeModule.register(hooks, { parentURL: home, data, transferList: [port] });
    return;
  }
  const isTypeScript = (url: string): boolean => reached.has(url) && TYPESCRIPT_URL.test(url);
  let compiler: typeof TypeScript | undefined;
  const registerCompiler = (): typeof TypeScript => {
    const loaded = nodeModule.createRequire(home)(fileURLToPath(typeScriptModule)) as typeof TypeScript;
    registerHooks({
      load: (url, context, next) => (isTypeScript(url) ? loaded.load(url) : undefined) ?? next(url, context),
    });
    return loaded;
  };
  registerHooks({
    resolve(specifier, context, next) {
      if (!specifier.startsWith(OWN)) {
        const { parentURL = "" } = context;
        const completed = isTypeScript(parentURL) ? compiler?.completeSpecifier(specifier, parentURL) : undefined;
        const resolved = next(completed ?? specifier, context);
        if (reached.has(parentURL)) reached.add(resolved.url);
        if (isTypeScript(resolved.url)) compiler ??= registerCompiler();
        recordImport(parentURL, resolved.url);
        return resolved;
      }
      // Node writes the context that it is given into the original one.
      const { parentURL } = context;
      try {
        return next(specifier, { ...context, parentURL: home });
      } catch {
        return next(specifier, { ...context, parentURL });
      }
    },
  });
}

function recordImport(parent: string | undefined, child: string): void {
  if (parent?.startsWith("file:") !== true || !child.startsWith("file:")) return;
  const importer = fileURLToPath(parent);
  imports.set(importer, (imports.get(importer) ?? new Set<string>()).add(fileURLToPath(child)));
}

/**
 * Imports a user's module.
 *
 * @param query makes Node load a module again that it has already loaded
 * @throws UsageError if one of its files is not UTF-8 or is an output of the command, and what the module throws
 */
export async function importModule(path: string, query = ""): Promise<Record<string, unknown>> {
  registerResolver();
  const url = `${pathToFileURL(resolve(path)).href}${query}`;
  // Runs refuse the real time zone and locale, but could not tell what a module has derived from them while it loaded.
  const restoreRegion = fixSharedRegion(() => true);
  const module = isFile(path) ? realpathSync(path) : path;
  try {
    return (await recordReads(module, () => import(/* @vite-ignore */ url))) as Record<string, unknown>;
  } finally {
    restoreRegion();
    // Node replaces invalid bytes silently, or fails with a syntax error that does not name the cause.
    if (isFile(path)) checkFiles(path);
  }
}

function checkFiles(module: string): void {
  for (const [at, file] of filesOfModule(module).entries()) {
    try {
      refuseOutputAsInput(file);
      if (!NOT_DECODED.test(file) && isFile(file)) decodeText(readFileSync(file));
    } catch (error) {
      if (at === 0 || !(error instanceof UsageError)) throw error;
      throw new UsageError(text("error-in-file", { path: relative(".", file) }, { reason: error.said }));
    }
  }
}

/** Imports a scenario, a design or a suite. @throws UsageError for a repeated key, and what the module throws */
export async function importSettings(path: string): Promise<Record<string, unknown>> {
  const module = await importModule(path);
  const source = readFileSync(path, "utf8");
  const script = /\.[cm]?ts$/.test(path) ? (await import("./typescript.ts")).stripTypes(source) : source;
  const repeated = findRepeatedKey(script);
  if (repeated !== undefined) throw new UsageError(repeated);
  return module;
}

/**
 * Returns the real paths of a module that {@link importModule} has loaded, and of all files that it imports, directly
 * or not.
 */
export function filesOfModule(path: string): string[] {
  for (let next; reported !== undefined && (next = receiveMessageOnPort(reported)) !== undefined;) {
    recordImport(...(next.message as [string | undefined, string]));
  }
  const files = new Set([realpathSync(path)]);
  for (const file of files) for (const child of [...(imports.get(file) ?? []), ...requiredBy(file)]) files.add(child);
  return [...files];
}

/** Returns the files that a file has loaded with require(), which the thread of the hooks does not see. */
function requiredBy(file: string): string[] {
  if (reported === undefined) return [];
  const { cache } = nodeModule.createRequire(file);
  // An ES module that calls createRequire() is not in the cache itself. Only the modules that it required point to it.
  const pointing = Object.values(cache).filter(
    (module) => (module as { readonly parent?: NodeJS.Module | null }).parent?.filename === file,
  );
  return [...(cache[file]?.children ?? []), ...pointing].flatMap((module) => module?.filename ?? []);
}
