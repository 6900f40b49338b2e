/** The places in which a design can keep state outside its nodes, each with a way to save and to restore it. */
import { types } from "node:util";

/** A shallow copy of what a cell holds. */
export type CellContent = readonly unknown[];

/** How the user's code reaches a cell. */
export interface StateName {
  /** A variable, or "this" for the design itself. */
  readonly variable: string;
  readonly field?: string;
  /** The file of a function that uses it. */
  readonly path: string;
}

export interface StateCell {
  readonly name: StateName;
  read(): CellContent;
  write(content: CellContent): void;
}

export function isSameContent(one: CellContent, other: CellContent): boolean {
  return one.length === other.length && one.every((value, at) => Object.is(value, other[at]));
}

/** Returns the cell of a collection's elements; undefined for any other object. */
export function createElementsCell(object: object, name: StateName): StateCell | undefined {
  // The methods of the built-in classes are called directly, because a subclass may evict or count in its own.
  if (types.isMap(object)) {
    return {
      name,
      read() {
        const content: unknown[] = [];
        Map.prototype.forEach.call(object, (value, key) => content.push(key, value));
        return content;
      },
      write(content) {
        Map.prototype.clear.call(object);
        for (let at = 0; at < content.length; at += 2) Map.prototype.set.call(object, content[at], content[at + 1]);
      },
    };
  }
  if (types.isSet(object)) {
    return {
      name,
      read: () => [...(Set.prototype.values.call(object) as Iterable<unknown>)],
      write(content) {
        Set.prototype.clear.call(object);
        for (const value of content) Set.prototype.add.call(object, value);
      },
    };
  }
  if (Array.isArray(object)) {
    return {
      name,
      read: () => [...(object as unknown[])],
      write(content) {
        object.length = 0;
        for (const value of content) Array.prototype.push.call(object, value);
      },
    };
  }
  if (!ArrayBuffer.isView(object)) return undefined;
  const bytes = Buffer.from(object.buffer, object.byteOffset, object.byteLength);
  return { name, read: () => [bytes.toString("latin1")], write: ([text]) => void bytes.write(String(text), "latin1") };
}

/** The fields of an object, as keys and values in turn. Getters are left out, because they would run code. */
export class FieldsCell implements StateCell {
  readonly name: StateName;
  private readonly object: object;
  private readonly only: string | undefined;

  /** @param only limits the cell to one field, which need not exist yet */
  constructor(object: object, name: StateName, only?: string) {
    this.object = object;
    this.name = name;
    this.only = only;
  }

  read(): CellContent {
    const content: unknown[] = [];
    for (const key of this.only === undefined ? Reflect.ownKeys(this.object) : [this.only]) {
      const field = Object.getOwnPropertyDescriptor(this.object, key);
      if (field?.writable === true && field.enumerable === true) content.push(key, field.value);
    }
    return content;
  }

  write(content: CellContent): void {
    const fields = fieldsIn(content);
    // All fields are removed first, because their order is a part of the state.
    if (Object.isExtensible(this.object))
      for (const key of fieldsIn(this.read()).keys()) Reflect.deleteProperty(this.object, key);
    for (const [key, value] of fields) {
      const configurable = Object.getOwnPropertyDescriptor(this.object, key)?.configurable ?? true;
      Reflect.defineProperty(this.object, key, { value, configurable, writable: true, enumerable: true });
    }
  }

  /** Returns the first field whose value is no longer that in `content`. */
  findChangedField(content: CellContent): string | undefined {
    const before = fieldsIn(content);
    return [...fieldsIn(this.read())].find(([key, value]) => !Object.is(before.get(key), value))?.[0].toString();
  }
}

function fieldsIn(content: CellContent): Map<PropertyKey, unknown> {
  const fields = new Map<PropertyKey, unknown>();
  for (let at = 0; at < content.length; at += 2) fields.set(content[at] as PropertyKey, content[at + 1]);
  return fields;
}

/** Reads and assigns a variable or a private field. Only code inside its scope can create these two functions. */
export interface HiddenAccess {
  get(owner: unknown): unknown;
  set(owner: unknown, value: unknown): void;
}

/** The variables of one scope, or the private fields of one object. */
export class HiddenValues {
  /** The functions that can reach the values, by their locations. */
  readonly functions = new Map<string, object>();
  readonly cells = new Map<string, HiddenCell>();
  readonly owner: object | undefined;
  /** What the last {@link refresh} found. The inspector is too slow to be asked for each variable. */
  latest: ReadonlyMap<string, unknown>;
  private readonly inspect: () => Iterable<[string, unknown]>;

  constructor(inspect: () => Iterable<[string, unknown]>, owner?: object) {
    this.inspect = inspect;
    this.owner = owner;
    this.latest = new Map(inspect());
  }

  refresh(): void {
    this.latest = new Map(this.inspect());
  }
}

/**
 * A variable or a private field. The inspector can read it at any time, but can assign it only once a function in its
 * scope has been called. No code can use it before that call either, so until then the cell only remembers its value.
 */
export class HiddenCell implements StateCell {
  readonly name: StateName;
  readonly values: HiddenValues;
  private readonly key: string;
  private access: HiddenAccess | undefined;
  private pending: CellContent | undefined;

  constructor(values: HiddenValues, key: string, name: StateName) {
    this.values = values;
    this.key = key;
    this.name = name;
  }

  get isConnected(): boolean {
    return this.access !== undefined;
  }

  /** The source of a {@link HiddenAccess}. */
  get accessSource(): string {
    const target = this.values.owner === undefined ? this.key : `$owner.${this.key}`;
    return `{ get: ($owner) => ${target}, set: ($owner, $value) => { ${target} = $value; } }`;
  }

  /** Keeps `access` if it leads to this cell, and not to a parameter or another closure with the same name. */
  connect(access: HiddenAccess): void {
    if (this.isConnected || !this.isReachedBy(access)) return;
    this.access = access;
    if (this.pending !== undefined) this.write(this.pending);
    this.pending = undefined;
  }

  /** Forgets a value that could not be assigned. */
  dropPending(): void {
    this.pending = undefined;
  }

  read(): CellContent {
    if (this.access !== undefined) return [this.access.get(this.values.owner)];
    return this.pending ?? [this.values.latest.get(this.key)];
  }

  write(content: CellContent): void {
    if (this.access === undefined) this.pending = content;
    else this.access.set(this.values.owner, content[0]);
  }

  private isReachedBy(access: HiddenAccess): boolean {
    const { values } = this;
    const marker = {};
    try {
      const before = access.get(values.owner);
      access.set(values.owner, marker);
      values.refresh();
      access.set(values.owner, before);
    } catch {
      // Here the name means a constant or an import.
      return false;
    }
    return values.latest.get(this.key) === marker;
  }
}
