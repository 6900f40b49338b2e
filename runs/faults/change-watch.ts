import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { ShardChange } from "../shard-changes.ts";
import type { PlannedFault } from "./fault.ts";
import type { TargetCluster } from "./targets.ts";

type Change = ShardChange | "write";

/** About how long a client's write and each change of a sharded cluster take. */
const TYPICAL: Readonly<Record<Change, Duration>> = {
  write: 4 * MILLISECOND,
  split: 16 * MILLISECOND,
  merge: 16 * MILLISECOND,
  move: 40 * MILLISECOND,
  membership: 100 * MILLISECOND,
};

/** Holds faults back until a client's write or a change of shards is under way. */
export class ChangeWatch {
  private readonly world: TargetCluster;
  private readonly inject: (planned: PlannedFault) => void;
  private readonly waiting = new Map<Change, PlannedFault[]>();

  constructor(world: TargetCluster, inject: ChangeWatch["inject"]) {
    this.world = world;
    this.inject = inject;
  }

  add(planned: PlannedFault, change: Change): void {
    this.waiting.set(change, [...(this.waiting.get(change) ?? []), planned]);
  }

  /** Forgets all faults that still wait. */
  clear(): void {
    this.waiting.clear();
  }

  /** Called when a change begins. Spreads the faults that wait for it over its duration, without a random draw. */
  note(change: Change): void {
    for (const planned of this.waiting.get(change)?.splice(0) ?? []) {
      // An operator begins at once, because some changes of shards take only milliseconds.
      const delay = planned.fault.kind === "operator" && change !== "write" ? 0 : planned.at % TYPICAL[change];
      this.world.simulation.at(delay, () => this.inject(planned));
    }
  }
}
