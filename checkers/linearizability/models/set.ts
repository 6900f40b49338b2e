import type { HistoryValue, Operation } from "../../history.ts";
import { isList } from "../../support/identity.ts";
import { InternedMachine } from "../interned-machine.ts";
import { ILLEGAL, NEVER } from "../machine.ts";
import { ModelError, type ModelFactory, type Subject } from "../model.ts";
import { ValueTable } from "../value-table.ts";
import { listOf, unknownFunction, requireValue } from "./operations.ts";
import { msg } from "../../../host/text/translatable.ts";
import { itemAt } from "../../support/lookup.ts";

const FUNCTIONS = ["add", "read"];

/**
 * A set that only grows, with `add` of one element and `read`, which returns all elements as a list in any order. The
 * set starts empty, or with the elements of the list `init`.
 */
export const setModel: ModelFactory = (init = []) => {
  if (!isList(init)) throw new ModelError("set", undefined, msg`the initial value must be a list`);
  const machine = new SetMachine();
  return {
    name: "set",
    check(operation) {
      if (!FUNCTIONS.includes(operation.f)) throw unknownFunction("set", operation, FUNCTIONS);
      if (operation.f === "add") requireValue("set", operation);
      else if (operation.outcome === "ok") listOf("set", operation);
    },
    observes: ({ f }) => f === "read",
    select: selectAdds,
    valuesOf: () => ({
      initial: init,
      adds: ({ f, value }) => (f === "add" && value !== undefined ? [value] : []),
      needs: ({ f, value }) => (f === "read" && isList(value) ? value : []),
      returnsAll: ({ f }) => f === "read",
    }),
    machineOf(subject) {
      machine.load(subject, init);
      return machine;
    },
  };
};

/**
 * Keeps an add with outcome info only if its element was read and no earlier add of the same element exists. Such an
 * add is needed by every linearization, or at least never harms one, so it becomes required.
 */
function selectAdds(required: readonly Operation[], optional: readonly Operation[]): Subject {
  if (optional.length === 0) return { operations: required, required: required.length };
  const table = new ValueTable();
  const seen = new Set<number>();
  const earliest = new Map<number, Operation>();
  for (const operation of required) {
    if (operation.f === "read")
      for (const element of operation.value as readonly HistoryValue[]) seen.add(table.idOf(element));
  }
  for (const operation of [...required, ...optional]) {
    if (operation.f === "read") continue;
    const element = table.idOf(operation.value as HistoryValue);
    const known = earliest.get(element);
    if (known === undefined || operation.start < known.start) earliest.set(element, operation);
  }
  const needed = optional.filter(({ value }, at) => {
    const element = table.idOf(value as HistoryValue);
    return seen.has(element) && earliest.get(element) === optional[at];
  });
  const operations = [...required, ...needed].sort((a, b) => a.start - b.start);
  return { operations, required: operations.length };
}

/**
 * A read is impossible if it returned an element nobody added, or if another read is neither a subset nor a superset of
 * it.
 */
type SetKind = "possible" | "impossible";

/**
 * A machine for a set that only grows. Every read returns the whole set, so sorting the reads by size shows which adds
 * took effect between them. This gives a second order, with one place for each read and for the first add of each
 * element. Any order that respects both orders is a linearization, so the search never has to choose, and one state is
 * enough.
 */
class SetMachine extends InternedMachine<SetKind> {
  private operations: readonly Operation[] = [];
  private first: readonly HistoryValue[] = [];

  load({ operations }: Subject, init: readonly HistoryValue[]): void {
    this.reset(operations.length);
    this.operations = operations;
    this.first = init;
    const table = new ValueTable();
    const initial = new Set(init.map((value) => table.idOf(value)));
    const reads: { readonly at: number; readonly elements: ReadonlySet<number> }[] = [];
    const firstAdd = new Map<number, number>();
    for (const [at, { f, value, start }] of operations.entries()) {
      if (f === "read") {
        const elements = (value as readonly HistoryValue[]).map((element) => table.idOf(element));
        reads.push({ at, elements: new Set(elements) });
        continue;
      }
      const element = table.idOf(value as HistoryValue);
      const earlier = itemAt(operations, firstAdd.get(element));
      if (earlier === undefined || start < earlier.start) firstAdd.set(element, at);
    }
    reads.sort((a, b) => a.elements.size - b.elements.size || a.at - b.at);

    const from = new Int32Array(operations.length);
    const until = new Int32Array(operations.length);
    const placeOf = new Map<number, number>();
    const impossible = new Set<number>();
    let place = 0;
    let before: ReadonlySet<number> = initial;
    for (const { at, elements } of reads) {
      // If this read returned more elements than the previous one, their adds get a place of their own before it.
      if (elements.size > before.size) place += 2;
      for (const element of before) if (!elements.has(element)) impossible.add(at);
      for (const element of elements) {
        if (before.has(element) || placeOf.has(element)) continue;
        if (!firstAdd.has(element)) impossible.add(at);
        placeOf.set(element, place);
      }
      from[at] = place + 1;
      until[at] = place + 1;
      if (!impossible.has(at)) before = elements;
    }
    for (const [at, { f, value }] of operations.entries()) {
      const possible = !impossible.has(at);
      this.assign(at, possible ? 1 : 0, true, () => (possible ? "possible" : "impossible"));
      if (f === "read") continue;
      const element = table.idOf(value as HistoryValue);
      from[at] = initial.has(element) ? -1 : (placeOf.get(element) ?? NEVER);
      // If an element was added several times, the add that was invoked first can always take the place of the others.
      // The others do not change the set and may take effect at any later time.
      until[at] = firstAdd.get(element) === at && !initial.has(element) ? from[at] : NEVER;
    }
    this.secondOrder = { from, until };
  }

  describe(order: readonly number[]): HistoryValue {
    const table = new ValueTable();
    for (const value of this.first) table.idOf(value);
    for (const at of order) {
      const operation = this.operations[at];
      if (operation?.f === "add") table.idOf(operation.value ?? null);
    }
    return Array.from({ length: table.size }, (_, id) => table.valueOf(id));
  }

  protected override work(state: number, kind: SetKind): number {
    return kind === "possible" ? state : ILLEGAL;
  }

  protected override stateBytes(): number {
    return 16 * this.operations.length;
  }
}
