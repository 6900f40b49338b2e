/** Adapts the columns of the table to real programs. The plans were written for models, whose limits they can shrink. */
import { sparingOwnSettings } from "../../runs/fit-to-design.ts";
import { chooseSmallestSettings } from "../../runs/plans/drawn-settings.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { Placement } from "../../topologies/definition/placement.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { withSyncedFirstStart } from "../definition/synced-first-start.ts";
import { MILLISECOND, reader, SECOND, writer } from "../kit.ts";
import type { ClientStep, DrawnPlan, Duration, PlannedFault, Scenario } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import type { Hazard } from "./all.ts";
import { KEYS, type Streams } from "./busy-cluster.ts";
import { hasDefaultSchedule } from "./timed-loss.ts";

/** Servers go on setting themselves up after their first answer. The files that they then replace are no compaction. */
const SETTLING: Duration = SECOND;
/** A real compaction often waits for a timer and works in the background, so clients go on for at least this long. */
const MIN_SPAN: Duration = 2 * SECOND;
/** The first action comes when there is something to compact, and while the replica of "manifest" is away. */
const FIRST_ACTION: Duration = 100 * MILLISECOND;
const ACTION_INTERVAL: Duration = 300 * MILLISECOND;

export function fitToProgram(scenario: Scenario, hazard: Hazard, design: Topology): Scenario {
  const plan: Scenario["plan"] = (random, seed = 1) => {
    const drawn = scenario.plan(random, seed);
    const { faults = [] } = drawn;
    const cluster = sparingOwnSettings(drawn.cluster, design);
    const placement = design.place(cluster);
    if (hazard.reads === "primary") {
      const losing = { ...drawn, cluster };
      // A fixed primary has no failover to wait for. A longer loss of its shared disk would only delay its recovery.
      const hasFixedPrimary = design.failover === false && design.leaderless !== true;
      return hasFixedPrimary || !hasDefaultSchedule(seed) ? postpone(losing) : postpone(losing, prolongLoss);
    }
    const lagging = { ...drawn, cluster, faults: faults.map((fault) => fitReplicaFault(fault, design, placement)) };
    return postpone(hazard.fileChange !== undefined ? provokeCompactions(lagging, design, random) : lagging);
  };
  // The plan has already spared the design's settings. Sparing them again would undo the small limits.
  return withSyncedFirstStart({ ...scenario, tunesBuiltInDesigns: false, plan }, design);
}

/**
 * The plans shorten the timeouts of models, but a real cluster keeps its own, and may need ten seconds to fail over. So in
 * the default schedule, the time counts double after the first second, in which the primary is lost.
 */
function prolongLoss(time: Duration): Duration {
  return time + Math.max(0, time - SECOND);
}

/**
 * Lets the clients and the faults begin when the servers have settled.
 *
 * @param stretch changes each time before it is postponed
 */
function postpone(plan: DrawnPlan, stretch = (time: Duration): Duration => time): DrawnPlan {
  const { clients, faults = [], healing } = plan;
  const move = (time: Duration): Duration => SETTLING + stretch(time);
  const moveStep = (step: ClientStep, place: number): ClientStep => {
    const { at = 0, aim } = step;
    if (step.at === undefined && place > 0) return step;
    return { ...step, at: move(at), ...(aim && { aim: { ...aim, until: move(aim.until) } }) };
  };
  return {
    ...plan,
    clients: clients.map((client) => ({ ...client, steps: client.steps.map(moveStep) })),
    faults: faults.map(({ at, lasts, ...rest }) => ({ ...rest, at: move(at), lasts: move(at + lasts) - move(at) })),
    ...(healing && {
      healing: {
        ...healing,
        after: move(healing.after),
        ...(healing.notBefore && { notBefore: move(healing.notBefore) }),
      },
    }),
  };
}

function fitReplicaFault(planned: PlannedFault, { faultModel }: Topology, placement: Placement): PlannedFault {
  const { fault, on } = planned;
  // A program applies a change in no simulated time, so a read over the same slow link would never overtake the change.
  if (fault.kind === "slow-link") {
    // "servers" delays only what a host sends. A replica gets its changes from any node, unless it reads a shared disk.
    const isSentTo = on.role === "replica" && placement.sharedDisk === undefined;
    const senders = isSentTo ? ({ role: "node", choice: 0, count: placement.nodes.length } as const) : on;
    return { ...planned, on: senders, fault: { ...fault, to: "servers" } };
  }
  // A crash beyond the fault model would be withheld, and no replica would have to catch up.
  const isWithheld = (fault.kind === "wipe" || fault.kind === "power-loss") && !toleratesKind(faultModel, fault.kind);
  return isWithheld ? { ...planned, fault: { kind: "kill" } } : planned;
}

/** Chooses the adapter's smallest limits, writes more data, and performs each action on the primary and on a replica. */
function provokeCompactions(plan: DrawnPlan, design: Topology, random: Streams): DrawnPlan {
  const { values, drawn } = chooseSmallestSettings(design);
  const actions = listSafeActions(design)
    .flatMap((action) => (["primary", "replica"] as const).map((role) => ({ action, role })))
    .map(({ action, role }, place): PlannedFault => {
      const at = FIRST_ACTION + place * ACTION_INTERVAL;
      return { at, lasts: 0, duringWrite: false, on: { role, choice: 0 }, fault: { kind: "operator", action } };
    });
  const span = MIN_SPAN + actions.length * ACTION_INTERVAL;
  const paced = (steps: number) => ({ keys: KEYS, steps, pause: [0, Math.floor((2 * span) / steps)] }) as const;
  return {
    ...plan,
    cluster: { ...plan.cluster, settings: { ...plan.cluster.settings, ...values } },
    ...(drawn.length > 0 && { drawnSettings: drawn }),
    clients: [
      ...plan.clients,
      writer("filler", random("filler"), { ...paced(40), bytes: [1000, 2000], deleteOneIn: 0 }),
      reader("late-reader", random("late-reader"), paced(40)),
    ],
    faults: [...(plan.faults ?? []), ...actions].sort((a, b) => a.at - b.at),
  };
}
