import { EventEmitter } from "node:events";
import http from "node:http";
import net from "node:net";
import { Readable, Writable } from "node:stream";
import type { Patches } from "./patches.ts";

const CLASSES = [Object, Function, Array, String, Number, BigInt, Symbol, Promise, Error, RegExp, Map, Set, Date];
const NODE_CLASSES = [
  Buffer,
  EventEmitter,
  Readable,
  Writable,
  net.Socket,
  http.Server,
  http.IncomingMessage,
  http.ServerResponse,
];

let restore: (() => void) | undefined;

/** Remembers the objects that all processes share and that libraries like to change, such as by a polyfill. */
export function rememberBuiltIns(patches: Patches): void {
  const classes = [...CLASSES, ...NODE_CLASSES] as readonly { readonly prototype: object }[];
  const properties = snapshotOf([
    globalThis,
    Math,
    JSON,
    Reflect,
    ...classes.flatMap((each) => [each, each.prototype]),
  ]);
  // A setter keeps this one out of a snapshot's sight.
  const { defaultMaxListeners } = EventEmitter;
  restore = () => {
    properties();
    EventEmitter.defaultMaxListeners = defaultMaxListeners;
  };
  patches.onUndo(() => {
    restoreBuiltIns();
    restore = undefined;
  });
}

/** Undoes what a run has done to them, so that one seed does not affect the next. */
export function restoreBuiltIns(): void {
  restore?.();
}

/**
 * Returns a function that gives objects back the properties that they have now. Symbols are left alone: test runners
 * use them.
 */
export function snapshotOf(objects: readonly object[]): () => void {
  const saved = objects.map((object) => {
    const properties = Object.getOwnPropertyNames(object).map(
      (name) => [name, Object.getOwnPropertyDescriptor(object, name)] as const,
    );
    return [object, new Map(properties)] as const;
  });
  return () => {
    for (const [object, properties] of saved) {
      for (const name of Object.getOwnPropertyNames(object))
        if (!properties.has(name)) Reflect.deleteProperty(object, name);
      for (const [name, before] of properties) {
        if (before !== undefined && !isSame(before, Object.getOwnPropertyDescriptor(object, name))) {
          Reflect.defineProperty(object, name, before);
        }
      }
    }
  };
}

/** Defining a property again would cost the engine its optimisations. */
function isSame(one: { readonly value?: unknown; readonly get?: unknown }, other: typeof one | undefined): boolean {
  return other !== undefined && Object.is(one.value, other.value) && one.get === other.get;
}
