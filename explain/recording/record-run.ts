import type { Drain } from "../../host/drain.ts";
import { conclusionOf } from "../../runs/results/gaps.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { runPlanOn, type RunReport } from "../../runs/run.ts";
import { selectFinding, type Expectation, type Finding } from "../../runs/scenario.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import type { NodeCrash } from "../../sim/machine.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { CallLocator } from "../contents/call-places.ts";
import { gapMessage, titleMessage } from "../describe-problem.ts";
import type { RunFacts } from "../facts/run-facts.ts";
import type { Story } from "../story/story.ts";
import { storyOfRun } from "../story/story-of-run.ts";
import { HAZARD_TOPIC, findingNamed, measureNamed } from "../story/topic.ts";
import type { RerunOptions } from "../experiments/reruns.ts";
import type { OutcomeFinding, RunOutcome, RunPhase } from "./run-outcome.ts";
import { RunRecorder } from "../facts/run-recorder.ts";

/** The number of events between two progress reports. */
const REPORT_EVERY = 2_000;

export interface Surroundings {
  readonly drain: Drain;
  readonly build: string;
  /** Returns milliseconds. Only differences are used. */
  readonly now: () => number;
  readonly onProgress: (events: number, phase: RunPhase) => void;
  /** Called for each event of every run. It may throw to end the recording. */
  readonly onEvent?: () => void;
  /** Finds the line of code that threw the error of a finding. Not available in a browser. */
  readonly placeOfCrash?: (crashes: readonly NodeCrash[], finding: Finding | undefined) => string | undefined;
  /** Finds the lines of a user's design. Not available in a browser. */
  readonly locateCall?: CallLocator | undefined;
  /** The design to run. Default: the one that the plan names. */
  readonly design?: Topology;
  /** Limits or replaces the further runs that a story needs. */
  readonly reruns?: Pick<RerunOptions, "searchEvents" | "known">;
}

/**
 * Returns the story of `topic`, which is a kind of finding, a harm, a metric or "hazard". If the topic is undefined or
 * did not occur, it returns the run's most important story.
 */
type Teller = (topic: string | undefined) => Promise<Story | undefined>;

/**
 * Runs a plan, and returns its outcome as plain data.
 *
 * @param wanted "recording" includes everything that the screens show, with the story of `topic`.
 * @throws PlanError for an unknown topology
 */
export async function recordRun(
  plan: Plan,
  wanted: "verdict" | "recording",
  around: Surroundings,
  topic?: string,
): Promise<{ readonly outcome: RunOutcome; readonly tell: Teller }> {
  const begun = around.now();
  const first = await run(plan, wanted !== "verdict", around);
  const { report } = first;
  // If the problem shows only when some of the faults are left out, show the run without them.
  const { recording, tell } =
    report.shownBy === undefined || first.recording === undefined ? first : await run(report.shownBy, true, around);
  const story = await tell(topic);
  const elapsed = around.now() - begun;
  return {
    outcome: outcomeOf(report, { build: around.build, plan, elapsed, recording: recording && { ...recording, story } }),
    tell,
  };
}

/** Converts the report of a run to plain data. */
export function outcomeOf(
  report: RunReport,
  rest: Pick<RunOutcome, "build" | "plan" | "elapsed" | "recording">,
): RunOutcome {
  const { verdict, gaps } = conclusionOf(report);
  return {
    ...rest,
    data: report.data,
    verdict,
    fingerprint: report.fingerprint,
    events: report.events,
    time: report.time,
    findings: report.findings.map(inWords),
    undecided: [...report.undecided, ...gaps.map(gapMessage)],
    tested: report.tested,
    faults: report.faults,
    faultsFrom: report.faultsFrom ?? readyBefore(report.operations, rest.plan),
    healedAt: report.healedAt,
    failure: report.failure?.message,
    shownBy: report.shownBy,
  };
}

/**
 * Returns an upper bound on the time at which the cluster became ready. A run without faults does not record that time,
 * but clients wait for readiness before their first step.
 */
function readyBefore(operations: readonly RecordedOperation[], { clients }: Plan): number {
  const first = operations.find(({ by }) => by === "client");
  return first === undefined ? 0 : first.invoked - (clients[first.process]?.steps[0]?.wait ?? 0);
}

interface Carried {
  readonly report: RunReport;
  readonly recording: RunFacts | undefined;
  readonly tell: Teller;
}

async function run(plan: Plan, recorded: boolean, around: Surroundings): Promise<Carried> {
  const { drain, onProgress, placeOfCrash, locateCall } = around;
  const topology = around.design ?? topologyOf(plan);
  let [next, last] = [REPORT_EVERY, 0];
  const crashes: NodeCrash[] = [];
  const watched = {
    drain,
    onEvent: (events: number) => {
      around.onEvent?.();
      last = events;
      if (events < next) return;
      next = events + REPORT_EVERY;
      onProgress(events, "running");
    },
    onEnd: (some: readonly NodeCrash[]) => {
      crashes.push(...some);
      onProgress(last, "judging");
    },
  };
  if (!recorded)
    return {
      report: await runPlanOn(topology, plan, watched),
      recording: undefined,
      tell: () => Promise.resolve(undefined),
    };
  const trace = new RunRecorder(topology, plan, locateCall);
  const report = await runPlanOn(topology, plan, { ...watched, trace, onStep: trace.onStep });
  const recording = trace.recordingOf(report);
  const tell: Teller = (topic) => {
    const finding = chosenFinding(plan, report, topic);
    const traced = { topology, plan, report, trace, thrownAt: placeOfCrash?.(crashes, finding) };
    return storyOfRun(traced, topic === HAZARD_TOPIC ? topic : (measureNamed(report, topic) ?? finding), {
      ...around.reruns,
      drain,
      onEvent: () => {
        around.onEvent?.();
        if (++last % REPORT_EVERY === 0) onProgress(last, "judging");
      },
    });
  };
  return { report, recording, tell };
}

/** Returns the requested kind of finding or harm, or else the most important finding. */
function chosenFinding(plan: Plan, report: RunReport, kind: string | undefined): Finding | undefined {
  const expectation: Expectation = scenarios.get(plan.scenario)?.expectations.get(plan.topology) ?? { kind: "holds" };
  return findingNamed(report, kind) ?? selectFinding(report.findings, expectation);
}

function inWords(finding: Finding): OutcomeFinding {
  const { kind, name, claim, host, time, message } = finding;
  return { kind, ...(name && { name }), claim, host, time, title: titleMessage(finding), message };
}
