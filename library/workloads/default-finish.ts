/** The final calls of a workload without a `finish` of its own, and how its `check` gets to see them. */
import { sourcesOf } from "../../runs/workloads/fit-plan.ts";
import type { Workload, WorkloadClient, WorkloadOperation } from "../../topologies/definition/workload.ts";
import { callUntilOk, isDrawn, isFirstUsed } from "./healed-cluster.ts";

/** How often each change is tried. The data may make one attempt do nothing, and a store may carry out only the first. */
const ROUNDS = 2;

/**
 * Reads a key. On a few keys, it then makes each change and reads again, because the clients may have ended before the
 * last restart, and a later change may have hidden that an earlier one had no effect.
 *
 * @param needsAnswer whether the judge depends on the answer of the probe, which stands in for reads if there are none
 */
export function createDefaultFinish(
  operations: readonly WorkloadOperation[],
  probe: WorkloadOperation,
  needsAnswer: boolean,
): (client: WorkloadClient) => Promise<boolean> {
  const reads = operations.filter(({ isFinalRead }) => isFinalRead);
  const planned = operations.filter(({ weight }) => weight > 0);
  const changes = planned.filter(({ readOnly }) => !readOnly);
  const scriptedReads = planned.filter(({ readOnly, isFinalRead }) => readOnly && !isFinalRead);
  const read = async (client: WorkloadClient): Promise<boolean> => {
    // The data may rule out the probe for good, as a held mutex does, so it is not repeated.
    if (reads.length === 0) return (await client.call(probe.name)).outcome === "ok" || !needsAnswer;
    for (const { name } of reads) await callUntilOk(client, name);
    return true;
  };
  return async (client) => {
    if (!(await read(client))) return false;
    if (!isFirstUsed(client) && !isDrawn(client)) return true;
    for (let round = 0; round < ROUNDS; round++) {
      for (const change of changes) {
        for (const operation of [change, ...scriptedReads]) await takeStep(client, operation);
        await read(client);
      }
    }
    return true;
  };
}

function takeStep(client: WorkloadClient, { name, run, draw }: WorkloadOperation): Promise<unknown> {
  return run === undefined ? client.call(name) : run(client, draw(sourcesOf(client.random, client.unique())));
}

/**
 * A `check` may expect that the final reads follow every change. So it judges the history up to the first reads of the
 * default `finish`, and then the whole history, in which only the last reads count as final.
 */
export function judgeInStages(judge: Workload["judge"], operations: readonly WorkloadOperation[]): Workload["judge"] {
  const count = Math.max(1, operations.filter(({ isFinalRead }) => isFinalRead).length);
  return (given, steps) => {
    const { history, finalReads, isFinished } = given;
    const firstReads = finalReads.slice(0, count);
    const before = history.filter(({ index }) => index <= (firstReads[count - 1]?.index ?? Infinity));
    if (before.length === history.length) return judge(given, steps);
    const first = judge({ ...given, history: before, finalReads: firstReads, isFinished: true }, steps);
    if (first.violations.length > 0 || first.undecided.length > 0) return first;
    const hasLastReads = isFinished && history.at(-1)?.outcome === "ok";
    const lastReads = hasLastReads ? finalReads.slice(-count) : [];
    const whole = history.map((call) => (lastReads.includes(call) ? call : { ...call, final: false }));
    return judge({ ...given, history: whole, finalReads: lastReads, isFinished: hasLastReads }, steps);
  };
}
