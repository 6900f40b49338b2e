import { AsyncLocalStorage } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { rememberModule } from "../patches/built-ins.ts";
import { outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { REFUSED_MODULES, type RefusedModule } from "./refused-modules.ts";

const requireReal = createRequire(import.meta.url);

/** Returns a module of Node as a process gets it. */
export function nodeModuleFor(node: NodeProcess, id: string): unknown {
  if (id === "node:process") return node.process;
  if (id === "node:console") return node.console;
  const refused = REFUSED_MODULES.get(id);
  if (refused !== undefined) return standInFor(node, id, refused);
  const real: unknown = outside((): unknown => requireReal(id));
  outside(() => rememberModule(id));
  if (id === "node:module") return moduleClassFor(node, real as object);
  // A module that is a class, such as node:events, is not copied. A copy would still share its prototype.
  if (typeof real !== "object" || real === null) return real;
  const copy = copyOf(real as Record<string, unknown>);
  // The listeners of node:cluster must not be the real process's.
  if (real instanceof EventEmitter) Object.assign(copy, new EventEmitter());
  if (id === "node:fs")
    Object.defineProperty(copy, "promises", { get: () => node.loader.nodeModule("node:fs/promises") });
  // A program may run on a worker of Faultline or of a test runner, and must not reach the port of that thread.
  if (id === "node:worker_threads")
    Object.assign(copy, { isMainThread: true, parentPort: null, workerData: null, threadId: 0 });
  if (id === "node:async_hooks") Object.defineProperty(copy, "AsyncLocalStorage", { value: storageClassFor(node) });
  return copy;
}

/** Returns the names that can be imported from a module of Node; undefined for one whose stand-in may lack some. */
export function exportsOfNodeModule(id: string): ReadonlySet<string> | undefined {
  return REFUSED_MODULES.has(id) ? undefined : new Set(Object.keys(requireReal(id) as object));
}

/**
 * For each module, its ordinary properties and the others, such as getters. Describing all at every start would be
 * slow.
 */
const layouts = new WeakMap<object, { readonly plain: readonly string[]; readonly special: readonly string[] }>();

/** A library that replaces functions of Node, as graceful-fs does, must affect its own process only. */
function copyOf(real: Record<string, unknown>): object {
  let layout = layouts.get(real);
  if (layout === undefined) {
    const plain = Object.keys(real).filter((name) => Object.getOwnPropertyDescriptor(real, name)?.writable === true);
    layout = { plain, special: Object.getOwnPropertyNames(real).filter((name) => !plain.includes(name)) };
    layouts.set(real, layout);
  }
  const copy = Object.create(Object.getPrototypeOf(real) as object | null) as Record<string, unknown>;
  for (const name of layout.plain) copy[name] = real[name];
  for (const name of layout.special) {
    Object.defineProperty(copy, name, { ...Object.getOwnPropertyDescriptor(real, name), configurable: true });
  }
  return copy;
}

function standInFor(node: NodeProcess, id: string, { functions, values, reason }: RefusedModule): object {
  const refusals = functions.map((name) => [name, refusing(node, `used ${name} of ${id}`, reason)] as const);
  return { ...Object.fromEntries(refusals), ...values };
}

function refusing(node: NodeProcess, userAction: string, reason?: string): () => never {
  // No arrow, because it may be called with `new`.
  return function () {
    return node.refuse(userAction, reason);
  };
}

function moduleClassFor(node: NodeProcess, real: object): unknown {
  const Module = refusing(node, "created a Module by hand");
  // Tracing libraries register hooks as they start, and work without them. The note explains a program that does not.
  const ignoreHooks = (): object => {
    node.world.journal.show("note", node.name, "registers module hooks, which have no effect; see the option modules");
    return { deregister: () => undefined };
  };
  return Object.assign(Module, real, {
    Module,
    createRequire: (from: string | URL) =>
      node.loader.requireFor(String(from).startsWith("file:") ? fileURLToPath(from) : String(from)),
    register: () => void ignoreHooks(),
    ...("registerHooks" in real && { registerHooks: ignoreHooks }),
    // The real function would write its cache to the real disk.
    enableCompileCache: () => ({ status: 0 }),
    syncBuiltinESMExports: () => node.loader.updateImportsOfNode(),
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
