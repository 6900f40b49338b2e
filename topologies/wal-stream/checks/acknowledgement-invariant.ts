import type { TraceEvent } from "../../../host/trace.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { ReplicaProgress } from "../acknowledgements.ts";
import type { WalStreamFields } from "../events.ts";
import { rolesOf } from "./invariants.ts";
import type { Primary } from "../primary.ts";

/**
 * What a primary believes of its replicas is true. It counts a replica's acknowledgements only while their stream
 * lasts, because the replica can return with less, and only once the replica has reached the primary's epoch and has
 * consistent data. Otherwise a failover could prefer a node that lacks what the primary has shown, or could not promote
 * the only one that has it.
 */
export const acknowledgementsAreTrue: StepInvariant = {
  name: "acknowledgements-are-true",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, state] of nodes) {
        const primary = state.role === "primary" ? rolesOf(state)?.primary : undefined;
        if (primary === undefined) continue;
        for (const [other, progress] of primary.acknowledgements.all) {
          if (!progress.streaming) continue;
          const { flushed: place } = progress;
          const { lastStart: start } = primary.history;
          if (place < start) return { kind: "invariant-counts-too-early", host, other, place, start };
          if (!progress.consistent) return { kind: "invariant-counts-inconsistent", host, other, place };
          if (isStale(primary, other) || isFalse(progress, nodes.get(other), primary.epoch)) {
            return { kind: "invariant-counts-too-much", host, other, place };
          }
        }
      }
      return undefined;
    },
  }),
};

/**
 * Reports whether acknowledgements belong to an earlier connection. A stream that ends takes a moment to be forgotten.
 */
function isStale({ connected }: Primary, replica: string): boolean {
  const sender = connected.get(replica);
  return sender === undefined || (!sender.streaming && !sender.ended);
}

/** Reports whether a replica that follows no other primary certainly has less than it acknowledged. */
function isFalse(progress: ReplicaProgress, replica: NodeState | undefined, epoch: number): boolean {
  const { epoch: followed, promised, flushed }: WalStreamFields = replica?.fields ?? {};
  return followed === epoch && promised === epoch && typeof flushed === "number" && flushed < progress.flushed;
}
