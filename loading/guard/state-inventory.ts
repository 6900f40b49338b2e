import { Module } from "node:module";
import { Stream } from "node:stream";
import { types } from "node:util";
import { warnings } from "../../host/warnings.ts";
import { GUARD } from "../../runs/design-guard.ts";
import { ownerOfCode } from "../code-owner.ts";
import type { ThreadInspector } from "../inspector.ts";
import { shortenPath } from "../thrown-at.ts";
import { createElementsCell, FieldsCell, HiddenCell, HiddenValues, isSameContent } from "./state-cells.ts";
import type { StateCell, StateName } from "./state-cells.ts";

/** Each cell is compared before and after each run, so only this many elements of collections are looked into. */
const MAX_OBJECTS = 5_000;

const WORD = /[\p{ID_Start}$_][\p{ID_Continue}$]*/gu;
const GLOBAL_FIELD = /\bglobal(?:This)?\s*\)?(?:\.|\[["'])([\w$]+)/g;
/** Vitest compiles the keyword to the second form. */
const AWAITED_IMPORT = /^[^/]*\bawait (import|__vite_ssr_dynamic_import__)\(/;
const PRIVATE_FIELD = /^#/;
const WRAPPED_VALUE = /^\[\[(TargetFunction|BoundThis|BoundArgs|Target|Handler|PromiseResult)\]\]$/;

interface InspectedScope {
  readonly description: string;
  readonly object: object;
}

/**
 * Finds all that a design can reach before a node starts: the variables that its functions close over, the objects in
 * them, and so on through the user's other modules. It does not enter the functions of packages or of Faultline.
 */
export class StateInventory {
  /** The user's files whose functions were found. */
  readonly files = new Set<string>();
  private readonly inspector: ThreadInspector;
  private readonly seen = new WeakSet<object>([globalThis, process, console, Object.prototype, Function.prototype]);
  private readonly hidden: HiddenValues[] = [];
  /** By script and depth. A function that was called twice has left two scopes under one key. */
  private readonly scopes = new Map<string, HiddenValues[]>();
  private readonly globals = new Set<string>();
  private readonly queue: [object, StateName][] = [];
  private readonly found: StateCell[] = [];
  private objects = 0;

  constructor(inspector: ThreadInspector) {
    this.inspector = inspector;
  }

  /** Returns the cells that can be reached from some values, except those that an earlier call has returned. */
  explore(values: readonly unknown[], name: StateName): StateCell[] {
    for (const value of values) this.enqueue(value, name);
    for (const [object, reachedBy] of this.queue) this.visit(object, reachedBy);
    this.queue.length = 0;
    return this.found.splice(0);
  }

  /** Reads all variables and private fields again. */
  refresh(): void {
    for (const values of this.hidden) if (values.cells.size > 0) values.refresh();
  }

  private enqueue(value: unknown, name: StateName): void {
    if ((typeof value !== "object" && typeof value !== "function") || value === null || this.seen.has(value)) return;
    this.seen.add(value);
    this.queue.push([value, name]);
  }

  private add(cell: StateCell): void {
    this.found.push(cell);
    const content = cell.read();
    if (this.objects > MAX_OBJECTS && !(cell instanceof HiddenCell)) return;
    const known = this.queue.length;
    for (const value of content.slice(0, MAX_OBJECTS)) this.enqueue(value, cell.name);
    this.objects += this.queue.length - known;
  }

  private visit(object: object, name: StateName): void {
    if (types.isProxy(object) || types.isPromise(object)) return this.visitWrapped(object, name);
    if (object instanceof Module) return this.enqueue(object.exports, name);
    if (object instanceof Stream) return;
    if (typeof object === "function" && !this.visitFunction(object, name)) return;
    const elements = createElementsCell(object, name);
    if (elements !== undefined) this.add(elements);
    if (Array.isArray(object) || ArrayBuffer.isView(object)) return;
    const isNamespace = types.isModuleNamespaceObject(object);
    if (!isNamespace) this.found.push(new FieldsCell(object, name));
    for (const key of Reflect.ownKeys(object).slice(0, MAX_OBJECTS)) {
      if (key === GUARD) continue;
      const field = String(key);
      const inner = isNamespace ? { variable: field, path: name.path } : { field, ...name };
      for (const part of Object.values(Object.getOwnPropertyDescriptor(object, key) ?? {})) this.enqueue(part, inner);
    }
    const classes = classesOf(object);
    for (const each of classes) this.enqueue(each, name);
    const prototype: unknown = Object.getPrototypeOf(object);
    if (classes.length === 0 && !Object.hasOwn(prototype ?? {}, "constructor")) this.enqueue(prototype, name);
    if (classes.some((each) => sourceOf(each).includes(".#"))) this.visitPrivateFields(object, classes, name);
  }

  private visitWrapped(object: object, name: StateName): void {
    for (const [, value] of this.inspector.readHidden(object, WRAPPED_VALUE)) this.enqueue(value, name);
  }

  /** @returns whether the function is the user's */
  private visitFunction(code: object, name: StateName): boolean {
    const location = this.inspector.locate(code);
    if (location === undefined) this.visitWrapped(code, name);
    const path = location === undefined ? "" : this.inspector.pathOf(location);
    // The spies of Vitest and Jest keep their calls in this field, and must not count the repetitions of a run.
    if (Object.hasOwn(code, "mock")) this.enqueue(Reflect.get(code, "mock"), name);
    if (ownerOfCode(path) !== "user") return false;
    this.files.add(path);
    const source = sourceOf(code);
    this.warnOfImport(code, source);
    // A scope also holds the variables of its other functions, such as all tests of a file, which must be left alone.
    const words = new Set(source.match(WORD));
    for (const [at, { object }] of this.scopesOf(code).entries()) {
      const used = Object.keys(object).filter((variable) => words.has(variable));
      if (used.length === 0) continue;
      const values = this.findScope(code, JSON.stringify(location), `${location?.scriptId} ${at}`, at);
      for (const variable of used) this.addHidden(values, variable, { variable, path });
    }
    for (const [, field = ""] of source.matchAll(GLOBAL_FIELD)) {
      if (this.globals.has(field)) continue;
      this.globals.add(field);
      this.add(new FieldsCell(globalThis, { variable: "globalThis", field, path }, field));
    }
    return true;
  }

  /** `import()` is real input too, but it is syntax, so no function can be replaced to refuse it. */
  private warnOfImport(code: object, source: string): void {
    const offset = source.split("\n").findIndex((line) => AWAITED_IMPORT.test(line));
    const place = offset < 0 ? undefined : this.inspector.placeOf(code);
    if (place === undefined) return;
    warnings.add({ kind: "late-import", where: `${shortenPath(place.path)}:${place.line + offset}`, key: "import" });
  }

  /** Returns the scopes around a function, outermost first, without the global one. */
  private scopesOf(code: object): InspectedScope[] {
    const all = Array.from((this.inspector.readScopes(code) ?? []) as ArrayLike<InspectedScope>);
    return all.filter(({ description }) => description !== "Global").reverse();
  }

  /**
   * The inspector gives only copies of scopes. Two copies are of the same scope if they have the same variables and
   * values, unless they belong to two instances of the same function.
   */
  private findScope(code: object, location: string, key: string, depth: number): HiddenValues {
    const copy = new HiddenValues(() => variablesIn(this.scopesOf(code)[depth]?.object ?? {}));
    const known = this.scopes.get(key) ?? [];
    const values =
      known.find(
        ({ functions, latest }) =>
          !functions.has(location) && isSameContent([...latest].flat(), [...copy.latest].flat()),
      ) ?? copy;
    values.functions.set(location, code);
    if (values === copy) {
      this.scopes.set(key, [...known, copy]);
      this.hidden.push(copy);
    }
    return values;
  }

  private visitPrivateFields(object: object, classes: readonly object[], name: StateName): void {
    const values = new HiddenValues(() => this.inspector.readHidden(object, PRIVATE_FIELD), object);
    this.hidden.push(values);
    for (const method of classes.flatMap(methodsOf)) {
      const location = this.inspector.locate(method);
      if (location !== undefined) values.functions.set(JSON.stringify(location), method);
    }
    for (const field of values.latest.keys()) this.addHidden(values, field, { field, ...name });
  }

  private addHidden(values: HiddenValues, key: string, name: StateName): void {
    if (values.cells.has(key)) return;
    const cell = new HiddenCell(values, key, name);
    values.cells.set(key, cell);
    this.add(cell);
  }
}

function variablesIn(scope: object): [string, unknown][] {
  return Object.keys(scope).map((variable) => {
    try {
      return [variable, Reflect.get(scope, variable)];
    } catch {
      // Newer versions of V8 throw for a variable whose declaration has not run yet.
      return [variable, undefined];
    }
  });
}

function sourceOf(code: object): string {
  return Function.prototype.toString.call(code);
}

/** Returns the classes that an object is an instance of, or a class and those that it extends. */
function classesOf(object: object): object[] {
  const classes: object[] = [];
  for (let link: unknown = object; link !== null && !types.isProxy(link); link = Object.getPrototypeOf(link)) {
    const found: unknown =
      typeof link === "function" ? link : Object.getOwnPropertyDescriptor(link, "constructor")?.value;
    if (typeof found === "function" && found !== Object && found !== Function.prototype) classes.push(found);
  }
  return classes;
}

function methodsOf(constructor: object): object[] {
  return [constructor, Reflect.get(constructor, "prototype") ?? {}]
    .flatMap((holder) => Object.values(Object.getOwnPropertyDescriptors(holder)))
    .flatMap((descriptor): unknown[] => Object.values(descriptor))
    .filter((part) => typeof part === "function");
}
