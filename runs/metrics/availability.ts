import { longestOutageOf } from "../../checkers/availability.ts";
import { definitionOf } from "../faults/fault-table.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { isAnswered } from "./answers.ts";
import type { MeasuredRun, MetricGroup } from "./metric.ts";

/** Measures what clients were answered during faults, and how long it took until they were answered again. */
export const availability: MetricGroup = {
  metrics: [
    // Operations called during a fault and before the healing: one value for each run with faults.
    { name: "reads-in-faults", unit: "count", better: undefined },
    { name: "reads-in-faults-answered", unit: "count", better: "higher" },
    { name: "writes-in-faults", unit: "count", better: undefined },
    { name: "writes-in-faults-answered", unit: "count", better: "higher" },
    // The longest time of a run in which clients asked and nothing succeeded.
    { name: "read-outage", unit: "ns", better: "lower" },
    { name: "write-outage", unit: "ns", better: "lower" },
    // From the loss of a primary until the first write called after that was acknowledged.
    { name: "primary-losses", unit: "count", better: undefined },
    { name: "failover-time", unit: "ns", better: "lower" },
    { name: "failovers-missed", unit: "count", better: "lower" },
    // From the healing until the first write called after that was acknowledged.
    { name: "recovery-time", unit: "ns", better: "lower" },
    // From the verifier's first successful change after the healing until all healed nodes held the same data.
    { name: "convergence-time", unit: "ns", better: "lower" },
  ],
  measure(run, add) {
    const [reads, writes]: [RecordedOperation[], RecordedOperation[]] = [[], []];
    for (const operation of run.operations) (operation.readOnly ? reads : writes).push(operation);
    inFaults(run, reads, "reads", add);
    inFaults(run, writes, "writes", add);
    for (const [name, operations] of [["read-outage", reads] as const, ["write-outage", writes] as const]) {
      const outage = longestOutageOf(operations);
      if (outage !== undefined) add(name, outage.to - outage.from);
    }
    if (run.injections.length === 0 && run.healedAt === undefined) return;
    const acknowledged = run.all
      .filter((operation) => operation.outcome === "ok" && !operation.readOnly)
      .sort((a, b) => a.completed - b.completed || a.index - b.index);
    const nextAfter = (time: number): number | undefined =>
      acknowledged.find(({ invoked }) => invoked >= time)?.completed;
    const losses = run.injections.filter(({ kind, primary }) => primary && definitionOf(kind).causesOutage === true);
    if (run.injections.length > 0) add("primary-losses", losses.length);
    for (const { from } of losses) {
      const next = nextAfter(from);
      add("failovers-missed", next === undefined ? 1 : 0);
      if (next !== undefined) add("failover-time", next - from);
    }
    if (run.healedAt === undefined) return;
    const next = nextAfter(run.healedAt);
    if (next !== undefined) add("recovery-time", next - run.healedAt);
    if (run.converged !== undefined) add("convergence-time", run.converged);
  },
};

function inFaults(
  { injections, healedAt = Infinity }: MeasuredRun,
  operations: readonly RecordedOperation[],
  what: "reads" | "writes",
  add: (metric: string, value: number) => void,
): void {
  if (injections.length === 0) return;
  const within = operations.filter(
    ({ invoked }) => invoked < healedAt && injections.some(({ from, to }) => from <= invoked && invoked < to),
  );
  add(`${what}-in-faults`, within.length);
  add(`${what}-in-faults-answered`, within.filter(isAnswered).length);
}
