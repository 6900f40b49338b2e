import type { HistoryValue } from "../history.ts";
import { ValueTable } from "../linearizability/value-table.ts";
import { NumberColumn } from "../support/number-column.ts";
import { required } from "../support/lookup.ts";

/** An element that was appended to a list or found in one. */
export interface Element {
  readonly key: number;
  readonly value: HistoryValue;
  /** The number of the transaction that appended it; -1 if there is none. */
  readonly writer: number;
}

/** Codes below this are integers, and stand for themselves. Others are numbers of values in a table. */
const OTHERS = 2 ** 30;

/**
 * Elements by number, in columns, with an index by key and value. A map for each key would take several times the
 * memory.
 */
export class ElementTable {
  readonly keys = new NumberColumn("integer");
  readonly writers = new NumberColumn("integer");
  private readonly codes = new NumberColumn("integer");
  private readonly others = new ValueTable();
  private readonly intermediate = new Set<number>();
  /** A hash table with open addressing. Each slot holds the number of an element plus 1, or 0. */
  private slots = new Int32Array(64);

  get length(): number {
    return this.codes.length;
  }

  /** Adds an element. @returns its number */
  add(key: number, value: HistoryValue, writer: number): number {
    const element = this.length;
    this.keys.push(key);
    this.writers.push(writer);
    this.codes.push(this.codeOf(value));
    if (2 * this.length > this.slots.length) {
      this.slots = new Int32Array(2 * this.slots.length);
      for (let each = 0; each < element; each++)
        this.slots[this.slotOf(this.keys.at(each), this.codes.at(each))] = each + 1;
    }
    this.slots[this.slotOf(key, this.codes.at(element))] = element + 1;
    return element;
  }

  /** Returns the number of the element of a key with this value, or -1. */
  find(key: number, value: HistoryValue): number {
    return (this.slots[this.slotOf(key, this.codeOf(value))] as number) - 1;
  }

  /** Frees the memory of the index, after which elements can be neither added nor found. */
  endSearch(): void {
    this.slots = new Int32Array(0);
  }

  /**
   * Marks an element whose transaction appended to the same key again. No other transaction may read a list that ends
   * with it.
   */
  markIntermediate(element: number): void {
    this.intermediate.add(element);
  }

  isIntermediate(element: number): boolean {
    return this.intermediate.has(element);
  }

  at(element: number): Element | undefined {
    if (element < 0 || element >= this.length) return undefined;
    const code = this.codes.at(element);
    return {
      key: this.keys.at(element),
      value: code < OTHERS ? code : this.others.valueOf(code - OTHERS),
      writer: this.writers.at(element),
    };
  }

  /** Returns an element that must exist. */
  get(element: number): Element {
    return required(this.at(element), "an element of a list");
  }

  private codeOf(value: HistoryValue): number {
    if (typeof value === "number" && (value | 0) === value && Math.abs(value) < OTHERS) return value;
    return OTHERS + this.others.idOf(value);
  }

  /** Returns the slot of an element, or the free one in which it belongs. */
  private slotOf(key: number, code: number): number {
    const { slots } = this;
    const last = slots.length - 1;
    let hash = Math.imul(code, 0x9e3779b1) ^ Math.imul(key + 1, 0x85ebca6b);
    hash ^= hash >>> 15;
    for (let slot = hash & last; ; slot = (slot + 1) & last) {
      const element = (slots[slot] as number) - 1;
      if (element === -1 || (this.codes.at(element) === code && this.keys.at(element) === key)) return slot;
    }
  }
}
