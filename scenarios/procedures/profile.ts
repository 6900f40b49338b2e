/** Learns the procedures of a design and their steps, by beginning each in a tiny run. It knows no message by name. */

import { OPERATOR } from "../../runs/plans/machine-names.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Duration } from "../kit.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { kindOfStep } from "../profile/failover-profile.ts";
import type { Probers } from "./clients.ts";
import { OUTAGE, ProcedurePlan } from "./procedure-plan.ts";
import { listStates, nameProcedure, nameStep } from "./procedure.ts";
import type { Occasion, Party, Procedure, ProcedureStep, ProcedureProfile, Situation } from "./procedure.ts";

type Run = (
  plan: DrawnPlan,
  observers: Pick<RunPlanOptions, "onStep" | "onStepTaken" | "observe">,
) => Promise<RunReport>;

export interface Profiler {
  readonly design: Topology;
  readonly profile: DesignProfile;
  readonly run: Run;
}

interface Observed {
  readonly steps: readonly ProcedureStep[];
  readonly report: RunReport;
  /** The place of the first primary; 0 if the design has none. */
  readonly primary: number;
}

/** Of a step that recurs, such as the next part of a copy, the profile keeps the first times. */
const MAX_TIMES = 12;
/** A procedure counts as over when it has taken no new kind of step for so many failovers. */
const QUIET = 0.6;

/** Begins each procedure in a healthy cluster. */
export async function profileProcedures(profiler: Profiler): Promise<ProcedureProfile> {
  const idle = {
    occasion: { kind: "change", subject: 0, hasSmallLimits: false },
    state: "healthy",
    primary: 0,
  } as const;
  const builder = planSchedule(profiler, idle, "all");
  builder.users.changeData(builder.now);
  builder.users.probe(builder.now, (builder.now += builder.failovers(OUTAGE)));
  const { steps, primary } = await observe(profiler, builder, 0);
  const calm = { ...idle, primary, lasts: builder.now, steps };
  let healthy: Procedure[] = [];
  for (const occasion of listOccasions(profiler, planSchedule(profiler, calm, "none"))) {
    const procedure = await learn(profiler, { occasion, state: "healthy", primary }, calm);
    if (procedure === undefined || healthy.some((known) => includes(known, procedure))) continue;
    healthy = [...healthy.filter((known) => !includes(procedure, known)), procedure];
  }
  return { calm, healthy };
}

/** Begins each procedure in each further state, which takes three times as long as the first part. */
export async function profileTroubled(profiler: Profiler, begun: ProcedureProfile): Promise<ProcedureProfile> {
  const troubled: Procedure[] = [];
  for (const known of begun.healthy)
    for (const state of listStates(known.occasion, profiler.profile).filter((each) => each !== "healthy")) {
      const procedure = await learn(profiler, { ...known, state }, begun.calm);
      const steps = procedure?.steps.filter((step) => !hasStep(known, step)) ?? [];
      if (procedure !== undefined && steps.length > 0) troubled.push({ ...procedure, steps });
    }
  return { ...begun, troubled };
}

function listOccasions({ design, profile }: Profiler, builder: ProcedurePlan): Occasion[] {
  const { primary } = builder.situation;
  const [replica = primary] = builder.listOthers(primary);
  const withBothLimits = (kind: "catch-up" | "rejoin", subject: number): Occasion[] =>
    [true, false].map((hasSmallLimits) => ({ kind, subject, hasSmallLimits }));
  const act = (action: string, subjects: readonly number[]): Occasion[] =>
    [...new Set(subjects)].map((subject) => ({ kind: "action", action, subject, hasSmallLimits: true }));
  const actions = design.actions.flatMap(({ name, members, losesData }) => {
    const adds = members === "joins" || members === "replaces";
    return losesData === true ? [] : act(name, adds ? [builder.spare ?? replica] : [replica, primary]);
  });
  return [
    ...(profile.movesPrimary ? [{ kind: "failover", subject: replica, hasSmallLimits: false } as const] : []),
    ...(replica === primary ? [] : withBothLimits("catch-up", replica)),
    ...(profile.movesPrimary ? withBothLimits("rejoin", primary) : []),
    ...actions,
    ...(profile.opensEngine ? act("compact", [primary]) : []),
    { kind: "change", subject: replica, hasSmallLimits: false },
    { kind: "restart", subject: replica, hasSmallLimits: false },
  ];
}

/** Whether a procedure has all steps of another one, which had the same occasion with another subject or other limits. */
function includes(procedure: Procedure, other: Procedure): boolean {
  return nameProcedure(procedure) === nameProcedure(other) && other.steps.every((step) => hasStep(procedure, step));
}

function hasStep({ steps }: Procedure, wanted: ProcedureStep): boolean {
  return steps.some(({ step }) => nameStep(step) === nameStep(wanted.step));
}

/** Returns undefined if a healthy cluster has refused an action. In another state, it may refuse after some steps. */
async function learn(profiler: Profiler, situation: Situation, calm: Procedure): Promise<Procedure | undefined> {
  const { occasion, state, primary } = situation;
  const builder = planSchedule(profiler, { occasion, state, primary }, "none");
  const isChange = occasion.kind === "change";
  builder.now = builder.whole + (isChange ? builder.moment : builder.failovers(OUTAGE + 0.5));
  // Replication and transactions consist of the everyday messages. The answers to clients belong to no other procedure.
  const isOwn = (step: ProcedureStep): boolean =>
    isChange ? "message" in step.step : !hasStep(calm, step) && step.by !== "client" && step.to !== "client";
  const { steps, report } = await observe(profiler, builder, builder.begins, isOwn);
  const action = report.faults.find(({ planned }) => planned.fault.kind === "operator");
  if (state === "healthy" && action?.fate === "vain" && action.injection?.to !== Infinity) return undefined;
  const lasts = Math.max(0, ...steps.map(({ times }) => times[0] ?? 0)) + builder.moment;
  return { ...builder.situation, lasts, steps };
}

function planSchedule({ design, profile }: Profiler, situation: Situation, probers: Probers): ProcedurePlan {
  return new ProcedurePlan(design, profile, situation, new NamedStream("survey/procedures"), probers);
}

/** Runs a schedule without its healing, and notes the messages of all hosts and the events of the nodes from a time on. */
async function observe(
  { design, run }: Profiler,
  builder: ProcedurePlan,
  from: Duration,
  isOwn?: (step: ProcedureStep) => boolean,
): Promise<Observed> {
  const { healing: _, ...plan } = builder.finish(0, false);
  const nodes = design.place(plan.cluster).nodes.map(({ name }) => name);
  const partyOf = (host: string): Party => {
    if (nodes.includes(host)) return nodes.indexOf(host);
    if (plan.clients.some(({ name, machine = name }) => machine === host)) return "client";
    if (host === OPERATOR) return "on-call";
    return host.startsWith(OPERATOR) ? "operator" : "service";
  };
  const steps = new Map<string, ProcedureStep & { readonly times: Duration[] }>();
  let primaries: readonly string[] | undefined;
  let [now, endsAt] = [-1, Infinity];
  const report = await run(plan, {
    onStep(inspect) {
      if (now >= 0) primaries ??= design.roles.find(({ role }) => role === "primary")?.holders(inspect()) ?? [];
    },
    onStepTaken(taken, host, at, peer) {
      now = at;
      if (at < from || !("message" in taken ? taken.edge === "sent" : "event" in taken && nodes.includes(host))) return;
      const known = steps.get(nameStep(taken));
      if (known !== undefined) return void (known.times.length < MAX_TIMES && known.times.push(at - from));
      const to = peer !== undefined && { to: partyOf(peer) };
      const step = { step: kindOfStep(taken), by: partyOf(host), ...to, times: [at - from] };
      if (isOwn?.(step) === false) return;
      steps.set(nameStep(taken), step);
      if (isOwn !== undefined) endsAt = Math.max(at, builder.whole) + builder.failovers(QUIET);
    },
    observe: () => () => now > endsAt,
  });
  return { steps: [...steps.values()], report, primary: Math.max(0, nodes.indexOf(primaries?.[0] ?? "")) };
}
