/** Learns the procedures of a design and their steps, by beginning each in a tiny run. It knows no message by name. */

import { OPERATOR } from "../../runs/plans/machine-names.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Duration } from "../kit.ts";
import type { DesignSurvey } from "../survey/design-survey.ts";
import { kindOfStep } from "../survey/failover-survey.ts";
import type { Probers } from "./clients.ts";
import { OUTAGE, ProcedureCourse } from "./course.ts";
import { listStates, nameProcedure, nameStep } from "./procedure.ts";
import type { Occasion, Party, Procedure, ProcedureStep, ProcedureSurvey, Situation } from "./procedure.ts";

type Run = (
  plan: DrawnPlan,
  observers: Pick<RunPlanOptions, "onStep" | "onStepTaken" | "observe">,
) => Promise<RunReport>;

export interface Surveyor {
  readonly design: Topology;
  readonly survey: DesignSurvey;
  readonly run: Run;
}

interface Observed {
  readonly steps: readonly ProcedureStep[];
  readonly report: RunReport;
  /** The place of the first primary; 0 if the design has none. */
  readonly primary: number;
}

/** Of a step that recurs, such as the next part of a copy, the survey keeps the first times. */
const MAX_TIMES = 12;
/** A procedure counts as over when it has taken no new kind of step for so many failovers. */
const QUIET = 0.6;

/** Begins each procedure in a healthy cluster. */
export async function surveyProcedures(surveyor: Surveyor): Promise<ProcedureSurvey> {
  const idle = {
    occasion: { kind: "change", subject: 0, hasSmallLimits: false },
    state: "healthy",
    primary: 0,
  } as const;
  const course = planCourse(surveyor, idle, "all");
  course.users.changeData(course.now);
  course.users.probe(course.now, (course.now += course.failovers(OUTAGE)));
  const { steps, primary } = await observe(surveyor, course, 0);
  const calm = { ...idle, primary, lasts: course.now, steps };
  let healthy: Procedure[] = [];
  for (const occasion of listOccasions(surveyor, planCourse(surveyor, calm, "none"))) {
    const procedure = await learn(surveyor, { occasion, state: "healthy", primary }, calm);
    if (procedure === undefined || healthy.some((known) => includes(known, procedure))) continue;
    healthy = [...healthy.filter((known) => !includes(procedure, known)), procedure];
  }
  return { calm, healthy };
}

/** Begins each procedure in each further state, which takes three times as long as the first part. */
export async function surveyTroubled(surveyor: Surveyor, begun: ProcedureSurvey): Promise<ProcedureSurvey> {
  const troubled: Procedure[] = [];
  for (const known of begun.healthy)
    for (const state of listStates(known.occasion, surveyor.survey).filter((each) => each !== "healthy")) {
      const procedure = await learn(surveyor, { ...known, state }, begun.calm);
      const steps = procedure?.steps.filter((step) => !hasStep(known, step)) ?? [];
      if (procedure !== undefined && steps.length > 0) troubled.push({ ...procedure, steps });
    }
  return { ...begun, troubled };
}

function listOccasions({ design, survey }: Surveyor, course: ProcedureCourse): Occasion[] {
  const { primary } = course.situation;
  const [replica = primary] = course.listOthers(primary);
  const withBothLimits = (kind: "catch-up" | "rejoin", subject: number): Occasion[] =>
    [true, false].map((hasSmallLimits) => ({ kind, subject, hasSmallLimits }));
  const act = (action: string, subjects: readonly number[]): Occasion[] =>
    [...new Set(subjects)].map((subject) => ({ kind: "action", action, subject, hasSmallLimits: true }));
  const actions = design.actions.flatMap(({ name, members, losesData }) => {
    const adds = members === "joins" || members === "replaces";
    return losesData === true ? [] : act(name, adds ? [course.spare ?? replica] : [replica, primary]);
  });
  return [
    ...(survey.movesPrimary ? [{ kind: "failover", subject: replica, hasSmallLimits: false } as const] : []),
    ...(replica === primary ? [] : withBothLimits("catch-up", replica)),
    ...(survey.movesPrimary ? withBothLimits("rejoin", primary) : []),
    ...actions,
    ...(survey.opensEngine ? act("compact", [primary]) : []),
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
async function learn(surveyor: Surveyor, situation: Situation, calm: Procedure): Promise<Procedure | undefined> {
  const { occasion, state, primary } = situation;
  const course = planCourse(surveyor, { occasion, state, primary }, "none");
  const isChange = occasion.kind === "change";
  course.now = course.whole + (isChange ? course.moment : course.failovers(OUTAGE + 0.5));
  // Replication and transactions consist of the everyday messages. The answers to clients belong to no other procedure.
  const isOwn = (step: ProcedureStep): boolean =>
    isChange ? "message" in step.step : !hasStep(calm, step) && step.by !== "client" && step.to !== "client";
  const { steps, report } = await observe(surveyor, course, course.begins, isOwn);
  const action = report.faults.find(({ planned }) => planned.fault.kind === "operator");
  if (state === "healthy" && action?.fate === "vain" && action.strike?.to !== Infinity) return undefined;
  const lasts = Math.max(0, ...steps.map(({ times }) => times[0] ?? 0)) + course.moment;
  return { ...course.situation, lasts, steps };
}

function planCourse({ design, survey }: Surveyor, situation: Situation, probers: Probers): ProcedureCourse {
  return new ProcedureCourse(design, survey, situation, new NamedStream("survey/procedures"), probers);
}

/** Runs a course without its healing, and notes the messages of all hosts and the events of the nodes from a time on. */
async function observe(
  { design, run }: Surveyor,
  course: ProcedureCourse,
  from: Duration,
  isOwn?: (step: ProcedureStep) => boolean,
): Promise<Observed> {
  const { healing: _, ...plan } = course.finish(0, false);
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
      if (isOwn !== undefined) endsAt = Math.max(at, course.whole) + course.failovers(QUIET);
    },
    observe: () => () => now > endsAt,
  });
  return { steps: [...steps.values()], report, primary: Math.max(0, nodes.indexOf(primaries?.[0] ?? "")) };
}
