/**
 * The process that searches for the benchmark `search`. It is bundled with the sources of any checkout, so it may use only
 * what the version that it is compared with has too. It leaves out the shrinking and the story, which often take longer than the search.
 */
import { makeProfile, runOnThisThread, runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { huntSchedule } from "../../hunt/schedule.ts";
import { Search, type Attempt, type TriedPlan } from "../../hunt/search.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import { isComplete, profileDesign } from "../../scenarios/profile/design-profile.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { cpuSeconds } from "../measure.ts";

export interface SearchJob {
  /** The id of a built-in design, or the path of a model. */
  readonly design: string;
  /** The same design without the flaw. */
  readonly correct?: string;
  /** The scenarios whose turns are skipped. */
  readonly without?: readonly string[];
  readonly seed: number;
  readonly runs: number;
  /** The most CPU time, the profile included. */
  readonly seconds: number;
}

export interface SearchResult {
  readonly runs: number;
  readonly seconds: number;
  readonly ended?: SearchEnd;
  /** The runs and the CPU time of each scenario. */
  readonly scenarios: Readonly<Record<string, { runs: number; seconds: number }>>;
  /** The names of the coverage points that some run reached. */
  readonly marks: readonly string[];
}

/** The run that ended a search. */
interface SearchEnd {
  /** "alarm": the correct design fails in the same plan. "failed": the run could not be judged or repeated. */
  readonly outcome: "found" | "alarm" | "failed";
  readonly scenario: string;
  readonly seed: number;
  readonly detail: string;
}

async function loadDesign(word: string): Promise<Topology> {
  await loadTopology(word);
  // Some planted bugs need settings or promises that no mode of the catalogue has.
  return [...plantedDesignBugs.values()].find(({ healthy }) => healthy?.id === word)?.healthy ?? findTopology(word);
}

async function judgeEnd({ plan, run, otherFingerprint }: Attempt, { correct }: SearchJob): Promise<SearchEnd> {
  const { scenario, seed } = plan;
  if (run.verdict === "failed" || otherFingerprint !== undefined)
    return { outcome: "failed", scenario, seed, detail: run.failure?.message ?? "the run did not repeat" };
  const control = correct === undefined ? undefined : await runQuickly(await loadDesign(correct), plan);
  const outcome = control?.verdict === "violated" ? "alarm" : "found";
  return { outcome, scenario, seed, detail: run.findings.map(({ kind }) => kind).join(", ") };
}

async function searchDesign(job: SearchJob): Promise<SearchResult> {
  const design = await loadDesign(job.design);
  const begun = cpuSeconds();
  const run = runOnThisThread(design);
  let profile = await profileDesign(design, thisThread);
  let schedule = huntSchedule(design, profile);
  let turns = 0;
  const drawNext = async (): Promise<Plan> => {
    for (;;) {
      while (!isComplete(design, profile) && turns >= schedule.countOpeningRuns(job.seed)) {
        profile = await makeProfile(design, profile, thisThread);
        schedule = huntSchedule(design, profile);
      }
      const { scenario, seed } = schedule.runAt(turns++, job.seed);
      if (job.without?.includes(scenario.name) !== true) return drawPlan(scenario, design.id, seed);
    }
  };
  const tryAt = async (): Promise<TriedPlan> => {
    const plan = await drawNext();
    return { plan, run: await run(plan) };
  };
  const scenarios: Record<string, { runs: number; seconds: number }> = {};
  const marks = new Set<string>();
  let countedUntil = cpuSeconds();
  const onCounted = ({ plan, run }: Attempt): void => {
    const spent = (scenarios[plan.scenario] ??= { runs: 0, seconds: 0 });
    const now = cpuSeconds();
    spent.runs++;
    spent.seconds += now - countedUntil;
    countedUntil = now;
    for (const mark of run.marks ?? []) marks.add(mark);
  };
  const search = new Search({ endsAtStall: true });
  const isTimeUp = (): boolean => cpuSeconds() - begun >= job.seconds;
  await search.run({ tryAt, run, runs: job.runs, workers: 1, isTimeUp, onCounted });
  const seconds = cpuSeconds() - begun;
  const ended = search.decisive && (await judgeEnd(search.decisive, job));
  return { runs: search.runs, seconds, scenarios, marks: [...marks], ...(ended && { ended }) };
}

process.on("message", (job: SearchJob) => void searchDesign(job).then((result) => process.send?.(result)));
