import * as nodeModule from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

type Resolved = object;
type Resolve = (specifier: string, context: object, next: (specifier: string, context: object) => Resolved) => Resolved;

/** Since Node 22.15. It also covers require(). */
const { registerHooks } = nodeModule as { readonly registerHooks?: (hooks: { readonly resolve: Resolve }) => void };

/** How the modules of this package begin, such as faultline/scenarios. */
const OWN = "faultline/";

/** For older versions of Node, which run hooks as a module on a thread of their own. */
const HOOKS_THREAD = `
let home;
export const initialize = (url) => { home = url; };
export const resolve = async (specifier, context, next) => {
  if (!specifier.startsWith("${OWN}")) return next(specifier, context);
  try { return await next(specifier, context); } catch { return next(specifier, { ...context, parentURL: home }); }
};`;

let ready = false;

/**
 * Lets users' files import this package wherever they are. Node looks for packages only in the folders above a file, so it
 * would not find one that is installed globally.
 */
function shareOwnModules(): void {
  if (ready) return;
  ready = true;
  const home = import.meta.url;
  if (registerHooks === undefined) {
    nodeModule.register(`data:text/javascript,${encodeURIComponent(HOOKS_THREAD)}`, { parentURL: home, data: home });
    return;
  }
  registerHooks({
    resolve(specifier, context, next) {
      if (!specifier.startsWith(OWN)) return next(specifier, context);
      try {
        return next(specifier, context);
      } catch {
        return next(specifier, { ...context, parentURL: home });
      }
    },
  });
}

/**
 * Imports a user's module.
 *
 * @param query makes Node load a module again that it has already loaded
 */
export async function importModule(path: string, query = ""): Promise<Record<string, unknown>> {
  shareOwnModules();
  const url = `${pathToFileURL(resolve(path)).href}${query}`;
  return (await import(/* @vite-ignore */ url)) as Record<string, unknown>;
}
