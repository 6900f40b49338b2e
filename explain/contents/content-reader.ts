import { parseFileName } from "../../engine/base/file-names.ts";
import { decodeUtf8 } from "../../host/utf8.ts";
import { parsePaddedValue } from "../../runs/plans/plan.ts";
import { decodeOperation, isReadOnly } from "../../topologies/operations/operation.ts";
import { pairsOfOperation, shownValue, type Pair } from "./stored-pairs.ts";
import type { ClientDataFinder } from "./client-data.ts";
import type { ContentValue } from "./contents.ts";
import { readBytes, readText } from "./formats/embedded.ts";
import { decodeCustomOperation, flattenOperation } from "../../topologies/operations/custom-operation.ts";

const MAX_DEPTH = 32;
const HEX_BYTES = 32;
/** What `paddedValue` puts after a label. */
const PADDING = /\|\d+\|\.*/g;
/** The fields of Maelstrom's requests, which programs tend to keep in their own messages. Go capitalises them. */
const KEY_FIELD = /^key$/i;
const VALUE_FIELD = /^(value|from|to)$/i;

type Field = readonly [name: string, value: unknown];

/**
 * Turns one piece of decoded data into a body, and collects the clients' keys and values in it. It needs no knowledge of
 * a design, because the values of a run have a padding that nothing else has, and each label belongs to known keys.
 */
export class ContentReader {
  readonly keys = new Set<string>();
  readonly files = new Set<string>();
  readonly writes = new Map<string, Pair>();
  /** Whether there was data that may hide further keys and values. */
  hasUndecoded = false;
  private readonly clients: ClientDataFinder;
  private readonly isCompiled: boolean;
  private readonly ancestors = new Set<unknown>();

  constructor(clients: ClientDataFinder, isCompiled: boolean) {
    this.clients = clients;
    this.isCompiled = isCompiled;
  }

  /** @param key the key that the surrounding data is about, if any */
  read(data: unknown, key?: string): ContentValue {
    if (typeof data === "string") return this.readString(data, key);
    if (typeof data === "boolean") return data;
    if (typeof data === "number" && Number.isFinite(data)) return data;
    if (typeof data === "number" || typeof data === "bigint") return String(data);
    if (typeof data !== "object" || data === null) return null;
    if (this.ancestors.has(data) || this.ancestors.size >= MAX_DEPTH) {
      this.hasUndecoded = true;
      return { $omitted: 1 };
    }
    this.ancestors.add(data);
    const value = this.readObject(data, key);
    this.ancestors.delete(data);
    return value;
  }

  private readObject(data: object, key: string | undefined): ContentValue {
    if (data instanceof Uint8Array) return this.readBinary(data, key);
    if (Array.isArray(data) || data instanceof Map || data instanceof Set) return this.readList([...data], key);
    // A request for an operation of a user's workload is shown as its handler gets it.
    const custom = decodeCustomOperation(data);
    if (custom !== undefined) return this.readFields(Object.entries(flattenOperation(custom)), key);
    const operation = "op" in data && !this.clients.hasCustomOperations ? decodeOperation(data) : undefined;
    if (operation !== undefined && !isReadOnly(operation))
      for (const pair of pairsOfOperation(operation)) if (this.isKey(pair.key)) this.addWrite(pair.key, pair.value);
    // The value that a compare-and-set expects is not being written.
    const shown = operation?.op === "cas" ? { ...data, from: operation.from && shownValue(operation.from) } : data;
    const fields = Object.entries(shown).filter(([, value]) => value !== undefined);
    return this.readFields(this.isCompiled ? this.nameNumbers(fields, key) : fields, key);
  }

  private readFields(fields: readonly Field[], outer: string | undefined): ContentValue {
    const own = fields.find(([name]) => KEY_FIELD.test(name))?.[1];
    const key = typeof own === "string" ? own : outer;
    const read = fields.map(([name, data]): [string, ContentValue] => {
      const value = this.read(data, this.isKey(name) ? name : key);
      if (name === "value") this.addUnlabelled(own, value);
      // A user's field must not pass for one of the markers of `ContentValue`.
      return [name === "$bytes" || name === "$omitted" ? `$${name}` : name, value];
    });
    return Object.fromEntries(read);
  }

  private readList(items: readonly unknown[], key: string | undefined): ContentValue {
    if (items.length !== 2) return Array.from(items, (item) => this.read(item, key));
    const first = this.read(items[0], key);
    const second = this.read(items[1], this.isKey(first) ? first : key);
    if (!this.isKey(second)) this.addUnlabelled(first, second);
    return [first, second];
  }

  private readString(text: string, key: string | undefined): ContentValue {
    const label = parsePaddedValue(text)?.value;
    // A value that the database had before the run has a label that no client has written, so its filler must prove it.
    if (label !== undefined && (this.clients.keysOfLabel.has(label) || !text.endsWith("|"))) {
      this.addLabel(label, key);
      return label;
    }
    if (this.clients.isRegister.has(text)) {
      this.keys.add(text);
      return text;
    }
    if ((parseFileName(text)?.number ?? 0) > 0) this.files.add(text);
    const embedded = readText(text, this.isCompiled);
    return embedded === undefined ? this.takeLabels(text, key) : this.read(embedded, key);
  }

  private readBinary(bytes: Uint8Array, key: string | undefined): ContentValue {
    const decoded = readBytes(bytes, this.isCompiled);
    if (decoded !== undefined) return this.read(decoded, key);
    this.hasUndecoded = true;
    this.takeLabels(decodeUtf8(bytes), key);
    const hex = Array.from(bytes.subarray(0, HEX_BYTES), (byte) => byte.toString(16).padStart(2, "0")).join("");
    return { $bytes: bytes.length, hex };
  }

  /** Finds the values within a design's own encoding, and returns the text without their padding. */
  private takeLabels(text: string, key: string | undefined): string {
    return text.replace(PADDING, (padding, at: number) => {
      const label = this.clients.labelBefore(text, at);
      // In compressed or split data, the rest of one label may look like another label. Its length then does not fit.
      if (label === undefined || parsePaddedValue(label + padding) === undefined) return padding;
      this.addLabel(label, key);
      return "";
    });
  }

  /**
   * Adds to a WASI program's numbers what they stand for, as in "2 (f6)". A number counts as a value only next to a key
   * to which a client has written that value.
   */
  private nameNumbers(fields: readonly Field[], outer: string | undefined): readonly Field[] {
    const { numberedKeys, numberedLabels, keysOfLabel } = this.clients;
    const own = numberedKeys.get(fields.find(([name]) => KEY_FIELD.test(name))?.[1]);
    const key = own ?? outer;
    if (!this.isKey(key)) return fields;
    this.keys.add(key);
    return fields.map(([name, value]) => {
      if (own !== undefined && KEY_FIELD.test(name)) return [name, `${String(value)} (${key})`];
      const label = VALUE_FIELD.test(name) ? numberedLabels.get(value) : undefined;
      if (label === undefined || keysOfLabel.get(label)?.includes(key) !== true) return [name, value];
      if (name.toLowerCase() !== "from") this.addWrite(key, label);
      return [name, `${String(value)} (${label})`];
    });
  }

  private addLabel(label: string, near: string | undefined): void {
    const keys = this.clients.keysOfLabel.get(label) ?? [];
    const key = keys.length === 1 ? keys[0] : near;
    if (key !== undefined && (keys.length === 0 || keys.includes(key))) this.addWrite(key, label);
    else this.hasUndecoded = true;
  }

  /** Adds a deletion, or the stored state of a counter, set, account or list. */
  private addUnlabelled(key: unknown, value: ContentValue): void {
    if (!this.isKey(key)) return;
    if (value === null && this.clients.deleted.has(key)) this.addWrite(key, null);
    if (typeof value === "string" && this.clients.isRegister.get(key) === false) this.addWrite(key, value);
  }

  private addWrite(key: string, value: string | null): void {
    const write = { key, value: value && shownValue(value) };
    this.keys.add(key);
    this.writes.set(JSON.stringify(write), write);
  }

  private isKey(text: unknown): text is string {
    return typeof text === "string" && this.clients.isRegister.has(text);
  }
}
