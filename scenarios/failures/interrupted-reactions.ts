/**
 * One node fails and returns. A node that reacts to either event is stopped in the middle of its reaction, and clients
 * use what it left half done before the cluster can repair it.
 */

import type { MessageStep, Step } from "../../runs/faults/trigger.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { ALL_NODES, defineScenario, drawCluster, hold, MILLISECOND, holdEverywhere } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, Fault, FaultSubject } from "../kit.ts";
import type { PlannedFault, RandomStream, Scenario, WorkloadKind } from "../kit.ts";
import { drawPercent } from "../definition/plan-builder.ts";
import { anyOf, FROM_NODES, PRIMARY, inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

const CRASHES: readonly Fault[] = [{ kind: "kill" }, { kind: "power-loss" }];
/** Crashes count twice: after a pause or a short partition, TCP delivers what a node has missed without any catch-up. */
const OUTAGES: readonly Fault[] = [
  ...CRASHES,
  ...CRASHES,
  { kind: "pause" },
  FROM_NODES,
  { kind: "partition", shape: "isolate" },
];
/** Steps between two durable changes, and about how many of them a restart and a catch-up take. */
const DISK_STEPS: readonly { readonly step: Step; readonly count: number }[] = [
  { step: { call: "pwrite", edge: "begins" }, count: 5 },
  { step: { call: "fsync", edge: "ends" }, count: 8 },
  { step: { call: "rename", edge: "begins" }, count: 2 },
];
const IDLE_CLIENTS = 4;
const HOT_KEY = "k0";

/** The event to which nodes react. */
interface ReactionCause {
  readonly outage: PlannedFault;
  /** The start or the end of the outage. */
  readonly at: Duration;
  /** The time that the design needs for a failover. */
  readonly pace: Duration;
}

interface ReactionInterruption {
  readonly faults: readonly PlannedFault[];
  /** The time from which clients can see what was left half done. */
  readonly showsFrom: Duration;
  /** Whether nobody writes during the reaction, so that a trigger counts only the reaction's disk calls. */
  readonly isQuiet: boolean;
}

export function interruptedReactionsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const pace = paceOfFailover(profile);
  const [workload = "register"] = supportedWorkloads(design);
  const sent = profile.rare.filter((step): step is MessageStep => "message" in step && step.edge === "sent");
  return defineScenario({
    name: "interrupted-reactions",
    summary: "a node is stopped while it reacts to the failure or return of a node",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      const draws = random("course");
      const cause = drawCause(draws, pace);
      const interruption =
        sent.length > 0 && draws.chance(1, 2) ? delayRequest(draws, cause, sent) : restartCutOff(draws, cause, profile);
      const after = interruption.showsFrom + 3 * pace;
      return {
        ...drawCluster(limits),
        cluster: { replicas: limits.chance(1, 5) ? 4 : 2, engine: {}, settings: PROFILED.settings },
        clients: drawClients(random("clients"), workload, cause, interruption),
        faults: [cause.outage, ...interruption.faults],
        onCall: PROFILED.onCall,
        healing: { after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

function drawNode(random: RandomStream): FaultSubject {
  return random.chance(1, 2) ? PRIMARY : anyOf(random, "replica");
}

function drawCause(random: RandomStream, pace: Duration): ReactionCause {
  const at = random.between(300, 500) * MILLISECOND;
  const outage = inject(at, drawPercent(random, pace, 150, 300), drawNode(random), random.pick(OUTAGES));
  return { outage, at: at + random.pick([MILLISECOND, outage.lasts]), pace };
}

/** A node sends a message and fails. The message arrives after the others have replaced the node. */
function delayRequest(random: RandomStream, cause: ReactionCause, sent: readonly MessageStep[]): ReactionInterruption {
  const { outage, at, pace } = cause;
  // A late reply mostly finds that nobody waits for it, whereas a late request is still carried out.
  const requests = sent.filter(({ message }) => !message.includes(": "));
  const step = random.pick(requests.length > 0 && random.chance(3, 4) ? requests : sent);
  // If a replica has failed, it is usually the primary that reacts.
  const on = outage.on.role === "primary" ? drawNode(random) : PRIMARY;
  const delay = drawPercent(random, pace, 300, 500);
  const trigger = { step, nth: 1, there: true };
  const faults = [
    inject(at, delay, on, { kind: "held-messages", message: step.message, only: "sent" }),
    { ...inject(at, drawPercent(random, pace, 200, 500), on, random.pick(OUTAGES)), trigger },
  ];
  return { faults, showsFrom: at + delay, isQuiet: false };
}

/** A node crashes at a step and restarts at once. For a while, it hears from clients but not from other nodes. */
function restartCutOff(
  random: RandomStream,
  cause: ReactionCause,
  { rare, storage }: DesignProfile,
): ReactionInterruption {
  const { outage, at, pace } = cause;
  const { step, count } =
    rare.length > 0 && random.chance(1, 4) ? { step: random.pick(rare), count: 1 } : random.pick(DISK_STEPS);
  const trigger = { step, nth: random.between(1, count), there: true };
  const faults = [
    { ...inject(at, drawPercent(random, pace, 150, 300), ALL_NODES, FROM_NODES), trigger },
    { ...inject(at, storage.downtime + random.between(0, 19) * MILLISECOND, ALL_NODES, random.pick(CRASHES)), trigger },
  ];
  // Nodes notice a return at once, but a failure only after a timeout.
  return { faults, showsFrom: Math.max(at, outage.at + pace), isQuiet: random.chance(3, 4) };
}

function drawClients(
  random: RandomStream,
  workload: WorkloadKind,
  { outage, at: causedAt, pace }: ReactionCause,
  { showsFrom, isQuiet }: ReactionInterruption,
): ClientPlan[] {
  const operations = keyedOperations(workload);
  let serial = 0;
  const read = (at: Duration): ClientStep => ({ wait: 0, at, operation: operations.read(HOT_KEY) });
  const write = (at: Duration): ClientStep => {
    const key = random.chance(1, 2) ? HOT_KEY : `f${++serial}`;
    return { wait: 0, at, operation: operations.change(key) };
  };
  const end = showsFrom + 2 * pace;
  const writes = [write(0)];
  for (let at = drawPercent(random, pace, 15, 45); at < end; at += drawPercent(random, pace, 15, 45)) {
    if (!isQuiet || at < causedAt - pace / 4 || at > showsFrom + pace) writes.push(write(at));
  }
  const informed = { workload, keepAlive: true, healthChecks: true };
  // Each of these clients finds the first primary and then stays idle, so that its next request still goes there.
  const idle = Array.from({ length: IDLE_CLIENTS }, (_, place) => {
    const asksAt = showsFrom + drawPercent(random, pace, 40 * (place + 1), 40 * (place + 2));
    const steps = [read(outage.at - 90 * MILLISECOND), random.pick([read, write])(asksAt)];
    return { ...informed, name: `idle-${place + 1}`, patience: pace, steps };
  });
  return [{ ...informed, name: "writer", patience: Math.floor(pace / 4), steps: [...writes, read(end)] }, ...idle];
}
