import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { ALL_NODES, type PlannedFault } from "../../runs/faults/fault.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { progressBound } from "../../runs/recovery-time.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { drawCluster } from "../definition/drawn-cluster.ts";
import { BOUNDARIES, drawProbes, WARM_UP } from "./probes.ts";
import { sparingOwnSettings } from "../../runs/fit-to-design.ts";
import { fitClients } from "../../runs/workloads/fit-plan.ts";

/** What happens to a cluster after the warm-up: an operator's action, or a failure. Undefined stands for nothing. */
export type Occasion = Pick<PlannedFault, "on" | "fault" | "lasts"> | undefined;

/** A kind of message that the survey saw in a run without delayed messages. */
export interface SeenKind {
  readonly kind: string;
  /** When such messages were sent, counted like the times of faults. */
  readonly times: readonly Duration[];
  /** The place of the first node that sent or received one. */
  readonly node: number;
}

/** The delay of all messages of one kind in a run. */
export interface Hold extends Omit<SeenKind, "times"> {
  /** The time of the first message that it holds. */
  readonly from: Duration;
  /** Draws what happens from then on. */
  readonly random: RandomStream;
}

/** For how long a run without a hold goes on after its occasion: long enough for an action, and for a slow poll. */
const CALM: Duration = 2500 * MILLISECOND;
/** For how long clients go on after a hold. */
const AFTER_HOLD: Duration = 700 * MILLISECOND;

/** Returns the time of the clients' last steps in a run without a hold. */
export function calmEnd(occasion: Occasion): Duration {
  return WARM_UP + (occasion?.lasts ?? 0) + CALM;
}

/**
 * Returns a delay that outlasts every relevant timeout. A design that recovers within its promised time cannot depend
 * on a longer timeout.
 */
function holdLength(topology: Topology): Duration {
  return progressBound(topology) + 5 * SECOND;
}

/**
 * Builds a run of a sweep.
 *
 * @param base decides the cluster, and everything before the hold
 */
export function sweepPlan(topology: Topology, base: number, occasion: Occasion, hold?: Hold): DrawnPlan {
  const limits = new NamedStream(`${base}/sweep/limits`);
  const drawn = drawCluster(limits);
  const time = hold && { from: hold.from, until: hold.from + holdLength(topology), random: hold.random };
  const end = Math.max(calmEnd(occasion), time === undefined ? 0 : time.until + AFTER_HOLD);
  const faults: PlannedFault[] = occasion === undefined ? [] : [{ at: WARM_UP, duringWrite: false, ...occasion }];
  if (hold !== undefined) {
    const lasts = holdLength(topology);
    // An operator who gets no answer may well try again, and the first request then arrives after the second.
    if (occasion?.fault.kind === "operator" && hold.random.chance(1, 2)) {
      faults.push({ at: hold.from + Math.floor(lasts / 2), duringWrite: false, ...occasion });
    }
    const on =
      topology.faultModel.within.get("clog") === "any" ? ALL_NODES : ({ role: "node", choice: hold.node } as const);
    faults.push({
      at: Math.max(0, hold.from - 1),
      lasts,
      duringWrite: false,
      on,
      fault: { kind: "held-messages", message: hold.kind },
    });
  }
  // Logs are so short that a node that falls behind needs a copy, and copies have several parts. Each design ignores
  // the settings of other designs.
  const copies = { keptBytes: 512, mostKeptBytes: 2048, segmentBytes: 256, chunkBytes: 256, partBytes: 1 };
  const settings = { ...copies, founders: 3, placement: "ranges", shards: 3, boundaries: BOUNDARIES };
  const workloads = topology.workload === undefined ? supportedWorkloads(topology) : (["register"] as const);
  const probes = drawProbes(new NamedStream(`${base}/sweep/probes`), workloads, end, time);
  const needsSpare = topology.actions.some(({ name, members }) => members !== undefined || name === "add-node");
  return {
    ...drawn,
    cluster: sparingOwnSettings({ ...drawn.cluster, replicas: needsSpare ? 3 : 2, settings }, topology),
    clients: fitClients(probes, topology, new NamedStream(`${base}/sweep/workload`)),
    faults,
    ...(topology.onCall === undefined ? {} : { onCall: { reaction: 200 * MILLISECOND } }),
    healing: { after: end + 30 * SECOND, core: 0, rest: hold !== undefined },
    chanceSeed: base,
    limit: end + 300 * SECOND,
  };
}
