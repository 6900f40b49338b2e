import { describeCycle, type CycleStep } from "../cycle.ts";
import { describeValue } from "../support/describe-value.ts";
import type { Operation } from "../history.ts";
import type { Message } from "../../host/text/message.ts";
import type { Violation } from "../verdict.ts";
import type { AnomalousCycle, DependencyStep } from "./cycle-search.ts";
import { relationOf } from "./dependency-graph.ts";
import type { ListAppendHistory } from "./list-append-history.ts";
import type { VersionOrder } from "./version-order.ts";
import { required } from "../support/lookup.ts";

/** Describes a cycle as a violation, with an explanation of each step. */
export function explainCycle(
  { kind, steps }: AnomalousCycle,
  transactions: readonly Operation[],
  explain: (step: DependencyStep) => CycleStep,
): Omit<Violation, "kind"> {
  const cycle = startingWithLeast(steps).map(explain);
  const operations = startingWithLeast(steps).map(({ from }) => transactions[from] as Operation);
  return {
    operations: operations.map(({ index }) => index),
    message: cycleMessage(kind, cycle, operations),
    cycle,
  };
}

/** Returns the message for a cycle of some kind. */
export function cycleMessage(kind: string, cycle: readonly CycleStep[], operations: readonly Operation[]): Message {
  const times = operations.flatMap(({ invoked, completed }) =>
    completed === Infinity ? [invoked] : [invoked, completed],
  );
  return {
    id: `anomaly-${kind}`,
    params: {
      cycle: describeCycle(cycle),
      processes: operations.map(({ process }) => process).join(", "),
      from: times.reduce((min, time) => Math.min(min, time), Infinity),
      to: times.reduce((max, time) => Math.max(max, time), -Infinity),
    },
  };
}

function startingWithLeast(steps: readonly DependencyStep[]): DependencyStep[] {
  let min = 0;
  steps.forEach(({ from }, at) => {
    if (from < (steps[min]?.from ?? Infinity)) min = at;
  });
  return [...steps.slice(min), ...steps.slice(0, min)];
}

/** Explains why one transaction must follow another one, if the reason is the order of a process or real time. */
export function explainOrder({ label }: DependencyStep, from: Operation, to: Operation): CycleStep {
  const relation = relationOf(label);
  const ends = { from: from.index, to: to.index };
  const params = { ...ends, process: from.process, completed: from.completed, invoked: to.invoked };
  return { ...ends, relation, key: undefined, message: { id: `step-${relation}`, params } };
}

/** Explains why one transaction of a list-append history must follow another one. */
export function explainStep(step: DependencyStep, history: ListAppendHistory, order: VersionOrder): CycleStep {
  const { transactions, elements, keys } = history;
  const [from, to] = [transactions[step.from] as Operation, transactions[step.to] as Operation];
  const relation = relationOf(step.label);
  const element = elements.at(step.element);
  if (element === undefined) return explainOrder(step, from, to);
  const key = describeValue(keys[element.key]);
  const ends = { from: from.index, to: to.index };
  const params = { ...ends, key, value: describeValue(element.value) };
  if (relation !== "ww") return { ...ends, relation, key, message: { id: `step-${relation}`, params } };
  const versions = order.orders[element.key] ?? [];
  const place = required(order.places[step.element], "the place of an element");
  // An element that nobody has read follows the last one that was read.
  const previous = elements.get(required(place === -1 ? versions.at(-1) : versions[place - 1], "the previous element"));
  return {
    ...ends,
    relation,
    key,
    message: { id: "step-ww", params: { ...params, previous: describeValue(previous.value) } },
  };
}
