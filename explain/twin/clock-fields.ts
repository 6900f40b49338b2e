import { MILLISECOND } from "../../host/time.ts";
import type { CoreInspection, PeerInspection } from "../../topologies/raft/core/inspection.ts";
import type { ReplicaState } from "../../topologies/sharded/inspection.ts";
import type { WalStreamNodeState } from "../../topologies/wal-stream/node.ts";
import type { LeaseState } from "../../topologies/wal-stream/supervised/supervisor.ts";
import type { Act } from "./acts.ts";

/** The members of the built-in designs' states that only measure how time passes. */
const DECLARED: ReadonlySet<string | undefined> = new Set([
  ...(["now", "longestSilence"] satisfies (keyof CoreInspection)[]),
  ...(["heardAt", "freshAt"] satisfies (keyof PeerInspection)[]),
  "now" satisfies keyof LeaseState,
  "ticked" satisfies keyof WalStreamNodeState,
  "traced" satisfies keyof ReplicaState,
]);

/**
 * Returns the paths of the fields that hold a time, and so differ between two runs that decide alike. A user's design
 * declares no types, so one of its `fields` counts as a clock if it advances like a reading in nanoseconds.
 */
export function findClockFields(acts: readonly Act[]): Set<string> {
  const clocks = new Set<string>();
  for (const { type, data } of acts) {
    if (type !== "state") continue;
    const { kind: path, before, after } = data;
    const advances =
      typeof before === "number" && typeof after === "number" && before > 0 && after - before >= MILLISECOND;
    if (DECLARED.has(path.split(".").at(-1)) || (path.startsWith("fields.") && advances)) clocks.add(path);
  }
  return clocks;
}
