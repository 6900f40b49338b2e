/**
 * Searches the settings with which a design meets the needs of a system, and has the fewest needless failovers. It changes
 * one setting at a time, by few runs. Only the best settings get all runs and all tests. If those fail, the search goes on.
 */

import { VariantError } from "../../scenarios/definition/parameters.ts";
import type { SettingValue } from "../../topologies/definition/settings.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { chooseDesign } from "../choice/choose.ts";
import { missedBy, type Candidate, type LimitJudgement, type Need, type NeedJudgement } from "../choice/judgements.ts";
import { EXPERIMENTS, type ExperimentId } from "../experiments.ts";
import { DEFINITIONS, rtoOf, type Definition } from "../figures/definitions.ts";
import { figureOf } from "../figures/figures.ts";
import { SCATTER } from "../figures/robustness.ts";
import { findLongestOutage, listOutages } from "../figures/worst-runs.ts";
import { seedsOf, type Measurements } from "../saved/measurements.ts";
import type { Verdict } from "../saved/verdicts.ts";
import type { System } from "../system.ts";
import { changeSetting } from "./change-setting.ts";
import { listDeployed, type DeployedSetting } from "./deployed.ts";
import { isTimerStep, listSteps, type ValueRange } from "./steps.ts";

/** Makes the runs of variants on one system, each run once. After an interruption, it makes none. */
export interface VariantRunner {
  /** Returns what is known about a variant, with its verdict. */
  measurementsOf(variant: Topology): Measurements;
  /** @param seeds undefined for the default number */
  measure(variant: Topology, experiment: ExperimentId, seeds: number | undefined): Promise<void>;
  /** Measures all that the needs depend on. */
  measureNeeds(variant: Topology): Promise<void>;
  /** A "brief" test is the beginning of the hunt. It gives a verdict only if it finds something. */
  test(variant: Topology, extent: "brief" | "whole"): Promise<void>;
  isInterrupted(): boolean;
}

export interface TuningRequest {
  readonly design: Topology;
  readonly system: System;
  readonly unstated: readonly Need[];
  /** The settings to vary, each with its range, or with none for the declared one. */
  readonly varied: ReadonlyMap<string, ValueRange | undefined>;
}

/** Why a variant fails: a finding of its tests, or a need. An outage that is "unsure" is too close to its limit. */
export type Miss = NeedJudgement | Required<Pick<Verdict, "finding">>;

export interface Tuning {
  /** The best variant. Its name has all its settings. */
  readonly variant: Topology;
  /** "open": a measurement or a test is missing, or has proved nothing. */
  readonly is: "meets" | "misses" | "open";
  readonly miss: Miss | undefined;
  /** Undefined unless all needs have been measured. */
  readonly candidate: Candidate | undefined;
  /** The nearest variants that fail, each with one other value. */
  readonly rejected: readonly Rejected[];
}

export interface Rejected {
  readonly variant: Topology;
  readonly setting: DeployedSetting;
  readonly miss: Miss;
}

/** The most variants that get all runs and tests. */
const MAX_CONFIRMED = 6;

/** Figures change in steps, so a search tries this many values of a timer before it gives up a direction. */
const LOOK_AHEAD = 2;

/** A smaller gain may be the scatter of the runs. */
const MIN_GAIN = 1.02;

export function tuneDesign(request: TuningRequest, runner: VariantRunner): Promise<Tuning> {
  return new Search(request, runner).run();
}

/** Returns by which factor a figure is beyond its limit. */
function excessOf({ need, figure: { value, better }, limit }: LimitJudgement): number {
  if (better === "higher") return limit / value;
  // Other seeds may have longer outages than the longest one that was seen.
  return limit === 0 ? 1 + value : (need === "writesBackWithin" ? SCATTER * value : value) / limit;
}

class Search {
  private readonly request: TuningRequest;
  private readonly runner: VariantRunner;
  /** The limits, apart from the RTO, that some variant has missed. Later variants are measured for them. */
  private readonly watched = new Map<Need, LimitJudgement>();
  private rto = Infinity;
  /** The variants that the search has left for a better one, in that order. */
  private readonly earlier: Topology[] = [];

  constructor(request: TuningRequest, runner: VariantRunner) {
    this.request = request;
    this.runner = runner;
  }

  async run(): Promise<Tuning> {
    const { system, unstated, varied } = this.request;
    let best = [...varied.keys()].reduce((variant, name) => this.intoRange(variant, name), this.request.design);
    // A default RTO rules nothing out, but no timer is lengthened beyond it.
    const isStated = !unstated.includes("writesBackWithin");
    if (isStated) this.rto = system.needs.writesBackWithin;
    await this.screenOutages(best, 1);
    if (
      (findLongestOutage(best, this.runner.measurementsOf(best))?.value ?? 0) * SCATTER <=
      system.needs.writesBackWithin
    )
      this.rto = system.needs.writesBackWithin;
    for (const confirmed = new Set<string>(); confirmed.size < MAX_CONFIRMED;) {
      for (const name of varied.keys()) best = await this.improve(best, name);
      if (confirmed.has(best.id)) break;
      confirmed.add(best.id);
      await this.confirm(best);
      if (this.findMiss(best) === undefined) break;
      // The few runs of a step have missed something. The variant before that step may still meet the needs.
      best = this.earlier.findLast((each) => this.findMiss(each) === undefined) ?? best;
    }
    const rejected: Rejected[] = [];
    const [miss, candidate] = [this.findMiss(best), this.judge(best)];
    if (miss === undefined) for (const name of varied.keys()) rejected.push(...(await this.findRejected(best, name)));
    const isSure = candidate?.verdict?.is === "held";
    return { variant: best, is: miss !== undefined ? "misses" : isSure ? "meets" : "open", miss, candidate, rejected };
  }

  private settingOf(variant: Topology, name: string): DeployedSetting {
    return listDeployed(variant, this.request.system).find((each) => each.name === name) as DeployedSetting;
  }

  /** Gives a setting the nearest value in its range. That also rounds the timers that follow it. */
  private intoRange(variant: Topology, name: string): Topology {
    const [{ value }, range] = [this.settingOf(variant, name), this.request.varied.get(name)];
    const nearest = range === undefined ? value : Math.min(range.to, Math.max(range.from, Number(value)));
    return changeSetting(variant, this.request.system, name, nearest);
  }

  /** Returns undefined if the design does not allow the value beside its other settings. */
  private change(variant: Topology, name: string, value: SettingValue): Topology | undefined {
    try {
      return changeSetting(variant, this.request.system, name, value);
    } catch (error) {
      if (error instanceof VariantError) return undefined;
      throw error;
    }
  }

  /** Follows the first direction in which a setting makes a variant better. */
  private async improve(start: Topology, name: string): Promise<Topology> {
    const setting = this.settingOf(start, name);
    for (const values of listSteps(setting, this.request.varied.get(name))) {
      let [best, tries] = [start, 0];
      for (const value of values) {
        const next = this.change(start, name, value);
        if (next === undefined) break;
        const result = await this.compare(next, best, isTimerStep(setting, value));
        if (result === "better") {
          this.earlier.push(best);
          [best, tries] = [next, 0];
        } else if (result === "worse" || ++tries === LOOK_AHEAD) {
          break;
        }
      }
      if (best !== start) return best;
    }
    return start;
  }

  /** Makes only the runs that tell whether a variant is better than another. */
  private async compare(next: Topology, best: Topology, isTimer: boolean): Promise<"better" | "same" | "worse"> {
    if (this.findingOf(next) !== undefined) return "worse";
    if (this.findingOf(best) !== undefined) {
      await this.runner.test(next, "whole");
      return this.runner.measurementsOf(next).verdicts?.[0]?.is === "held" ? "better" : "worse";
    }
    const misses = this.listExcesses(best);
    if (misses.length > 0) {
      if (!(await this.measureLimits(next, misses))) return "worse";
      const [before, after] = [this.findExcess(best), this.findExcess(next)];
      if (after === 1 || after * MIN_GAIN < before) return "better";
      // A failure meets a timer in another phase, so even a shorter timer can give a longer outage.
      return isTimer || after <= before * MIN_GAIN ? "same" : "worse";
    }
    // A switch may buy fewer failovers with safety, so only a missed need changes one.
    if (!isTimer || this.findMiss(best) !== undefined) return "worse";
    const before = await this.countNeedless(best);
    const after = before === 0 ? undefined : await this.countNeedless(next);
    if (before === undefined || after === undefined) return "worse";
    // A lossy link may cause one failover more by chance.
    if (after >= before) return after > before + 1 ? "worse" : "same";
    const isMeasured =
      (await this.screenOutages(next, 1)) && (await this.measureLimits(next, [...this.watched.values()]));
    return isMeasured && this.findMiss(next) === undefined ? "better" : "worse";
  }

  /** Gives a variant all runs and tests, the cheap ones first, until it fails. */
  private async confirm(variant: Topology): Promise<void> {
    const { runner } = this;
    if (!(await this.screenOutages(variant, 1)) || !(await this.screenOutages(variant, undefined))) return;
    await runner.test(variant, "whole");
    if (this.findMiss(variant) !== undefined) return;
    await runner.measureNeeds(variant);
    await this.countNeedless(variant);
    for (const each of missedBy(this.judge(variant) ?? { judgements: [] }))
      if ("figure" in each && excessOf(each) > 1) this.watched.set(each.need, each);
  }

  /** Finds the nearest failing value of a setting in each direction. */
  private async findRejected(best: Topology, name: string): Promise<Rejected[]> {
    const setting = this.settingOf(best, name);
    const rejected: Rejected[] = [];
    for (const values of listSteps(setting, this.request.varied.get(name))) {
      for (const value of values) {
        const variant = this.change(best, name, value);
        if (variant === undefined) break;
        const goesOn = await this.probe(variant, best, isTimerStep(setting, value));
        const miss = this.findMiss(variant);
        if (miss !== undefined) rejected.push({ variant, setting: { ...setting, value }, miss });
        if (miss !== undefined || !goesOn) break;
      }
    }
    return rejected;
  }

  /** Makes the runs in which a neighbour of the best variant is likeliest to fail. Returns whether it is nearer to failing. */
  private async probe(variant: Topology, best: Topology, isTimer: boolean): Promise<boolean> {
    if (this.findMiss(variant) !== undefined) return false;
    if (!isTimer) await this.runner.test(variant, "brief");
    const worst = findLongestOutage(best, this.runner.measurementsOf(best));
    if (!isTimer || worst === undefined || this.rto === Infinity) return false;
    await this.runner.measure(variant, worst.experiment, 1);
    const [own = 0, ofBest = 0] = [variant, best].map((each) => {
      const [first] = seedsOf(this.runner.measurementsOf(each), { design: each.id, experiment: worst.experiment });
      return first?.values["down"] ?? undefined;
    });
    return own > SCATTER * ofBest;
  }

  /** Measures the outages until one is too long. Returns whether all were measured, and are short enough. */
  private async screenOutages(variant: Topology, seeds: number | undefined): Promise<boolean> {
    for (const failure of listOutages(variant, this.request.system))
      if (this.listExcesses(variant).length > 0 || !(await this.measure(variant, failure, seeds))) return false;
    return this.listExcesses(variant).length === 0;
  }

  /** Measures the figures of some limits, and of an outage only the run that was too long. Returns whether that worked. */
  private async measureLimits(variant: Topology, limits: readonly LimitJudgement[]): Promise<boolean> {
    for (const { need, figure, witness } of limits) {
      const { from }: Definition = DEFINITIONS[figure.id];
      const seeds = need === "writesBackWithin" ? witness?.seed : figure.seeds.length;
      for (const experiment of from(variant, this.runner.measurementsOf(variant)))
        if (!(await this.measure(variant, experiment, seeds))) return false;
    }
    return true;
  }

  private async measure(variant: Topology, experiment: ExperimentId, seeds: number | undefined): Promise<boolean> {
    const { runner } = this;
    await runner.measure(variant, experiment, seeds);
    const runs = seedsOf(runner.measurementsOf(variant), { design: variant.id, experiment });
    return runs.length > 0 && !runner.isInterrupted();
  }

  /** Returns undefined if the runs have failed. A design that does not fail over by itself has none. */
  private async countNeedless(variant: Topology): Promise<number | undefined> {
    if (!EXPERIMENTS.disturbances.appliesTo(variant, this.request.system)) return 0;
    if (!(await this.measure(variant, "disturbances", 1))) return undefined;
    return figureOf("needless-failovers", variant, this.runner.measurementsOf(variant))?.seeds[0]?.value;
  }

  private judge(variant: Topology): Candidate | undefined {
    const { unstated } = this.request;
    return chooseDesign([variant], this.runner.measurementsOf(variant), { unstated }).standings[0]?.candidate;
  }

  private findingOf(variant: Topology): Verdict["finding"] {
    return this.runner.measurementsOf(variant).verdicts?.[0]?.finding;
  }

  /** Returns the gravest reason for which a variant is known to fail. */
  private findMiss(variant: Topology): Miss | undefined {
    const finding = this.findingOf(variant);
    if (finding !== undefined) return { finding };
    return this.listExcesses(variant)[0] ?? missedBy(this.judge(variant) ?? { judgements: [] })[0];
  }

  private findExcess(variant: Topology): number {
    return Math.max(1, ...this.listExcesses(variant).map(excessOf));
  }

  /** Lists the limits that the runs of a variant exceed so far. */
  private listExcesses(variant: Topology): LimitJudgement[] {
    const measurements = this.runner.measurementsOf(variant);
    const others = [...this.watched.values()].flatMap((each) => {
      const figure = figureOf(each.figure.id, variant, measurements);
      return figure === undefined || each.need === "writesBackWithin" ? [] : { ...each, figure };
    });
    return [judgeLongestOutage(variant, measurements, this.rto) ?? [], others]
      .flat()
      .filter((each) => excessOf(each) > 1);
  }
}

/** Compares the longest run with the RTO. A choice among designs takes the mean, but settings can be set right at a limit. */
export function judgeLongestOutage(
  variant: Topology,
  measurements: Measurements,
  limit: number,
): LimitJudgement | undefined {
  const worst = findLongestOutage(variant, measurements);
  const mean = worst && figureOf(rtoOf(worst.experiment), variant, measurements);
  if (worst === undefined || mean === undefined) return undefined;
  const { experiment, seed, value } = worst;
  const is = value > limit ? "missed" : SCATTER * value > limit ? "unsure" : "met";
  const run = { failure: experiment, witness: { experiment, seed }, proven: is === "missed" && !mean.assumes };
  return { need: "writesBackWithin", is, figure: { ...mean, value }, limit, ...run };
}
