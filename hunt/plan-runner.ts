/** How searches run plans: the command line on watched threads, and "faultline/test" on the test's own thread. */
import { NodeDrain } from "../host/nodejs/drain.ts";
import { thrownAtWithCaller } from "../loading/thrown-at.ts";
import type { EntryRun } from "../report/entry-record.ts";
import { countedData } from "../runs/results/data-tally.ts";
import { collectBlamed } from "../runs/results/blamed-promises.ts";
import { activationsOf, listPerformedActions } from "../runs/faults/fault-report.ts";
import type { Need } from "../runs/faults/needs.ts";
import { identityOf, keyOfIdentity, type FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { PreparedDatabases } from "../runs/load/prepared-database.ts";
import { listNeeds } from "../runs/plans/plan-needs.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../runs/run.ts";
import { itemizeFaults } from "../runs/shrink/single-messages.ts";
import { beginProfile, continueProfile, profileDesign } from "../scenarios/profile/design-profile.ts";
import type {
  DesignProfile,
  DesignProfileOptions,
  ProfileDepth,
  ProfileOptions,
} from "../scenarios/profile/design-profile.ts";
import type { NodeCrash } from "../sim/machine.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { Finding } from "../runs/scenario.ts";

/** The part of a run's report that searches need. It can be sent between threads. */
export interface SearchedRun extends EntryRun {
  readonly nodeDigest: string;
  /** The first finding of each kind and of each rule, which is the one that a replay explains. */
  readonly findings: readonly Pick<Finding, "kind" | "name" | "rule" | "claim">[];
  /** The distinct findings, in order of time. */
  readonly identities?: readonly FindingIdentity[];
  /** The places in the plan of the faults that made no difference. */
  readonly idleFaults?: readonly number[];
  /** The needs that the other faults have met; see {@link addNeeds}. */
  readonly needs?: readonly Need[];
  /** The names of the actions that an operator of the plan carried out to their end. */
  readonly actions?: readonly string[];
  /** For a run that broke a promise, see `itemizeFaults`. */
  readonly itemizedFaults?: Plan["faults"] | undefined;
  /** See `RunReport`. */
  readonly beganPrepared?: boolean;
  /** See `RunReport`. */
  readonly followUps?: RunReport["followUps"];
  readonly events?: number;
  /** Whether a watchdog has found that the run never ends. */
  readonly repeated?: boolean;
  /** For a slow program that has run on another thread: the whole report, and that thread's copy of the plan. */
  readonly whole?: { readonly plan: Plan; readonly report: RunReport };
  /** The profile of the design, if the caller asked for it. */
  readonly profile?: DesignProfile;
  /** Whether any run of that profile could not be judged. */
  readonly hasFailedRun?: boolean;
}

/** A depth asks for a whole profile. `begin` asks for its first part, and a begun profile for its next one. */
export type SurveyRequest = ProfileDepth | "begin" | DesignProfile;

/**
 * Runs a plan for at most `maxEvents`. Resolves with undefined if the user has interrupted the run. With `surveys`, it
 * profiles the design, and the profile's first run takes the place of the plan's, unless it could not be judged. With
 * `triesOnce`, a run that hangs is not repeated to find out where. For the others, see `RunPlanOptions`.
 */
export type PlanRunner = (
  plan: Plan,
  maxEvents?: number,
  more?: { readonly profiles?: SurveyRequest; readonly triesOnce?: boolean } & Pick<
    RunPlanOptions,
    "isRepetition" | "followUps" | "ledger"
  >,
) => Promise<SearchedRun | undefined>;

export const thisThread = { drain: new NodeDrain(), databases: new PreparedDatabases() };

/** Runs and judges a plan without computing its metrics. */
export function runQuickly(design: Topology, plan: Plan, options: Partial<RunPlanOptions> = {}): Promise<RunReport> {
  return runPlanOn(design, plan, { ...thisThread, unmeasured: true, ...options });
}

export function runOnThisThread(design: Topology): (...given: Parameters<PlanRunner>) => Promise<SearchedRun> {
  return async (plan, maxEvents, more) => {
    const crashes: NodeCrash[] = [];
    const onEnd = (some: readonly NodeCrash[]): void => void crashes.push(...some);
    const { firstRun, ...profiled } = more?.profiles
      ? await profileWithFirstRun(design, more.profiles, thisThread)
      : { firstRun: undefined };
    if (firstRun !== undefined) return { ...firstRun, ...profiled, seed: plan.seed };
    const limit = maxEvents === undefined ? {} : { maxEvents };
    const { isRepetition = false, followUps, ledger } = more ?? {};
    const report = await runQuickly(design, plan, { onEnd, isRepetition, followUps, ledger, ...limit });
    return { ...summarizeRun(plan, report, crashes), ...profiled };
  };
}

/** Returns a runner that lists the `needs` of each run that broke a promise. */
export function addNeeds(run: PlanRunner, design: Topology): PlanRunner {
  return async (plan, ...rest) => {
    const result = await run(plan, ...rest);
    return result?.verdict === "violated" ? { ...result, needs: listNeeds(plan, design, result.idleFaults) } : result;
  };
}

/** A runner that makes no further run once a plan has hung. */
export interface HangGuard {
  readonly run: PlanRunner;
  readonly hasHung: () => boolean;
}

/** Each plan that hangs costs the watchdog most of a minute, so the first one ends a series of further runs. */
export function stopAtHang(run: PlanRunner): HangGuard {
  let hasHung = false;
  return {
    async run(...given) {
      const result = hasHung ? undefined : await run(...given);
      hasHung ||= result?.repeated === true;
      return result;
    },
    hasHung: () => hasHung,
  };
}

/** A profile, and its first run if that could be judged. It is plain data. */
export interface ProfileWithRun {
  readonly profile: DesignProfile;
  readonly firstRun: (SearchedRun & Pick<RunReport, "failure" | "events" | "time">) | undefined;
  /** Whether any of its runs could not be judged. */
  readonly hasFailedRun: boolean;
}

export async function profileWithFirstRun(
  design: Topology,
  request: SurveyRequest,
  options: ProfileOptions,
): Promise<ProfileWithRun> {
  let first: ProfileWithRun["firstRun"];
  let hasFailedRun = false;
  const afterRun = (report: RunReport, plan: Plan): void => {
    const { verdict, failure, events, time } = report;
    first ??= { ...summarizeRun(plan, report), failure, events, time };
    hasFailedRun ||= verdict === "failed";
  };
  const profile = await makeProfile(design, request, { ...options, afterRun });
  return { profile, firstRun: first?.verdict === "failed" ? undefined : first, hasFailedRun };
}

export function makeProfile(
  design: Topology,
  request: SurveyRequest,
  options: DesignProfileOptions,
): Promise<DesignProfile> {
  if (request === "begin") return beginProfile(design, options);
  return typeof request === "string"
    ? profileDesign(design, options, request)
    : continueProfile(design, request, options);
}

export function summarizeRun(plan: Plan, report: RunReport, crashes: readonly NodeCrash[] = []): SearchedRun {
  const { verdict, findings, metrics, marks, failure, fingerprint, nodeDigest } = report;
  const identities = findings.map((finding) => {
    const isCrash = finding.kind === "node-crashed";
    const crash = crashes.find(({ host, time }) => isCrash && host === finding.host && time === finding.time);
    return { ...identityOf(finding), place: crash && thrownAtWithCaller(crash.error) };
  });
  return {
    seed: plan.seed,
    verdict,
    data: countedData(report.data),
    findings: listFirstOfEachKind(findings),
    ...(findings.length > 0 && { blamed: collectBlamed(findings) }),
    identities: keepFirstOfEach(identities, keyOfIdentity),
    faults: activationsOf(report.faults),
    idleFaults: listIdleFaults(plan, report),
    actions: listPerformedActions(report.faults),
    ...(verdict === "violated" && { itemizedFaults: itemizeFaults(report) }),
    tested: failure === undefined ? report.tested : undefined,
    metrics,
    marks,
    failure,
    fingerprint,
    nodeDigest,
    events: report.events,
    ...(report.followUps && { followUps: report.followUps }),
    ...(report.beganPrepared === true && { beganPrepared: true }),
  };
}

/** Returns the places in a plan of the faults that made no difference to its run. */
export function listIdleFaults(plan: Plan, { faults }: RunReport): number[] {
  const fired = new Set(faults.flatMap(({ planned, fate }) => (fate === "fired" ? planned : [])));
  return plan.faults.flatMap((fault, place) => (fired.has(fault) ? [] : place));
}

function listFirstOfEachKind(findings: readonly Finding[]): SearchedRun["findings"] {
  return keepFirstOfEach(findings, ({ kind, claim, rule }) => JSON.stringify([kind, claim, rule?.name])).map(
    ({ kind, name, rule, claim }) => ({ kind, ...(name && { name }), ...(rule && { rule }), claim }),
  );
}

function keepFirstOfEach<Element>(elements: readonly Element[], keyOf: (element: Element) => string): Element[] {
  const firsts = new Map<string, Element>();
  for (const element of elements) {
    const key = keyOf(element);
    if (!firsts.has(key)) firsts.set(key, element);
  }
  return [...firsts.values()];
}
