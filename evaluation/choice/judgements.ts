/** The needs of a system, and what is known about how a design meets them. */

import type { Duration } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { ExperimentId } from "../experiments.ts";
import type { Figure } from "../figures/figures.ts";
import type { Robustness } from "../figures/robustness.ts";
import type { YearlyLoss } from "../figures/yearly-loss.ts";
import type { Verdict } from "../saved/verdicts.ts";
import type { Consistency, FailureKind, System } from "../system.ts";
import type { Guarantees, Reader, ReadPromise } from "./guarantees.ts";
import type { Load } from "./load-ratios.ts";
import type { Harm } from "./several-failures.ts";
import type { SiteFigures } from "./sites/site-figures.ts";

/** The needs of a system: first the guarantees, then the limits. `storage` and `rate` follow from its load. */
export const NEEDS = [
  "lost",
  "consistency",
  "writesBackWithin",
  "failures",
  "lossAYear",
  "storage",
  "rate",
  "minutesAYear",
  "writeP99",
  "readP99",
  "budget",
] as const;

export type Need = (typeof NEEDS)[number];

/** Identifies a run that serves as evidence for a judgement. */
export interface Witness {
  readonly experiment: ExperimentId;
  readonly seed: number;
}

interface Judged {
  /**
   * - "unsure": the figure is not robust, or the design does not promise to stay within the limit. It rules nothing
   *   out.
   * - "waived": the design misses a default that the user did not state. That rules nothing out either.
   */
  readonly is: "met" | "missed" | "unsure" | "waived";
  /** The failure that matters most for the figure. */
  readonly failure?: FailureKind | undefined;
  /** The run with the worst value. */
  readonly witness?: Witness | undefined;
  /** Whether that run alone proves that the need is missed. Estimates and assumed times of repair never do. */
  readonly proven: boolean;
  /** What a test has found, if that is why the need is missed. */
  readonly finding?: Verdict["finding"];
  /** Set if the promises and the figures meet a need about data, but no complete test has borne the promises out. */
  readonly isUntested?: true;
}

/** How a figure of a design compares with its limit. */
export interface LimitJudgement extends Judged {
  readonly need: Exclude<Need, "consistency" | "failures" | "lossAYear" | "storage">;
  readonly figure: Figure;
  readonly limit: number;
  /** For downtime: the minutes a year that are due to `failure`. */
  readonly part?: number;
  /** The loss that the design's promise allows, if that is what misses the limit. */
  readonly bound?: Duration;
  /** Whether the design's promises say nothing about a lost disk, which the system expects. */
  readonly lacksWipe?: true;
  /** For an outage: the part of it in which the data is restored from a storage service. */
  readonly restore?: Duration;
  /**
   * Whether writes are acknowledged before a second zone has them. No run shows that loss, because a simulated zone
   * failure is only a power loss.
   */
  readonly inOneZone?: true;
  /**
   * Set if a user's design lost data from before the run. Unlike a built-in design, it may have lost only part of that
   * data.
   */
  readonly mayKeepSome?: true;
  /** Undefined for a loss, which promises decide, and for a limit that the user did not state. */
  readonly robustness?: Robustness;
  /** The sites whose loss the figure is about. */
  readonly sites?: readonly string[];
  /** Set if the error of an estimate could change the rank of the design, so that only a measurement can decide. */
  readonly isUndecided?: true;
  /** Set if the load has too few such operations for a p99, and the figure is their median. */
  readonly isMedian?: true;
}

/** How the promises of a design compare with the consistency that is needed. */
export interface PromiseJudgement extends Judged {
  readonly need: "consistency";
  readonly wanted: Consistency;
  readonly promised: ReadPromise;
}

/** What several failures at the same time do to a design. Only a system that asks for more than one has it. */
export interface FailuresJudgement extends Judged {
  readonly need: "failures";
  readonly wanted: number;
  readonly harm: Harm | undefined;
}

/** Whether a machine can hold its part of the data. Only a system whose data exceeds one machine has it. */
export interface StorageJudgement extends Judged {
  readonly need: "storage";
  readonly bytes: number;
  readonly limit: number;
}

/** How the estimated chance of a loss in a year compares with its limit. Only a system that has such a limit has it. */
export interface RiskJudgement extends Judged {
  readonly need: "lossAYear";
  readonly chance: number;
  readonly limit: number;
}

export type NeedJudgement = LimitJudgement | PromiseJudgement | FailuresJudgement | RiskJudgement | StorageJudgement;

/** A design on the user's machines. Its system may have another number of copies than the user's. */
export interface Deployed {
  readonly topology: Topology;
  readonly system: System;
}

/** A design with everything that a choice depends on. */
export interface Candidate extends Deployed {
  readonly guarantees: Guarantees;
  /** "replica" if reading from replicas meets more needs than reading from the primary, or leaves fewer in doubt. */
  readonly readsFrom: Reader;
  /** In the order of {@link NEEDS}. */
  readonly judgements: readonly NeedJudgement[];
  readonly cost: Figure;
  readonly yearlyLoss: YearlyLoss;
  /** Undefined if the design has not been tested. */
  readonly verdict: Verdict | undefined;
  /** Stated limits of latency that no run has tested, because the load has too few such operations for a percentile. */
  readonly untested: readonly Need[];
  /** The load of the design's runs, if that is not the system's load. */
  readonly measuredLoad?: Load;
  /** Only a system with sites has it. */
  readonly bySite?: SiteFigures | undefined;
}

export function missedBy({ judgements }: Pick<Candidate, "judgements">): NeedJudgement[] {
  return judgements.filter(({ is }) => is === "missed");
}

export function isGuarantee({ need }: { readonly need: Need }): boolean {
  return need === "lost" || need === "consistency";
}

export function doubtsOf({ judgements }: Pick<Candidate, "judgements">): LimitJudgement[] {
  return judgements.filter(
    (judgement): judgement is LimitJudgement => judgement.is === "unsure" && "figure" in judgement,
  );
}

/** Whether the measured value of a figure is beyond its limit, however robust that result is. */
export function isBeyond({ robustness }: LimitJudgement): boolean {
  return robustness?.side === "beyond";
}

/** Returns the share of the needed throughput that a design lacks; 0 if it lacks none. */
export function shortfallOf({ judgements }: Pick<Candidate, "judgements">): number {
  const rate = judgementOf({ judgements }, "rate");
  return rate === undefined ? 0 : Math.max(0, 1 - rate.figure.value / rate.limit);
}

export function judgementOf(
  { judgements }: Pick<Candidate, "judgements">,
  need: LimitJudgement["need"],
): LimitJudgement | undefined {
  return judgements.find((judgement): judgement is LimitJudgement => judgement.need === need);
}
