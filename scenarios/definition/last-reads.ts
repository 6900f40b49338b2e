/**
 * The verifier reads the data once, from one primary, and so misses a wrong copy on another node, or a log that differs
 * from the memory. These steps come before the healing, as ordinary operations and faults: every checker judges them,
 * the fault model limits them, and shrinking removes those that a failure does not need.
 */

import { isReadOnly, keysOf } from "../../topologies/operations/operation.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { promotionOf } from "../profile/failover-profile.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { ALL_NODES } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, PlannedFault, PlannedOperation } from "../kit.ts";
import type { RandomStream, WorkloadKind } from "../kit.ts";
import { ALL, PRIMARY, inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

const LAST_WRITERS = 3;
/** How many failover times a cluster gets for each round of reads. Most need one. */
const PACES_PER_ROUND = 4;

export interface LastReads {
  readonly clients: readonly ClientPlan[];
  readonly faults: readonly PlannedFault[];
  /** When the clients are done at the earliest and at the latest. The final reads of the healing are the last round. */
  readonly healing: { readonly notBefore: Duration; readonly after: Duration };
}

/**
 * Several clients write the same keys at once, and nobody writes them again. Then all data is read before each of some
 * handovers of the primary, or restarts of all nodes.
 *
 * @param earlier the other clients of the plan, which all have the same workload
 * @param from a time at which the other faults of the plan are over
 */
export function drawLastReads(
  random: RandomStream,
  profile: DesignProfile,
  workload: WorkloadKind,
  earlier: readonly ClientPlan[],
  from: Duration,
): LastReads {
  const pace = paceOfFailover(profile);
  const canAim = promotionOf(profile) !== undefined;
  const rounds = profile.movesPrimary ? 2 : 1;
  const after = from + (rounds + 1) * PACES_PER_ROUND * pace;
  const { change, read } = keyedOperations(workload, 0);
  const stepOf = (operation: PlannedOperation, wait = 0): ClientStep => ({
    wait,
    at: from,
    ...(canAim && { aim: { node: "primary", until: after } }),
    operation,
  });
  const lastKeys = Array.from({ length: random.between(1, 3) }, (_, place) => `last${place + 1}`);
  // A deposed primary needs a moment to notice that, and a client without an aim cannot wait for a node's restart.
  const settling = Math.floor(canAim ? pace / 5 : pace / 2);
  const writes = Array.from({ length: LAST_WRITERS }, () =>
    lastKeys.map((key, place) => stepOf(change(key), place === 0 ? settling : 0)),
  );
  const changes = earlier.flatMap(({ steps }) => steps.filter(({ operation }) => !isReadOnly(operation)));
  const keys = [...new Set(changes.flatMap(({ operation }) => keysOf(operation))), ...lastKeys];
  const reads: ClientStep[] = [];
  const faults: PlannedFault[] = [];
  let wait = 2 * settling;
  for (let round = 1; round <= rounds; round++) {
    // No other step has this key, so the fault can wait for the end of the round, however long that takes.
    const marker = `end-of-round${round}`;
    reads.push(...[...keys, marker].map((key, place) => stepOf(read(key), place === 0 ? wait : 0)));
    const isHandover = profile.movesPrimary && random.chance(5, 6);
    const lasts = isHandover ? Math.floor(1.5 * pace) : profile.storage.downtime;
    const step = { event: "client-invoked", with: { key: marker } };
    const trigger = { step, nth: 1, by: { role: "client", choice: 0, count: ALL } } as const;
    faults.push({ ...inject(from, lasts, isHandover ? PRIMARY : ALL_NODES, { kind: "kill" }), trigger });
    wait = canAim ? 0 : lasts + settling;
  }
  // The healing restarts the former primary, so it must wait until another node has taken over.
  reads.push(stepOf(read("last1"), wait));
  // Each writer has a connection of its own, so that their requests can reach a node in any order.
  const common = { workload, patience: 2 * pace, keepAlive: true, healthChecks: true };
  const clients = [
    ...writes.map((steps, place) => ({ ...common, name: `last-writer-${place + 1}`, steps })),
    { ...common, name: "final-reader", steps: reads },
  ];
  return { clients, faults, healing: { notBefore: from + 2 * settling, after } };
}
