/**
 * Helpers for invariants that check a node's messages and decisions as it makes them. They do not trust the design's
 * own bookkeeping: they use only the messages that the node has sent and received, and the durable bytes on its disk.
 */
import type { Statement } from "../../host/host.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { Speaker, StepInvariant } from "../definition/step-invariant.ts";

/**
 * Returns an invariant that checks statements. `begin` creates the check for one run. That check receives every
 * statement, so it must ignore kinds outside `Of`.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- A design names its union here.
export function ofStatements<Of extends Statement>(
  name: string,
  begin: () => (statement: Of, speaker: Speaker) => TraceEvent | undefined,
): StepInvariant {
  return { name, watch: () => ({ check: () => undefined, witness: begin() }) };
}

/** Returns the highest value that at least `needed` of the members have reached, or 0. */
export function reachedBy(needed: number, members: readonly string[], valueOf: (member: string) => number): number {
  const values = members.map(valueOf);
  let reached = 0;
  for (const value of values) {
    let count = 0;
    for (const other of values) if (other >= value) count++;
    if (count >= needed && value > reached) reached = value;
  }
  return reached;
}
