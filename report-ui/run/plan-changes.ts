import type { Message } from "../../checkers/message.ts";
import type { Plan } from "../../runs/plan.ts";
import { planSize } from "../../runs/shrink/items.ts";

/** More changes of faults than this are counted instead of listed. */
const MAX_LISTED = 3;

/** Sums up how a plan differs from the one that it was made from. */
export function planChanges(
  before: Plan,
  after: Plan,
): { readonly shrunk: boolean; readonly changes: readonly Message[] } {
  const [was = 0, is = 0] = [before, after].map((plan) => planSize(plan) - plan.faults.length);
  const removed = kindsOnlyIn(before, after);
  const faults = kindsOnlyIn(after, before).map((fault): Message => {
    const place = removed.indexOf(fault);
    if (place !== -1) removed.splice(place, 1);
    return { id: place === -1 ? "told-fault-added" : "told-fault-changed", params: { fault } };
  });
  faults.push(...removed.map((fault) => ({ id: "told-fault-removed", params: { fault } })));
  const counted = { id: "told-faults", params: { before: before.faults.length, after: after.faults.length } };
  const changes = [
    ...(was === is ? [] : [{ id: "told-operations", params: { before: was, after: is } }]),
    ...(faults.length > MAX_LISTED && before.faults.length !== after.faults.length ? [counted] : faults),
  ];
  return { shrunk: is < was, changes: changes.length > 0 ? changes : [{ id: "told-other-changes", params: {} }] };
}

/** Returns the kinds of the faults that one plan has and the other does not. */
function kindsOnlyIn(one: Plan, other: Plan): string[] {
  const others = other.faults.map(sortedJson);
  return one.faults.flatMap((planned) => {
    const place = others.indexOf(sortedJson(planned));
    if (place !== -1) others.splice(place, 1);
    return place === -1 ? [planned.fault.kind] : [];
  });
}

/** A plan from an address has its fields in another order than one that was drawn. */
function sortedJson(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) =>
    typeof each === "object" && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([one], [other]) => (one < other ? -1 : 1)))
      : each,
  );
}
