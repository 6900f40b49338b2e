/** Finds out by a few runs what a search must know about a design, so that the design need not declare it. */

import type { Step } from "../../runs/faults/trigger.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { isSlowProgram } from "../../runs/program-run.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import { sparingOwnSettings } from "../../runs/fit-to-design.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import type { StepListener } from "../../runs/world.ts";
import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import { profileApplication, type ApplicationProfile } from "./application-profile.ts";
import { listCandidateInvariants } from "./candidate-invariant.ts";
import { profilePhases, type PhaseProfile } from "../checklist/phase-profile.ts";
import { kindOfStep, profileFailover, type FailoverProfile } from "./failover-profile.ts";
import type { Duration, Plan } from "../kit.ts";
import { hasApplicationNodes, isApplication, isReplicated, selectStores } from "./node-roles.ts";
import { ProgramProfile, type ProfiledProgram } from "./program-profile.ts";
import { profileStorage, type StorageProfile } from "../storage-faults/profile.ts";
import { faultFreePlan, SMALL_ENGINE, withWorkload } from "./profile-plan.ts";
import type { ProcedureProfile } from "../procedures/procedure.ts";
import { profileProcedures, profileTroubled } from "../procedures/profile.ts";
import { profileTraffic, type TrafficProfile } from "./traffic-profile.ts";

/** What a scenario that adapts to a design reads of its declarations. */
export type ProfiledDesign = WithRealProgram &
  Pick<Topology, "faultModel" | "operations" | "failover"> &
  Partial<
    Pick<
      Topology,
      "actions" | "fileSystem" | "leaderless" | "place" | "promises" | "services" | "settings" | "workload"
    >
  >;

/** What the runs showed. It is plain data, and the same on every machine. */
export interface DesignProfile extends FailoverProfile {
  /** The number of nodes in a plan that asks for three. Applications count too. */
  readonly nodes: number;
  /** Only a design with an application or a client program has it. */
  readonly application?: ApplicationProfile | undefined;
  readonly storage: StorageProfile;
  /** The long-lived programs of the nodes, if those run Linux programs. Default none. */
  readonly programs?: readonly ProfiledProgram[];
  /** The same for the old build, if the design has one. */
  readonly oldStorage?: StorageProfile;
  /** Only the complete profile of a real program has it. The hunt of an application does without it. */
  readonly phases?: PhaseProfile;
  /** Only the complete profile of a real program has it. */
  readonly traffic?: TrafficProfile;
  /** Only a profile of that depth has it. */
  readonly procedures?: ProcedureProfile;
  /** The exported names of the ready-made invariants that the design lacks, and that were tested and held. */
  readonly fittingInvariants: readonly string[];
  /** The plans of the profile in which a server broke an assertion. No scenario need ever break it again. */
  readonly breakingPlans?: readonly Plan[];
}

/** How far a profile goes: to what most scenarios need, to the procedures of a healthy cluster, or to those in every state. */
export type ProfileDepth = "basic" | "procedures" | "troubled";

/** The parts that may follow the beginning of a profile, in their order. */
type SurveyPart = "traffic" | "phases" | "procedures" | "troubled";

export type ProfileOptions = Pick<RunPlanOptions, "drain" | "onEvent" | "onPrepare">;

export interface DesignProfileOptions extends ProfileOptions, Pick<RunPlanOptions, "moreInvariants"> {
  /** Is given each plan before it runs, and may throw to end the profile. */
  readonly beforeRun?: (plan: Plan) => Promise<void>;
  /** Is given the report of each run. */
  readonly afterRun?: (report: RunReport, plan: Plan) => void;
}

/** The options of the runs that follow the one which has looked for applications. */
type KnownRoles = DesignProfileOptions & Pick<DesignProfile, "application">;

export async function profileDesign(
  design: Topology,
  options: DesignProfileOptions,
  depth: ProfileDepth = "basic",
): Promise<DesignProfile> {
  let profile = await beginProfile(design, options);
  while (!hasDepth(design, profile, depth)) profile = await continueProfile(design, profile, options);
  return profile;
}

/** Makes the runs that the opening of a hunt needs. */
export function beginProfile(design: Topology, options: DesignProfileOptions): Promise<DesignProfile> {
  return notingBreakingPlans(options, (noting) => profileBuilds(design, noting));
}

/** Returns the first part that a profile lacks. */
export function findMissingPart(
  design: Topology,
  { traffic, phases, procedures }: DesignProfile,
): SurveyPart | undefined {
  if (realProgramOf(design) !== undefined && phases === undefined) return traffic === undefined ? "traffic" : "phases";
  if (procedures === undefined) return "procedures";
  return procedures.troubled === undefined ? "troubled" : undefined;
}

export function hasDepth(design: Topology, profile: DesignProfile, depth: ProfileDepth): boolean {
  const missing = findMissingPart(design, profile);
  if (missing === "procedures") return depth === "basic";
  return missing === undefined || (missing === "troubled" && depth !== "troubled");
}

/** Whether a profile has all that a hunt needs. Only the hunt of a replicated model breaks procedures. */
export function isComplete(design: Topology, profile: DesignProfile): boolean {
  if (realProgramOf(design) !== undefined) return profile.traffic !== undefined;
  return !isReplicated(profile) || hasDepth(design, profile, "troubled");
}

/**
 * Adds the first missing part. The traffic comes with the phases, unless the design has applications, whose hunt has no items
 * for disks.
 */
export async function continueProfile(
  design: Topology,
  begun: DesignProfile,
  options: DesignProfileOptions,
): Promise<DesignProfile> {
  const part = findMissingPart(design, begun);
  if (part === undefined) return begun;
  return notingBreakingPlans(options, async (noting) => {
    const known = { ...noting, application: begun.application };
    if (part === "procedures" || part === "troubled")
      return { ...begun, procedures: await observeProcedures(design, begun, known) };
    const needsPhases = part === "phases" || !hasApplicationNodes(begun);
    const phases = needsPhases && { phases: await observePhases(design, begun, known) };
    return { ...begun, ...phases, traffic: begun.traffic ?? (await observeTraffic(design, begun, known)) };
  });
}

async function notingBreakingPlans(
  options: DesignProfileOptions,
  makeRuns: (options: DesignProfileOptions) => Promise<DesignProfile>,
): Promise<DesignProfile> {
  const added: Plan[] = [];
  const afterRun = (report: RunReport, plan: Plan): void => {
    if (report.findings.some(({ kind }) => kind === "assertion-broken")) added.push(plan);
    options.afterRun?.(report, plan);
  };
  const profile = await makeRuns({ ...options, afterRun });
  return added.length === 0 ? profile : { ...profile, breakingPlans: [...(profile.breakingPlans ?? []), ...added] };
}

async function profileBuilds(design: Topology, given: DesignProfileOptions): Promise<DesignProfile> {
  const program = realProgramOf(design);
  if (program === undefined) return profileNewBuild(design, given);
  const application = await observeApplication(design, given);
  const options = { ...given, application };
  const profile = { ...(await profileNewBuild(design, options)), ...(application && { application }) };
  if (program.upgrade === undefined) return profile;
  return { ...profile, oldStorage: (await observeStorage(design, { ...options, build: "old" })).storage };
}

async function profileNewBuild(design: Topology, options: KnownRoles): Promise<DesignProfile> {
  const nodes = design.place(storagePlan(design).cluster).nodes.length;
  const isLone = !isReplicated({ ...options, nodes });
  if (isLone && (nodes > 1 || isSlowProgram(design))) return { ...(await profileLoneProgram(design, options)), nodes };
  const candidates = listCandidateInvariants(design);
  const failover = await profileFailover(design, {
    application: options.application,
    run: (plan, observers) => runObserved(design, plan, { ...options, moreInvariants: candidates }, observers),
  });
  const ofStorage = await observeStorage(design, options);
  const fittingInvariants = isLone ? [] : candidates.filter(({ fits }) => fits).map(({ name }) => name);
  return { ...failover, nodes, ...ofStorage, fittingInvariants };
}

function storagePlan(design: Topology): Plan {
  const faultFree = faultFreePlan(design);
  return { ...faultFree, cluster: { ...faultFree.cluster, engine: SMALL_ENGINE } };
}

/** @param shown the plan that the caller of the profile is told of */
async function runObserved(
  design: Topology,
  plan: Plan,
  { beforeRun, afterRun, application: _, ...options }: KnownRoles,
  observers: Partial<RunPlanOptions>,
  shown = plan,
): Promise<RunReport> {
  await beforeRun?.(shown);
  const report = await runPlanOn(design, plan, { ...options, ...observers, unmeasured: true });
  afterRun?.(report, shown);
  return report;
}

function observeApplication(design: Topology, options: DesignProfileOptions): Promise<ApplicationProfile | undefined> {
  return profileApplication(design, (parts, observers) =>
    runObserved(design, { ...faultFreePlan(design), ...parts }, options, { ...observers, runsOnce: true }),
  );
}

/** The same run shows the programs of the nodes, because its only fault comes after nearly all its operations. */
async function observeStorage(
  design: Topology,
  { build, ...options }: KnownRoles & Pick<ClusterConfig, "build">,
  onStep?: StepListener,
): Promise<Pick<DesignProfile, "storage" | "programs">> {
  const faultFree = storagePlan(design);
  const [workload = "register"] = supportedWorkloads(design);
  const seen = new ProgramProfile();
  const storage = await profileStorage(
    workload,
    design.place(faultFree.cluster),
    isSlowProgram(design),
    (parts, onCall, isOver) => {
      const faults = parts.faults.map((fault) => ({ ...fault, on: selectStores(options) }));
      const plan = { ...faultFree, ...parts, faults, ...(build && { cluster: { ...faultFree.cluster, build } }) };
      return runObserved(design, withWorkload(plan, design), options, {
        onStepTaken(step, host, at) {
          if (!isApplication(options, host)) onCall(step, host, at);
          onStep?.(step, host, at);
        },
        onPrograms: (running) => seen.addSample(running),
        ...(isOver && { observe: () => isOver }),
      });
    },
  );
  const programs = seen.listLongLived();
  return { storage, ...(programs.length > 0 && { programs }) };
}

function observePhases(design: Topology, profile: DesignProfile, options: KnownRoles): Promise<PhaseProfile> {
  const { schema, scenario, topology, seed, onCall } = faultFreePlan(design);
  const named = { schema, scenario, topology, seed, ...(onCall && { onCall }), faults: [] };
  const complete = (drawn: DrawnPlan): Plan => ({ ...named, ...drawn });
  // Without the observers, a run of the whole plan would simulate a day.
  return profilePhases(design, profile, runningOnce(design, options, complete));
}

function observeProcedures(design: Topology, profile: DesignProfile, options: KnownRoles): Promise<ProcedureProfile> {
  const { schema, scenario, topology, seed } = faultFreePlan(design);
  const complete = (drawn: DrawnPlan): Plan => {
    const cluster = sparingOwnSettings(drawn.cluster, design, drawn.drawnSettings);
    return { schema, scenario, topology, seed, faults: [], ...drawn, cluster };
  };
  const profiler = { design, profile, run: runningOnce(design, options, complete) };
  return profile.procedures === undefined ? profileProcedures(profiler) : profileTroubled(profiler, profile.procedures);
}

function observeTraffic(design: Topology, profile: DesignProfile, options: KnownRoles): Promise<TrafficProfile> {
  const [workload = "register"] = supportedWorkloads(design);
  const complete = (parts: Partial<Plan>): Plan => ({ ...storagePlan(design), ...parts });
  return profileTraffic(workload, profile, runningOnce(design, options, complete));
}

/**
 * Returns the function with which a later part of a profile runs its own parts of a plan. The caller of the profile is
 * told of `shown`, if that is given.
 */
function runningOnce<Parts>(
  design: Topology,
  options: KnownRoles,
  complete: (parts: Parts) => Plan,
): (parts: Parts, observers: Partial<RunPlanOptions>, shown?: Parts) => Promise<RunReport> {
  const planOf = (parts: Parts): Plan => withWorkload(complete(parts), design);
  return (parts, observers, shown) =>
    runObserved(design, planOf(parts), options, { ...observers, runsOnce: true }, shown && planOf(shown));
}

/**
 * Profiles a store without replicas, with as few starts as possible, because a start can cost more than all writes. No
 * other node can take over, so the crash in the profile of the storage shows all that a failure causes.
 */
async function profileLoneProgram(design: Topology, options: KnownRoles): Promise<Omit<DesignProfile, "nodes">> {
  const nodes = design.place(faultFreePlan(design).cluster).nodes.map(({ name }) => name);
  const [usual, rare] = [new Map<string, Step>(), new Map<string, Step>()];
  const taken: { readonly step: Step; readonly at: Duration }[] = [];
  const messages = new Set<string>();
  const afterRun = (report: RunReport, plan: Plan): void => {
    const crashed = (report.faults[0]?.injection?.from ?? Infinity) - (report.faultsFrom ?? 0);
    for (const { step, at } of taken.splice(0)) (at <= crashed ? usual : rare).set(JSON.stringify(step), step);
    options.afterRun?.(report, plan);
  };
  const ofStorage = await observeStorage(design, { ...options, afterRun }, (step, host, at) => {
    if (!nodes.includes(host)) return;
    taken.push({ step: kindOfStep(step), at });
    // Clients do not talk to a database behind an application, so its messages are those between nodes.
    if ("message" in step && nodes.length > 1 && !isApplication(options, host)) messages.add(step.message);
  });
  return {
    ...ofStorage,
    usual: [...usual.values()],
    rare: [...rare].flatMap(([key, step]) => (usual.has(key) ? [] : [step])),
    takeover: undefined,
    movesPrimary: false,
    opensEngine: false,
    messages: [...messages],
    fittingInvariants: [],
  };
}
