/**
 * The process that makes one hunt for the benchmark `mistakes`, in the folder of a server. It is bundled with the sources of
 * any checkout, so it may use only what the version that it is compared with has too.
 */
import { copyFileSync, existsSync, readFileSync } from "node:fs";
import { huntDesign } from "../../hunt/hunt-design.ts";
import { runOnThisThread, type PlanRunner, type SearchedRun } from "../../hunt/plan-runner.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { cpuSeconds } from "../measure.ts";

export interface HuntJob {
  /** The name of the adapter's file. */
  readonly design: string;
  /** The numbers of the mistakes that are switched on together. */
  readonly mistakes: readonly number[];
  readonly seed: number;
  /** The most CPU time, the profile included. */
  readonly seconds: number;
  /** A mistake is switched off after this many findings, so that it hides no rarer one. */
  readonly maxFindings: number;
}

export interface Sighting {
  /** Undefined if no mistake fails the plan alone. */
  readonly mistake: number | undefined;
  /** The CPU time that the hunt had taken by then. */
  readonly seconds: number;
  readonly scenario: string;
}

export interface HuntRecord {
  readonly sightings: readonly Sighting[];
  readonly seconds: number;
  /** Names the run that has ended the hunt, which means that the correct server has failed. */
  readonly alarm: string | undefined;
}

/** A native program runs in child processes. proc(5) has their time, in hundredths of a second. */
function countSeconds(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return cpuSeconds() + (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Runs each plan with the mistakes, but lets the hunt see only runs that pass, so that it goes on after a finding. */
class MistakeCounter {
  readonly sightings: Sighting[] = [];
  readonly ended = new AbortController();
  private readonly job: HuntJob;
  /** The hunt repeats some plans, and must get the same run again. */
  private readonly failedPlans = new WeakSet<Plan>();
  private uncounted = countSeconds();

  constructor(job: HuntJob) {
    this.job = job;
  }

  get seconds(): number {
    return countSeconds() - this.uncounted;
  }

  /** An adapter may read the variable `MISTAKE` at each start, or once, so each choice of mistakes needs a copy of it. */
  async load(mistakes: readonly number[]): Promise<Topology> {
    const word = `./with-${mistakes.join("-")}-${this.job.design}`;
    if (!existsSync(word)) copyFileSync(this.job.design, word);
    process.env["MISTAKE"] = mistakes.join(",");
    await loadTopology(word);
    return findTopology(word);
  }

  readonly run: PlanRunner = async (...given) => {
    const [plan, , more] = given;
    const runWith = async (mistakes: readonly number[]): Promise<SearchedRun> =>
      runOnThisThread(await this.stopClock(() => this.load(mistakes)))(...given);
    const present = this.job.mistakes.filter((each) => this.countFindings(each) < this.job.maxFindings);
    if (present.length === 0 || this.seconds >= this.job.seconds) return void this.ended.abort();
    if (more?.profiles !== undefined || this.failedPlans.has(plan)) return runWith([]);
    const run = await runWith(present);
    // The hunt repeats the failure of a lone node on the cluster.
    if (run.verdict !== "violated" || plan.cluster.isLone === true) return run;
    this.failedPlans.add(plan);
    const sighting = { seconds: this.seconds, scenario: plan.scenario };
    return this.stopClock(async () => {
      const correct = await runWith([]);
      if (correct.verdict === "violated") return correct;
      const found: number[] = [];
      for (const each of present)
        if (present.length === 1 || (await runWith([each])).verdict === "violated") found.push(each);
      for (const mistake of found.length > 0 ? found : [undefined]) this.sightings.push({ ...sighting, mistake });
      return correct;
    });
  };

  private countFindings(mistake: number): number {
    return this.sightings.filter((each) => each.mistake === mistake).length;
  }

  private async stopClock<Result>(work: () => Promise<Result>): Promise<Result> {
    const { seconds } = this;
    const result = await work();
    this.uncounted = countSeconds() - seconds;
    return result;
  }
}

async function huntMistakes(job: HuntJob): Promise<HuntRecord> {
  const counter = new MistakeCounter(job);
  const design = await counter.load([]);
  const { attempt, verdict } = await huntDesign({
    design,
    word: design.id,
    seed: job.seed,
    search: { runs: Infinity, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    cases: "cases",
    workers: 1,
    run: counter.run,
    interrupted: counter.ended.signal,
  });
  const hasFailed = verdict === "found" || verdict === "failed";
  const cause = attempt?.run.failure?.message ?? attempt?.run.findings[0]?.kind;
  const alarm = hasFailed ? `${attempt?.plan.scenario}, seed ${attempt?.plan.seed}: ${cause}` : undefined;
  return { sightings: counter.sightings, seconds: counter.seconds, alarm };
}

console.log(JSON.stringify(await huntMistakes(JSON.parse(process.argv[2] ?? "") as HuntJob)));
// The threads of a simulated program would keep the process alive.
process.exit(0);
