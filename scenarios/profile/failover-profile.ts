/** Observes whether and how soon another node takes over from a failed one, and which steps and messages that takes. */

import { messageKind } from "../../host/message-name.ts";
import { stepsOfMoment } from "../../runs/faults/moment.ts";
import { isAwaited, type Step } from "../../runs/faults/trigger.ts";
import { DEFAULT_PROGRESS, progressBound } from "../../runs/recovery-time.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { NetworkTraceEvent } from "../../sim/network/network-events.ts";
import { UNNAMED } from "../../sim/network/packet.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { listMessagePoints, type MessagePoint } from "../checklist/replication/message-points.ts";
import type { Duration, FaultSubject, Plan } from "../kit.ts";
import { isApplication, selectStores, type NodeRoles } from "./node-roles.ts";
import { PRIMARY } from "../schedules/schedule.ts";
import { FAULT_FREE, OUTAGE, profilePlan, WRITES_PER_OUTAGE } from "./profile-plan.ts";

export interface FailoverProfile {
  /** The time from the failure of a node until another has taken over its work; undefined if none ever did. */
  readonly takeover: Duration | undefined;
  /** The shortest time from the failure of a leader until another node had its role. Default: as for `takeover`. */
  readonly quickestTakeover?: Duration;
  /** Whether the role of the primary moved to another node. If not, that role says little about a node's work. */
  readonly movesPrimary: boolean;
  /** Whether a program has named its leader, and no other node took over when that one failed. Default false. */
  readonly keepsLeader?: boolean;
  readonly opensEngine: boolean;
  /** The steps that nodes take while nothing fails. */
  readonly usual: readonly Step[];
  /** The steps that nodes took only after a failure. */
  readonly rare: readonly Step[];
  /** The kinds of messages that nodes and services sent each other. */
  readonly messages: readonly string[];
  /** Those of the kinds that one server sent to several others in a row, as a request to a quorum is. Default none. */
  readonly broadcasts?: readonly string[];
  /** The steps at which the checklist aims. Only a real program with several nodes has them. */
  readonly messagePoints?: readonly MessagePoint[];
}

interface FailoverProfileOptions {
  readonly application: NodeRoles | undefined;
  readonly run: (plan: Plan, observers: Pick<RunPlanOptions, "trace" | "onStep" | "onStepTaken">) => Promise<RunReport>;
}

/** Returns the step with which a node of the design takes over; undefined if no node has traced one. */
export function promotionOf({ movesPrimary, usual, rare }: FailoverProfile): Step | undefined {
  const isPromotion = (step: Step): boolean => stepsOfMoment("election").some((each) => isAwaited(step, each));
  return movesPrimary ? [...rare, ...usual].find(isPromotion) : undefined;
}

/**
 * Observes a design while its primary fails. If no other node becomes primary, it tries a longer outage, or fails each
 * node in turn.
 */
export async function profileFailover(design: Topology, options: FailoverProfileOptions): Promise<FailoverProfile> {
  const failsOver = design.failover === true || design.onCall !== undefined || design.takeover !== undefined;
  const everyNode = [0, 1, 2].map((choice): FaultSubject => ({ role: selectStores(options).role, choice }));
  if (realProgramOf(design) !== undefined && design.leaderless === true)
    return profileProgram(design, everyNode, options);
  if (!failsOver) return observe(design, everyNode, OUTAGE, options);
  const brief = await observe(design, [PRIMARY, PRIMARY], OUTAGE, options);
  return brief.movesPrimary ? brief : observe(design, [PRIMARY, PRIMARY], progressBound(design), options);
}

/**
 * Profiles a WASI program, which need not report its leader. If the program seems to hold elections, faults target the
 * node that the run guesses to be the leader.
 */
async function profileProgram(
  design: Topology,
  victims: readonly FaultSubject[],
  options: FailoverProfileOptions,
): Promise<FailoverProfile> {
  const brief = await observe(design, victims, OUTAGE, options);
  if (brief.movesPrimary) {
    if ((brief.takeover ?? 0) < OUTAGE / 2) return brief;
    // An outage hides every takeover that is longer than itself, so this one may have been the quickest of many.
    const patient = await observe(design, [PRIMARY, PRIMARY], 3 * OUTAGE, options);
    return patient.movesPrimary ? patient : brief;
  }
  // Many programs take up to four seconds to notice the loss of their leader.
  const outage = brief.hasStalled ? 3 * OUTAGE : OUTAGE;
  const again = brief.hasSparedLeader ? [PRIMARY, PRIMARY] : victims;
  const seen = brief.hasStalled || brief.hasSparedLeader ? await observe(design, again, outage, options) : brief;
  // An adapter that allows more time for progress than usual may do so because of a long lease.
  if (seen.keepsLeader === true && progressBound(design) > DEFAULT_PROGRESS) {
    const patient = await observe(design, [PRIMARY], progressBound(design), options);
    if (patient.movesPrimary) return patient;
  }
  if (seen.movesPrimary || seen.takeover === undefined) return seen;
  // Without an election, a failure costs the client one write at most, and causes no new kind of message.
  const hasPaused = seen.takeover > (2.5 * outage) / WRITES_PER_OUTAGE;
  return { ...seen, movesPrimary: hasPaused || seen.rare.some((step) => "message" in step) };
}

async function observe(
  design: Topology,
  victims: readonly FaultSubject[],
  outage: Duration,
  options: FailoverProfileOptions,
): Promise<FailoverProfile & Readonly<Record<"hasStalled" | "hasSparedLeader", boolean>>> {
  const plan = profilePlan(design, victims, outage);
  const nodes = design.place(plan.cluster).nodes.map(({ name }) => name);
  const [usual, all] = [new Map<string, Step>(), new Map<string, Step>()];
  const primaries = new Set<string>();
  const promotions: { readonly node: string; readonly time: number }[] = [];
  const trace = new RetainedTrace();
  const report = await options.run(plan, {
    trace,
    onStep(inspect, now, ran) {
      if (ran === undefined || !nodes.includes(ran)) return;
      const role = inspect().get(ran)?.role;
      if (role !== "primary" && role !== "leader") primaries.delete(ran);
      else if (!primaries.has(ran)) {
        primaries.add(ran);
        promotions.push({ node: ran, time: now });
      }
    },
    onStepTaken(taken, host, at) {
      if (!nodes.includes(host)) return;
      const step = kindOfStep(taken);
      const key = JSON.stringify(step);
      all.set(key, step);
      // Earlier steps may still belong to the first election.
      if (at > FAULT_FREE / 3 && at < FAULT_FREE) usual.set(key, step);
    },
  });
  const { faults, operations } = report;
  const listWaitsFor = (times: readonly number[], during = faults): Duration[] =>
    during
      .flatMap(({ injection: injected }) => {
        if (injected === undefined) return [];
        const first = times.find((time) => time > injected.from && time < injected.to);
        return first === undefined ? [] : [first - injected.from];
      })
      .sort((a, b) => a - b);
  const written = operations.filter(({ readOnly, outcome }) => !readOnly && outcome === "ok");
  const isLeaderNamed = realProgramOf(design) !== undefined && promotions.length > 0;
  const hasLeaderFailed = faults.some(({ injection: injected }) => injected?.primary === true);
  const promoted = promotions.map(({ time }) => time);
  const ofLeader = faults.filter(({ injection: injected }) =>
    injected?.hosts.includes(promotions.findLast(({ time }) => time <= injected.from)?.node ?? ""),
  );
  // A lease that outlasts the leader's outage may end during the next one, and would then seem much shorter than it is.
  const waits = listWaitsFor(promoted);
  const isLate =
    isLeaderNamed && waits.length > 0 && ofLeader.length > 0 && listWaitsFor(promoted, ofLeader).length === 0;
  const [quickestTakeover, promotion] = isLate ? [] : [waits[0], waits.at(-1)];
  const takeover = promotion ?? listWaitsFor(written.map(({ completed }) => completed)).at(-1);
  const stores = nodes.filter((node) => !isApplication(options, node));
  const run = {
    records: trace.records,
    faults,
    readyAt: report.faultsFrom ?? 0,
    nodes: stores,
    takeover,
  };
  return {
    takeover,
    ...(quickestTakeover !== undefined && { quickestTakeover }),
    ...(realProgramOf(design) && { messagePoints: listMessagePoints(run) }),
    hasStalled:
      isLate ||
      faults.some(
        ({ injection: injected }) =>
          injected && !written.some(({ completed }) => completed > injected.from && completed < injected.to),
      ),
    // The leader of a large cluster may be none of the victims.
    hasSparedLeader: isLeaderNamed && !hasLeaderFailed,
    ...(isLeaderNamed && hasLeaderFailed && promotion === undefined && { keepsLeader: true }),
    movesPrimary: promotion !== undefined,
    opensEngine: trace.records.some(({ data }) => data.kind === "recovery-finished"),
    usual: [...usual.values()],
    rare: [...all].flatMap(([key, step]) => (usual.has(key) ? [] : [step])),
    ...listMessages(trace, [...nodes, ...(design.services ?? [])]),
  };
}

function listMessages(
  { records }: RetainedTrace,
  servers: readonly string[],
): Pick<FailoverProfile, "messages" | "broadcasts"> {
  const [kinds, broadcasts] = [new Set<string>(), new Set<string>()];
  let last: Readonly<Record<"kind" | "from" | "to", string>> | undefined;
  for (const { data } of records) {
    if (data.kind !== "message-sent") continue;
    const { from, to, packet, name = UNNAMED.name, outcome } = data as NetworkTraceEvent & { kind: "message-sent" };
    const isBetweenServers = from !== to && servers.includes(from) && servers.includes(to);
    if (!isBetweenServers || (packet !== "data" && packet !== "datagram")) continue;
    const kind = messageKind({ name, ...(outcome && { outcome }) });
    kinds.add(kind);
    if (outcome === undefined && last?.kind === kind && last.from === from && last.to !== to) broadcasts.add(kind);
    last = { kind, from, to };
  }
  return { messages: [...kinds], broadcasts: [...broadcasts] };
}

/** Leaves out the file and the fields of a step, which differ from run to run. */
export function kindOfStep(step: Step): Step {
  if ("event" in step) return { event: step.event };
  return "call" in step ? { call: step.call, edge: step.edge } : step;
}
