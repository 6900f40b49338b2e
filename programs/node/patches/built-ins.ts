/**
 * All processes share Node's classes and settings with the test runner. Libraries change them, for example with a
 * polyfill or to trace calls. Each run ends by undoing that, so that it affects no later seed or test.
 */
import buffer from "node:buffer";
import dns from "node:dns";
import { EventEmitter } from "node:events";
import { createRequire, isBuiltin } from "node:module";
import net from "node:net";
import stream from "node:stream";
import { inspect, isDeepStrictEqual } from "node:util";
import { REFUSED_MODULES } from "../loader/refused-modules.ts";
import type { Patches } from "./patches.ts";

const requireReal = createRequire(import.meta.url);

/** These modules are not restored: each program gets its own version, and the test runner changes the real ones. */
const NOT_SHARED = new Set(["node:process", "node:console", "node:module"]);

/** Only properties that name a class or a namespace are followed. Reading other getters may print a warning. */
const SHARED_NAME = /^([A-Z]+[a-z]|URL$|JSON$|promises$|types$|posix$|win32$|STATUS_CODES$|METHODS$)/;

/** While a simulation goes on: the objects that are remembered, and the functions that restore them. */
let remembered: { readonly objects: Set<object>; readonly restores: (() => void)[] } | undefined;

/** Remembers the globals, and the modules that the test's file may have imported. */
export function rememberBuiltIns(patches: Patches): void {
  remembered = { objects: new Set(), restores: settingsNow() };
  remember(globalThis);
  // No name leads to the prototypes of iterators, which polyfills extend.
  remember(Object.getPrototypeOf([].values()) as object);
  remember(inspect.styles);
  const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
  for (const loaded of moduleLoadList) {
    const id = loaded.replace("NativeModule ", "node:");
    // Names with an underscore are deprecated ways to classes that other modules export too.
    if (isBuiltin(id) && !id.startsWith("node:_")) rememberModule(id);
  }
  patches.onUndo(() => {
    restoreBuiltIns();
    remembered = undefined;
  });
}

/** Call this before a program gets a module of Node. @param id "node:NAME" */
export function rememberModule(id: string): void {
  if (!NOT_SHARED.has(id) && !REFUSED_MODULES.has(id)) remember(requireReal(id) as object);
}

export function restoreBuiltIns(): void {
  for (const restore of remembered?.restores ?? []) restore();
}

/** Remembers an object and the classes and namespaces in it, each with its prototypes. */
function remember(root: object): void {
  if (remembered === undefined) return;
  const { objects, restores } = remembered;
  const found: object[] = [];
  const add = (value: unknown): void => {
    if (Object(value) !== value || objects.has(value as object)) return;
    const object = value as object;
    objects.add(object);
    found.push(object);
    add(Object.getPrototypeOf(object));
    if (typeof object === "function") add(object.prototype);
    // The getters of a prototype need an instance.
    if (isPrototype(object)) add(Object.getOwnPropertyDescriptor(object, "constructor")?.value);
    else
      for (const name of Object.getOwnPropertyNames(object)) if (SHARED_NAME.test(name)) add(Reflect.get(object, name));
  };
  add(root);
  if (found.length > 0) restores.push(snapshotOf(found));
}

/** Returns functions that restore Node's settings. They live in private variables, which no snapshot sees. */
function settingsNow(): (() => void)[] {
  const setting = <T>(get: () => T, set: (value: T) => unknown): (() => void) => {
    const before = get();
    return () => void (isDeepStrictEqual(get(), before) || set(before));
  };
  const property = (owner: object, name: string): (() => void) =>
    setting(
      (): unknown => structuredClone(Reflect.get(owner, name)),
      (value) => Reflect.set(owner, name, value),
    );
  return [
    property(EventEmitter, "defaultMaxListeners"),
    property(EventEmitter, "captureRejections"),
    property(inspect, "defaultOptions"),
    property(buffer, "INSPECT_MAX_BYTES"),
    setting(dns.getDefaultResultOrder, dns.setDefaultResultOrder),
    setting(net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily),
    setting(net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout),
    ...[false, true].map((objectMode) =>
      setting(
        () => stream.getDefaultHighWaterMark(objectMode),
        (mark) => stream.setDefaultHighWaterMark(objectMode, mark),
      ),
    ),
  ];
}

/** Returns a function that gives objects back the properties that they have now. */
export function snapshotOf(objects: readonly object[]): () => void {
  const saved = objects.map((object) => {
    // Test runners and Node keep their own state under symbols, but not on prototypes.
    const keysOf = isPrototype(object) ? Reflect.ownKeys : Object.getOwnPropertyNames;
    const properties = keysOf(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)] as const);
    return { object, keysOf, properties: new Map(properties) };
  });
  return () => {
    for (const { object, keysOf, properties } of saved) {
      for (const key of keysOf(object)) if (!properties.has(key)) Reflect.deleteProperty(object, key);
      for (const [key, before] of properties) {
        if (before !== undefined && !isSame(before, Object.getOwnPropertyDescriptor(object, key))) {
          Reflect.defineProperty(object, key, before);
        }
      }
    }
  };
}

function isPrototype(object: object): boolean {
  return Object.hasOwn(object, "constructor");
}

type Property = Partial<Record<"value" | "get" | "set", unknown>>;

/** Unchanged properties are not restored, because defining a property again discards V8's optimised code. */
function isSame(one: Property, other: Property | undefined): boolean {
  return other !== undefined && Object.is(one.value, other.value) && one.get === other.get && one.set === other.set;
}
