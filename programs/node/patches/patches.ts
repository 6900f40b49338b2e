import process from "node:process";
import { currentProcess, outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";

export type RealFunction = (this: unknown, ...args: unknown[]) => unknown;

/**
 * What a function of Node does in a simulated process. Each declares the types of `this` and of the arguments that it
 * expects.
 */
type Simulated = (this: never, node: NodeProcess, args: never, real: RealFunction) => unknown;

/** Returns a part of Node's native side. There is no public way to it. */
export function nodeBinding(name: string): Record<string, unknown> {
  const real = process as unknown as { binding(name: string): Record<string, unknown> };
  return withoutDeprecation(() => real.binding(name));
}

/** Makes a call with deprecation warnings off. Node would otherwise warn, or throw, for a call that is ours. */
export function withoutDeprecation<T>(call: () => T): T {
  if (process.noDeprecation === true) return call();
  process.noDeprecation = true;
  try {
    return outside(call);
  } finally {
    delete process.noDeprecation;
  }
}

/** Returns what Node keeps in an object under a symbol that it does not export. */
export function hiddenField(owner: object, description: RegExp): unknown {
  const symbol = Object.getOwnPropertySymbols(owner).find((each) => description.test(each.description ?? ""));
  return symbol && Reflect.get(owner, symbol);
}

/** Changes to Node's objects that can be undone. Outside simulated processes, everything behaves as before. */
export class Patches {
  private readonly undos: (() => void)[] = [];

  /** Replaces a function or a class that only some of the supported versions of Node have, or that a flag removes. */
  replaceIfPresent(owner: object, name: PropertyKey, simulated: Simulated): void {
    if (Reflect.get(owner, name) !== undefined) this.replace(owner, name, simulated);
  }

  /** Replaces a function or a class. @throws Error if Node has dropped it, since its successor would stay real */
  replace(owner: object, name: PropertyKey, simulated: Simulated): void {
    const real = Reflect.get(owner, name) as RealFunction | undefined;
    if (typeof real !== "function") {
      const problem = `faultline/node must replace ${String(name)}, which Node ${process.version} does not have`;
      throw new Error(`${problem}; use another version of Node, or a newer Faultline`);
    }
    const replacement = function (this: unknown, ...args: unknown[]): unknown {
      const node = currentProcess();
      if (node !== undefined) return simulated.call(this as never, node, args as never, real);
      const created = new.target as RealFunction | undefined;
      if (created === undefined) return real.apply(this, args);
      return Reflect.construct(real, args, created === replacement ? real : created);
    };
    for (const key of Reflect.ownKeys(real)) {
      Reflect.defineProperty(replacement, key, Object.getOwnPropertyDescriptor(real, key) as PropertyDescriptor);
    }
    this.set(owner, name, replacement);
  }

  /** Gives a property another value in each simulated process, if this version of Node has it. */
  perProcess(owner: object, name: string, valueIn: (node: NodeProcess) => unknown): void {
    if (!(name in owner)) return;
    let real: unknown = Reflect.get(owner, name);
    const get = (): unknown => {
      const node = currentProcess();
      return node === undefined ? real : valueIn(node);
    };
    const set = (value: unknown): void => {
      const node = currentProcess();
      if (node === undefined) real = value;
      else if (owner === globalThis) Reflect.set(node.global, name, value);
    };
    this.define(owner, name, { get, set });
  }

  set(owner: object, name: PropertyKey, value: unknown): void {
    this.define(owner, name, { value, writable: true });
  }

  define(owner: object, name: PropertyKey, descriptor: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    if (!Reflect.defineProperty(owner, name, { configurable: before?.configurable ?? true, ...descriptor })) {
      throw new Error(`${String(name)} of Node ${process.version} cannot be replaced`);
    }
    this.onUndo(() =>
      before === undefined ? Reflect.deleteProperty(owner, name) : Object.defineProperty(owner, name, before),
    );
  }

  onUndo(undo: () => unknown): void {
    this.undos.push(undo);
  }

  undo(): void {
    for (const undo of this.undos.splice(0).reverse()) undo();
  }
}
