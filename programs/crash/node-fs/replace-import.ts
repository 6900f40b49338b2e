import fs from "node:fs";
import Module from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { MessageChannel } from "node:worker_threads";
import { ROOT } from "../disk/root.ts";
import { callingOrLatestProcess } from "./scope.ts";

const ROOT_URL = `${pathToFileURL(ROOT).href}/`;

type Resolve = (specifier: string, context: object, next: (specifier: string, context: object) => object) => object;

/** Since Node 22.15. */
const { registerHooks } = Module as { readonly registerHooks?: (hooks: { readonly resolve: Resolve }) => void };

/**
 * For older versions of Node, which run hooks on a thread of their own: it asks the main thread, one file at a time.
 */
const HOOKS_THREAD = `
import { once } from "node:events";
let port, root, previous = Promise.resolve();
export const initialize = (data) => { ({ port, root } = data); };
export const resolve = async (specifier, context, next) => {
  if (!specifier.replace("file://", "").startsWith(root)) return next(specifier, context);
  const [url] = await (previous = previous.then(() => (port.postMessage(specifier), once(port, "message"))));
  return url === null ? next(specifier, context) : { url, shortCircuit: true };
};`;

/**
 * Returns a URL that holds the present content of a simulated module, so that Node's cache cannot return an older one.
 */
function contentUrl(specifier: string): string | undefined {
  const path = specifier.startsWith(ROOT_URL) ? fileURLToPath(specifier) : specifier;
  if (!path.startsWith(`${ROOT}/`) || !path.endsWith(".mjs")) return undefined;
  if (callingOrLatestProcess()?.disk.find(path)?.isFile() !== true) return undefined;
  return `data:text/javascript;base64,${fs.readFileSync(path, "base64")}`;
}

let isReplaced = false;

/**
 * Lets import() load .mjs files from the simulated disk by their absolute path. This slows all later imports, so call
 * it only when a program uses such a file.
 */
export function replaceImport(): void {
  if (isReplaced) return;
  isReplaced = true;
  try {
    if (registerHooks === undefined) registerThread();
    else registerHooks({ resolve });
  } catch {
    // Test runners that load modules themselves refuse hooks. There, import() fails because it finds no file.
  }
}

const resolve: Resolve = (specifier, context, next) => {
  const url = contentUrl(specifier);
  return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
};

function registerThread(): void {
  const { port1, port2 } = new MessageChannel();
  port1.on("message", (specifier: string) => {
    try {
      port1.postMessage(contentUrl(specifier) ?? null);
    } catch {
      // A fault has hit the read.
      port1.postMessage(null);
    }
  });
  port1.unref();
  const options = { data: { port: port2, root: `${ROOT}/` }, transferList: [port2] };
  Module.register(`data:text/javascript,${encodeURIComponent(HOOKS_THREAD)}`, options);
}
