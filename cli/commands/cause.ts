import { NodeDrain } from "../../host/nodejs/drain.ts";
import { describeCause, percentOf } from "../../explain/describe-cause.ts";
import { formatMoment } from "../../messages/format.ts";
import { faultName } from "../../messages/render.ts";
import { causalGraph } from "../../explain/facts/causality.ts";
import { RunSequence } from "../../explain/timeline/run-sequence.ts";
import {
  failingRun,
  failsAlike,
  findCause,
  shareOf,
  spanOf,
  type Cause,
  type CauseOptions,
  type TriedMoment as Moment,
} from "../../runs/cause.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import { clientsOf, disksOf, lanesOf } from "../../runs/plans/machine-names.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Finding } from "../../runs/scenario.ts";
import { decisiveStep, type Story } from "../../explain/story/story.ts";
import { storyOfRun } from "../../explain/story/story-of-run.ts";
import { printStory } from "../../terminal/print-story.ts";
import { runPlan, topologyOf } from "../../scenarios/definition/run-plan.ts";
import { RetainedTrace, type TraceRecord } from "../../sim/trace.ts";
import { numberOfWorkers, wholeNumber } from "../../terminal/arguments.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { databases } from "../workers/prepared-databases.ts";
import { printSequence } from "../reporters/print-sequence.ts";
import { Progress } from "../shell/progress.ts";
import { wrap, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { TRACE_RUN_FORM } from "../../loading/trace-options.ts";
import { wordsOf } from "../../terminal/usage-error.ts";
import { WorkerPool } from "../workers/worker-pool.ts";
import { workerProgram } from "../../files/worker-program.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { SEED_OPTIONS, WORKERS_OPTION } from "../../terminal/syntax.ts";
import { subjectOf, violationOf } from "../replay/subject.ts";
import { printHeading } from "../shell/rows.ts";

const DEFAULT_FUTURES = 20;
const MAX_FUTURES = 10_000;
const BAR_WIDTH = 40;
/** The number of events to show before the moment at which the failure became likely. */
const EVENTS_SHOWN = 8;

/** Finds the moment from which a failure was almost certain, and shows what happened at that moment. */
export const cause = defineCommand({
  name: "cause",
  forms: [
    { usage: "SCENARIO [--design] --seed", help: "help-cause", options: SEED_OPTIONS },
    {
      usage: "CASE.json",
      help: "help-cause-case",
      options: {
        finding: { value: "KIND", help: "help-replay-finding" },
        futures: { value: "N", help: "help-cause-futures", params: { futures: DEFAULT_FUTURES } },
        workers: WORKERS_OPTION,
      },
    },
    TRACE_RUN_FORM,
  ],
  maxWords: 1,

  async run(parsed, context) {
    const { finding: kind, futures, workers } = parsed.values;
    const subject = await subjectOf("cause", parsed.words[0], parsed.values, context);
    const threads = numberOfWorkers(workers);
    const many = futures === undefined ? DEFAULT_FUTURES : wholeNumber("futures", futures, 1, MAX_FUTURES);
    const { out } = context;
    const { scenario, topology } = subject.plan;
    printHeading(out, scenario, topology, wordsOf(subject.name, out.language));

    let trace = new RetainedTrace();
    const { plan, report } = await failingRun(subject.plan, (each) => {
      trace = new RetainedTrace();
      return runPlan(each, { drain: new NodeDrain(), databases, trace });
    });
    const finding = violationOf(subject, report, kind);
    const story = await storyOfRun({ topology: topologyOf(plan), plan, report, trace }, finding, {
      drain: new NodeDrain(),
      databases,
    });
    if (story !== undefined) printStory(out, story);
    out.write("\n");
    const search = new FutureSearch(finding, threads, context);
    const found = await search.run(plan, {
      ...spanOf(report, decisiveStep(story)?.time),
      futures: many,
    });
    printCurve(out, found, report.faults);
    const { turn, cutShort } = found;
    if (turn !== undefined) printWayTo(out, plan, trace, story, turn[1].at);
    return cutShort ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
  },
});

/** Prints the last events before a moment that were among the causes of the failure. */
function printWayTo(out: Terminal, plan: Plan, trace: RetainedTrace, story: Story | undefined, moment: number): void {
  const { records } = trace;
  const past = new Set(story?.steps.flatMap(({ record }) => [...trace.causalPast(records[record]?.event ?? 0)]));
  const topology = topologyOf(plan);
  const machines = { nodes: lanesOf(topology, plan), disks: disksOf(topology, plan), clients: clientsOf(plan) };
  const causes = causalGraph((records.at(-1)?.event ?? 0) + 1, (event) => trace.causesOf(event));
  const run = new RunSequence({ records, machines, causes, story });
  const isCause = ({ time, event, data }: TraceRecord): boolean =>
    time <= moment && past.has(event) && !("packet" in data);
  const rows = run.select({ level: "distinct", scope: isCause }).rows.filter((row) => row.kind === "event");
  const last = new Set(rows.slice(-EVENTS_SHOWN).map(({ record }) => record));
  if (last.size === 0) return;
  out.write(`\n${out.bold(out.say("cause-events"))}\n`);
  printSequence(out, run, run.select({ level: "all", scope: ({ index }) => last.has(index) }));
}

/** Runs "futures" on worker threads: runs that equal the failing run up to some moment, and then vary at random. */
class FutureSearch {
  private readonly finding: Finding;
  private readonly workers: number;
  private readonly context: CommandContext;

  constructor(finding: Finding, workers: number, context: CommandContext) {
    this.finding = finding;
    this.workers = workers;
    this.context = context;
  }

  async run(plan: Plan, options: Omit<CauseOptions, "countFailing">): Promise<Cause> {
    const progress = new Progress(this.context.err, Infinity);
    try {
      return await findCause(plan, { ...options, countFailing: (groups) => this.countFailing(groups, progress) });
    } finally {
      progress.clear();
    }
  }

  /** @returns undefined for a group of which some runs are missing, because the user has interrupted the search */
  private async countFailing(
    groups: readonly (readonly Plan[])[],
    progress: Progress,
  ): Promise<readonly (number | undefined)[]> {
    const { interrupted } = this.context;
    const ended = groups.map(() => ({ count: 0, failed: 0 }));
    const jobs = groups.flatMap((plans, group) =>
      plans.map((plan) => ({ scenario: plan.scenario, topology: plan.topology, seed: plan.seed, plan, group })),
    );
    const pool = new WorkerPool({ workers: this.workers, program: workerProgram, interrupted });
    await pool.run(jobs, (outcome, { group }) => {
      const same = failsAlike(outcome, this.finding);
      const own = ended[group] as (typeof ended)[number];
      own.count++;
      if (same) own.failed++;
      progress.advance(same, false);
    });
    return ended.map(({ count, failed }, group) => (count === groups[group]?.length ? failed : undefined));
  }
}

function printCurve(out: Terminal, cause: Cause, faults: readonly FaultReport[]): void {
  const { curve, turn, cutShort } = cause;
  if (curve.length > 0) printWrapped(out, out.say("cause-curve"));
  const moments = curve.map(({ at }) => formatMoment(at));
  const width = Math.max(...moments.map((moment) => moment.length));
  for (const [index, moment] of curve.entries()) {
    const share = shareOf(moment);
    const bar = "█".repeat(Math.round(share * BAR_WIDTH)).padEnd(BAR_WIDTH);
    const line = `  ${(moments[index] ?? "").padStart(width)}  ${bar} ${percentOf(moment).padStart(5)}${faultAt(out, moment, faults)}`;
    out.write(`${moment === turn?.[1] ? out.red(line) : line}\n`);
  }
  // An interrupted search that has found no decisive moment proves nothing, because an untested moment may be decisive.
  const reason = [
    ...(turn === undefined && cutShort ? [] : [out.render(describeCause(cause))]),
    ...(cutShort ? [out.say(curve.length === 0 ? "console-interrupted" : "cause-cut-short")] : []),
  ];
  for (const sentence of reason) out.write(`\n${wrap(sentence, out.width, "").join("\n")}\n`);
}

/** Names the fault right before or after a moment. */
function faultAt(out: Terminal, { at }: Moment, faults: readonly FaultReport[]): string {
  const near = faults.find(({ injection }) => injection !== undefined && Math.abs(injection.from - at) === 1);
  if (near?.injection === undefined) return "";
  const name = faultName(near.planned.fault.kind, out.language);
  return `  ${out.say(near.injection.from > at ? "cause-before-fault" : "cause-after-fault", { name })}`;
}
