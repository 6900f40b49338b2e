import { describeValue } from "../support/describe-value.ts";
import type { Operation } from "../history.ts";
import type { ViolationLog } from "../support/violation-log.ts";
import type { DirectAnomaly } from "./consistency-model.ts";
import type { ListAppendHistory } from "./list-append-history.ts";
import { elementsOf, type ReadList, type NumberedStep } from "./step-table.ts";
import { someOf } from "./some-of.ts";
import type { VersionOrder } from "./version-order.ts";
import { required } from "../support/lookup.ts";

/** The place of something that a list does not have. */
const NOWHERE = 2 ** 31 - 1;

/** For each list: the place of the first element that is wrong in some way, or NOWHERE. */
class WrongPlaces {
  /** No transaction appended the element. */
  readonly garbage: Int32Array;
  /** Only a failed transaction appended the element. */
  readonly aborted: Int32Array;
  /** The element also occurs earlier in the list. */
  readonly repeated: Int32Array;
  /** The longest list of the key has another element there. */
  readonly different: Int32Array;

  constructor({ steps, elements, failed }: ListAppendHistory, { longest }: VersionOrder) {
    const { lists } = steps;
    const none = (): Int32Array => new Int32Array(lists.length).fill(NOWHERE);
    [this.garbage, this.aborted, this.repeated, this.different] = [none(), none(), none(), none()];
    /** For each element: the number of the last list that has it, counted from 1. */
    const listed = new Int32Array(elements.length);
    for (const [number, list] of lists.entries()) {
      const key = list[0] === undefined ? -1 : elements.keys.at(list[0]);
      for (const [place, element] of list.entries()) {
        const writer = elements.writers.at(element);
        if (writer === -1) keepFirst(this.garbage, number, place);
        else if (failed[writer] === 1) keepFirst(this.aborted, number, place);
        if (listed[element] === number + 1) keepFirst(this.repeated, number, place);
        listed[element] = number + 1;
        if (longest[key]?.[place] !== element) keepFirst(this.different, number, place);
      }
    }
  }
}

function keepFirst(places: Int32Array, list: number, place: number): void {
  if (places[list] === NOWHERE) places[list] = place;
}

/** Finds anomalies in single reads and lists, without the order of transactions. */
export class ReadAnomalies {
  protected readonly history: ListAppendHistory;
  protected readonly order: VersionOrder;
  protected readonly forbidden: ReadonlySet<string>;
  protected readonly log: ViolationLog;
  protected readonly wrong: WrongPlaces;
  /** For each key: the last transaction that had a step with it. */
  protected readonly lastUsers: Int32Array;

  constructor(history: ListAppendHistory, order: VersionOrder, forbidden: ReadonlySet<string>, log: ViolationLog) {
    this.history = history;
    this.order = order;
    this.forbidden = forbidden;
    this.log = log;
    this.wrong = new WrongPlaces(history, order);
    this.lastUsers = new Int32Array(history.keys.length).fill(-1);
  }

  find(): void {
    this.history.transactions.forEach((transaction, number) => {
      if (transaction.outcome !== "ok") return;
      const steps = this.history.steps.of(number);
      for (const [at, { list }] of steps.entries()) {
        if (list !== undefined) this.judgeRead(transaction, steps, at, list);
      }
      if (!this.usesKeyTwice(steps, number)) return;
      if (this.forbidden.has("internal")) this.judgeInternally(transaction, steps);
      else if (this.forbidden.has("missed-own-write")) this.judgeOwnAppends(transaction, steps);
    });
    this.findDirtyUpdates();
    this.findLostUpdates();
  }

  protected judgeRead(reader: Operation, steps: readonly NumberedStep[], at: number, list: ReadList): void {
    const { number, whole, length } = list;
    const { key } = steps[at] as NumberedStep;
    const { garbage, aborted, repeated, different } = this.wrong;
    const reportAt = (kind: DirectAnomaly, place: number, hasWriter: boolean): void => {
      if (place >= length) return;
      const element = whole[place] as number;
      this.report(kind, reader, element, hasWriter ? [this.writerOf(element)] : []);
    };
    reportAt("garbage-read", garbage[number] as number, false);
    reportAt("G1a", aborted[number] as number, true);
    reportAt("duplicate-elements", repeated[number] as number, false);
    let future = NOWHERE;
    for (const step of steps.slice(at + 1)) {
      const place = step.f === "append" && step.key === key ? whole.indexOf(step.element) : -1;
      if (place !== -1) future = Math.min(future, place);
    }
    reportAt("future-read", future, false);
    const last = length === 0 ? -1 : (whole[length - 1] as number);
    if (this.history.elements.isIntermediate(last) && this.writerOf(last) !== reader) reportAt("G1b", length - 1, true);
    const differs = different[number] as number;
    if (differs < length) this.reportOrder(reader, key, elementsOf(list), this.order.longest[key] ?? [], differs);
  }

  /** Returns whether two steps of a transaction have the same key. Only then can it contradict itself. */
  protected usesKeyTwice(steps: readonly NumberedStep[], transaction: number): boolean {
    return steps.some(({ key }) => {
      const isAgain = this.lastUsers[key] === transaction;
      this.lastUsers[key] = transaction;
      return isAgain;
    });
  }

  protected reportOrder(
    reader: Operation,
    key: number,
    list: readonly number[],
    longest: readonly number[],
    at: number,
  ): void {
    if (!this.forbidden.has("incompatible-order")) return;
    const { transactions, elements } = this.history;
    this.log.add("incompatible-order", () => {
      const hasReadLongest = (_: Operation, number: number): boolean =>
        this.history.steps.of(number).some((step) => step.key === key && step.list?.length === longest.length);
      const other = required(transactions.find(hasReadLongest), "the reader of the longest list");
      return {
        operations: [reader.index, other.index],
        message: {
          id: "anomaly-incompatible-order",
          params: {
            ...this.about(reader),
            key: describeValue(this.history.keys[key]),
            other: other.index,
            otherProcess: other.process,
            place: at + 1,
            value: describeValue(elements.at(list[at] as number)?.value),
            otherValue: describeValue(elements.at(longest[at] as number)?.value),
          },
        },
      };
    });
  }

  /** Checks that each read of a transaction agrees with the transaction's own earlier reads and appends. */
  protected judgeInternally(transaction: Operation, steps: readonly NumberedStep[]): void {
    const states = new Map<number, { base: readonly number[] | undefined; appended: number[] }>();
    for (const { f, key, element, list: read } of steps) {
      let state = states.get(key);
      if (state === undefined) states.set(key, (state = { base: undefined, appended: [] }));
      if (f === "append") {
        state.appended.push(element);
        continue;
      }
      if (read === undefined) continue;
      const list = elementsOf(read);
      const { base, appended } = state;
      const from = list.length - appended.length;
      const agrees =
        from >= 0 &&
        appended.every((one, at) => list[from + at] === one) &&
        (base === undefined || (base.length === from && base.every((one, at) => list[at] === one)));
      if (!agrees) {
        const expected = [...(base ?? []), ...appended];
        this.log.add("internal", () => ({
          operations: [transaction.index],
          message: {
            id: base === undefined ? "anomaly-internal-end" : "anomaly-internal",
            params: {
              ...this.about(transaction),
              key: describeValue(this.history.keys[key]),
              value: this.describeList(list),
              expected: this.describeList(expected),
            },
          },
        }));
      }
      states.set(key, { base: list, appended: [] });
    }
  }

  /** Checks that each read of a transaction ends with the transaction's own earlier appends, whatever comes before them. */
  protected judgeOwnAppends(transaction: Operation, steps: readonly NumberedStep[]): void {
    const appended = new Map<number, readonly number[]>();
    for (const { f, key, element, list: read } of steps) {
      const own = appended.get(key) ?? [];
      if (f === "append") appended.set(key, [...own, element]);
      if (read === undefined || own.every((one, at) => read.whole[read.length - own.length + at] === one)) continue;
      this.log.add("missed-own-write", () => ({
        operations: [transaction.index],
        message: {
          id: "anomaly-missed-own-append",
          params: {
            ...this.about(transaction),
            key: describeValue(this.history.keys[key]),
            value: this.describeList(elementsOf(read)),
            expected: this.describeList(own),
          },
        },
      }));
    }
  }

  /** Finds committed appends that follow an append of a failed transaction (dirty update in Elle). */
  protected findDirtyUpdates(): void {
    const { transactions, failed, elements } = this.history;
    for (const list of this.order.longest) {
      let dirty = -1;
      for (const element of list) {
        if (failed[elements.writers.at(element)] === 1) dirty = element;
        const writer = dirty === -1 ? undefined : transactions[elements.writers.at(element)];
        if (writer?.outcome !== "ok") continue;
        this.report("dirty-update", writer, element, [this.writerOf(dirty)], {
          previous: describeValue(elements.at(dirty)?.value),
        });
        dirty = -1;
      }
    }
  }

  /** Finds committed transactions that read the same version of a key and then both appended to it. */
  protected findLostUpdates(): void {
    if (!this.forbidden.has("lost-update")) return;
    const { transactions, steps, keys, elements } = this.history;
    // A version is identified by its last element, or by its key if the list is empty.
    const updates = new Map<number, { readonly key: number; readonly by: number[] }>();
    const firstUpdates = new Int32Array(elements.length + keys.length).fill(-1);
    transactions.forEach(({ outcome }, number) => {
      if (outcome !== "ok") return;
      const own = steps.of(number);
      for (const [at, { key, list }] of own.entries()) {
        if (list === undefined || own.findIndex((step) => step.key === key) < at) continue;
        if (!own.some((step) => step.f === "append" && step.key === key)) continue;
        const state = list.length === 0 ? elements.length + key : (list.whole[list.length - 1] as number);
        const first = firstUpdates[state] as number;
        if (first === -1) firstUpdates[state] = number;
        else if (updates.has(state)) updates.get(state)?.by.push(number);
        else updates.set(state, { key, by: [first, number] });
      }
    });
    for (const [state, { key, by }] of [...updates].sort(([, a], [, b]) => (a.by[0] ?? 0) - (b.by[0] ?? 0))) {
      const operations = by.map((number) => transactions[number] as Operation);
      this.log.add("lost-update", () => ({
        operations: operations.map(({ index }) => index),
        message: {
          id: "anomaly-lost-update",
          params: {
            transactions: someOf(operations.map(({ index }) => `T${index}`)),
            processes: someOf(operations.map(({ process }) => String(process))),
            key: describeValue(keys[key]),
            last: state >= elements.length ? "[]" : describeValue(elements.at(state)?.value),
            from: operations.reduce((min, { invoked }) => Math.min(min, invoked), Infinity),
            to: operations.reduce((max, { completed }) => Math.max(max, completed), -Infinity),
          },
        },
      }));
    }
  }

  protected report(
    kind: DirectAnomaly,
    transaction: Operation,
    element: number,
    others: readonly Operation[],
    more: Readonly<Record<string, string>> = {},
  ): void {
    if (!this.forbidden.has(kind)) return;
    this.log.add(kind, () => ({
      operations: [transaction.index, ...others.map(({ index }) => index)],
      message: {
        id: `anomaly-${kind}`,
        params: {
          ...this.about(transaction),
          key: describeValue(this.history.keys[this.history.elements.get(element).key]),
          value: describeValue(this.history.elements.get(element).value),
          ...(others[0] === undefined ? {} : { other: others[0].index, otherProcess: others[0].process }),
          ...more,
        },
      },
    }));
  }

  protected about({ index, process, invoked }: Operation): Record<"transaction" | "process" | "time", number> {
    return { transaction: index, process, time: invoked };
  }

  protected writerOf(element: number): Operation {
    return required(this.history.transactions[this.history.elements.get(element).writer], "the writer of an element");
  }

  protected describeList(elements: readonly number[]): string {
    return describeValue(elements.map((element) => this.history.elements.at(element)?.value ?? null));
  }
}
