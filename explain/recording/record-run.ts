import { longestOutageOf } from "../../checkers/availability.ts";
import { staleReads } from "../../checkers/staleness.ts";
import type { Message } from "../../host/text/message.ts";
import type { Drain } from "../../host/drain.ts";
import { storedDescriber } from "../../runs/describe-stored.ts";
import { conclusionOf } from "../../runs/gaps.ts";
import { traceOfAnswer } from "../../runs/judge/operation-trace.ts";
import { registerHistory } from "../../runs/judge/registers.ts";
import { clientsOf, disksOf, lanesOf } from "../../runs/machine-names.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { Plan } from "../../runs/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { selectFinding, type Expectation, type Finding } from "../../runs/scenario.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { runPlan, topologyOf } from "../../scenarios/run-plan.ts";
import type { NodeCrash } from "../../sim/machine.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { gapMessage } from "../describe-tested.ts";
import { isOwnDesign } from "../../topologies/family.ts";
import { isMessageId } from "../../messages/english.ts";
import { InsidesRecorder } from "../picture/insides-recorder.ts";
import type { Story } from "../story/story.ts";
import { storyOfRun } from "../story/story-of-run.ts";
import { findingNamed } from "../story/topic.ts";
import { causalGraph } from "../timeline/causality.ts";
import type { OutcomeFinding, Recording, RunOutcome, RunPhase, RunSummary } from "./run-outcome.ts";
import { StateRecorder } from "./state-recorder.ts";

/** The number of events between two progress reports. */
const REPORT_EVERY = 20_000;

export interface Surroundings {
  readonly drain: Drain;
  readonly build: string;
  /** Returns milliseconds. Only differences are used. */
  readonly now: () => number;
  readonly onProgress: (events: number, phase: RunPhase) => void;
  /** Finds the line of code that threw the error of a finding. Not available in a browser. */
  readonly placeOfCrash?: (crashes: readonly NodeCrash[], finding: Finding | undefined) => string | undefined;
}

/**
 * Returns the story of `topic`, which is a kind of finding or a harm. If the topic is undefined or did not occur, it
 * returns the run's most important story.
 */
type Teller = (topic: string | undefined) => Promise<Story | undefined>;

/**
 * Runs a plan, and returns its outcome as plain data.
 *
 * @param wanted "recording" includes everything that the screens show, with the story of `topic`
 * @throws PlanError for an unknown topology
 */
export async function recordRun(
  plan: Plan,
  wanted: "verdict" | "recording",
  around: Surroundings,
  topic?: string,
): Promise<{ readonly outcome: RunOutcome; readonly tell: Teller }> {
  const begun = around.now();
  const first = await run(plan, wanted === "recording", around);
  const { report } = first;
  // If the problem shows only when some of the faults are left out, show the run without them.
  const { recording, tell } =
    report.shownBy === undefined || first.recording === undefined ? first : await run(report.shownBy, true, around);
  const story = await tell(topic);
  const { verdict, gaps } = conclusionOf(report);
  const outcome = {
    build: around.build,
    plan,
    data: report.data,
    verdict,
    fingerprint: report.fingerprint,
    events: report.events,
    time: report.time,
    elapsed: around.now() - begun,
    findings: report.findings.map(inWords),
    undecided: [...report.undecided, ...gaps.map(gapMessage)],
    tested: report.tested,
    faults: report.faults,
    faultsFrom: report.faultsFrom ?? readyBefore(report.operations, plan),
    healedAt: report.healedAt,
    firstReadBack: findFirstReadBack(report.operations),
    failure: report.failure?.message,
    shownBy: report.shownBy,
    recording: recording && { ...recording, story },
  };
  return { outcome, tell };
}

function findFirstReadBack(operations: readonly RecordedOperation[]): number | undefined {
  const writtenAt = new Map<string | undefined, number>();
  for (const { op, key, outcome, invoked, completed } of operations) {
    if (outcome !== "ok") continue;
    if (op === "write" && !writtenAt.has(key)) writtenAt.set(key, completed);
    if (op === "read" && (writtenAt.get(key) ?? Infinity) <= invoked) return completed;
  }
  return undefined;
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
  readonly recording: Omit<Recording, "story"> | undefined;
  readonly tell: Teller;
}

async function run(plan: Plan, recorded: boolean, { drain, onProgress, placeOfCrash }: Surroundings): Promise<Carried> {
  const topology = topologyOf(plan);
  const disks = disksOf(topology, plan);
  const nodes = lanesOf(topology, plan).filter((name) => !disks.includes(name));
  let [next, last] = [REPORT_EVERY, 0];
  const crashes: NodeCrash[] = [];
  const watched = {
    drain,
    onEvent: (events: number) => {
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
    return { report: await runPlan(plan, watched), recording: undefined, tell: () => Promise.resolve(undefined) };
  const clients = clientsOf(plan);
  const describe = isOwnDesign(plan.topology) ? storedDescriber(plan) : undefined;
  const trace = new InsidesRecorder([...nodes, ...disks, ...clients], describe);
  const recorder = new StateRecorder(trace.records, nodes);
  const report = await runPlan(plan, {
    ...watched,
    trace,
    onStep: (inspect, now) => {
      recorder.sample(inspect);
      trace.sample(inspect, now);
    },
  });
  const recording = {
    records: trace.records,
    causes: causalGraph((trace.records.at(-1)?.event ?? 0) + 1, (event) => trace.causesOf(event)),
    machines: { nodes, disks, clients },
    insides: trace.insides,
    isLeaderless: topology.leaderless === true,
    hasUnrelatedLogs: isOwnDesign(plan.topology),
    states: recorder.states,
    operations: report.operations,
    summary: summarise(report.operations, trace.records),
    metrics: report.metrics,
  };
  const tell: Teller = (topic) => {
    const finding = chosenFinding(plan, report, topic);
    return storyOfRun({ topology, plan, report, trace, thrownAt: placeOfCrash?.(crashes, finding) }, finding, {
      drain,
      onEvent: () => {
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
  const { kind, claim, host, time, message } = finding;
  return { kind, claim, host, time, title: titleOf(finding), message };
}

function titleOf({ kind }: Finding): Message {
  const id = `title-${kind}`;
  return { id: isMessageId(id) ? id : kind, params: {} };
}

/** Measures what a reader may want to know of a run even if it breaks no promise. */
function summarise(operations: readonly RecordedOperation[], records: readonly TraceRecord[]): RunSummary {
  const writes = operations.filter(({ by, readOnly }) => by === "client" && !readOnly);
  const stale = staleReads(registerHistory(operations), 0);
  const oldest = [...stale].sort((one, other) => other.age - one.age)[0];
  const read = oldest === undefined ? undefined : operations[oldest.read.index];
  return {
    outage: longestOutageOf(writes),
    oldest:
      read === undefined || oldest === undefined
        ? undefined
        : { age: oldest.age, answer: traceOfAnswer(read, records)?.index },
  };
}
