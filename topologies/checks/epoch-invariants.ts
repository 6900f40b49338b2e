import type { TraceEvent } from "../../host/trace.ts";
import type { CommonFields } from "../definition/fields.ts";
import { type EpochOrigin, lastKept } from "./epoch-origin.ts";
import { oneLeaderPerEpoch } from "./one-leader-per-epoch.ts";
import type { StepInvariant } from "../definition/step-invariant.ts";
import type { NodeState } from "../definition/topology.ts";

/** The ready-made invariant, under the name that the saved cases of built-in designs have for it. */
export const onePrimaryAnEpoch: StepInvariant = { ...oneLeaderPerEpoch, name: "one-primary-an-epoch" };

/** An epoch as its primary reports it. */
interface Epoch extends EpochOrigin {
  /** The last entry that the primary has acknowledged. */
  readonly acknowledged: number;
}

/**
 * A failover keeps what was acknowledged: each epoch starts with all such entries of earlier ones. A former primary
 * that does not know of its successor acknowledges nothing more. Unlike reads at the end of a run, this also finds lost
 * writes that later ones have replaced.
 */
export const acknowledgedIsKept: StepInvariant = {
  name: "acknowledged-is-kept",
  watch() {
    const groups = new Map<unknown, Map<number, Epoch>>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, { role, fields }] of nodes) {
          // On a shared disk, every visible write is acknowledged.
          const { epoch, start, follows, sequence, acknowledged = sequence, group } = fields as CommonFields;
          if (role !== "primary" || typeof epoch !== "number") continue;
          if (typeof start !== "number" || typeof acknowledged !== "number") continue;
          let epochs = groups.get(group);
          if (epochs === undefined) groups.set(group, (epochs = new Map<number, Epoch>()));
          const known = epochs.get(epoch);
          // The number of an epoch is used again if only its primary knew of it and has lost its disk. Nothing can have
          // been acknowledged in such an epoch.
          const isAnother = known !== undefined && start !== known.start && known.acknowledged <= known.start;
          if (known !== undefined && acknowledged <= known.acknowledged && !isAnother) continue;
          epochs.set(epoch, { start, follows: typeof follows === "number" ? follows : undefined, acknowledged });
          for (const other of [...epochs.keys()]) {
            if (other === epoch) continue;
            const [earlier, later] = other < epoch ? [other, epoch] : [epoch, other];
            if (later === other && hasVanished(later, epochs.get(later) as Epoch, nodes)) {
              epochs.delete(later);
              continue;
            }
            const place = (epochs.get(earlier) as Epoch).acknowledged;
            const kept = lastKept(epochs, earlier, later);
            if (place > kept) {
              return { kind: "invariant-acknowledged-dropped", host, epoch: earlier, place, later, kept };
            }
          }
        }
        return undefined;
      },
    };
  },
};

/**
 * Whether no running node reports the epoch and nothing was acknowledged in it. This happens if only its primary knew
 * of the epoch and has lost its disk, and then the former primary may go on. If the epoch's primary returns, the epoch
 * is recorded and compared again.
 */
function hasVanished(epoch: number, { start, acknowledged }: Epoch, nodes: ReadonlyMap<string, NodeState>): boolean {
  return acknowledged <= start && ![...nodes.values()].some(({ fields }) => (fields as CommonFields).epoch === epoch);
}
