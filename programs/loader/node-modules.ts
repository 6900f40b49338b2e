import { AsyncLocalStorage } from "node:async_hooks";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { REFUSED_MODULES } from "../patches/refusals.ts";
import { outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";

const requireReal = createRequire(import.meta.url);

/** Returns a module of Node as a process gets it. */
export function nodeModuleFor(node: NodeProcess, id: string): unknown {
  if (id === "node:process") return node.process;
  if (id === "node:console") return node.console;
  const real: unknown = outside((): unknown => requireReal(id));
  if (id === "node:module") return moduleClassFor(node, real as object);
  // Such as the class of events. Their prototypes are shared in any case.
  if (typeof real !== "object" || real === null) return real;
  // A copy, so that a library that replaces functions of Node, as graceful-fs does, affects its own process only.
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(real);
  if (REFUSED_MODULES.has(id)) {
    for (const [name, { value }] of Object.entries(properties)) {
      if (typeof value !== "function") continue;
      properties[name] = { value: refusing(node, `used ${name} of ${id}`), enumerable: true };
    }
  }
  if (id === "node:async_hooks") properties["AsyncLocalStorage"] = { value: storageClassFor(node), enumerable: true };
  return Object.create(Object.getPrototypeOf(real) as object | null, properties);
}

function refusing(node: NodeProcess, deed: string): () => never {
  // No arrow, because it may be called with `new`.
  return function () {
    return node.refuse(deed);
  };
}

function moduleClassFor(node: NodeProcess, real: object): unknown {
  const Module = refusing(node, "created a Module by hand");
  return Object.assign(Module, real, {
    Module,
    createRequire: (from: string | URL) =>
      node.loader.requireFor(String(from).startsWith("file:") ? fileURLToPath(from) : String(from)),
    register: refusing(node, "registered module hooks"),
    registerHooks: refusing(node, "registered module hooks"),
    // It would write to the real disk.
    enableCompileCache: () => ({ status: 0 }),
    syncBuiltinESMExports: () => undefined,
  });
}

/** Before Node 24, a storage that was used lives for ever, and slows down every promise. */
function storageClassFor({ world }: NodeProcess): unknown {
  return class extends AsyncLocalStorage<unknown> {
    constructor(...options: []) {
      super(...options);
      world.cleanUps.push(() => this.disable());
    }
  };
}
