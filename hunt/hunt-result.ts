import type { UpgradeCount } from "../runs/faults/upgrade-count.ts";
import type { Need } from "../runs/faults/needs.ts";
import type { Harm, UntestedReason } from "../runs/judge/data-outcome.ts";
import type { FindingKind, FindingName } from "../runs/scenario.ts";
import type { ProcedureCoverage } from "../report/hunt/broken-steps.ts";
import type { ChecklistResult } from "../report/hunt/checklist-result.ts";
import type { UnmetAssertion } from "../report/hunt/unmet-assertions.ts";
import type { UnreachedCode } from "../report/hunt/unreached.ts";

/** What a hunt has tested: its runs and scenarios, and the allowed harms that it found. */
export interface HuntResult {
  readonly seed: number;
  /** The number of runs that were made, of those that were asked for. */
  readonly runs: number;
  /** The number of further runs that the hunt has needed to try each basic kind of failure, and to catch its controls. */
  readonly addedRuns: number;
  /** The number of runs of each scenario. */
  readonly scenarios: Readonly<Record<string, number>>;
  /** Harm to the data that breaks no promise of the design, and the number of runs that showed it. */
  readonly allowedHarms: readonly { readonly harm: Harm; readonly runs: number; readonly beyondModel: boolean }[];
  /** How many runs could not show whether the data is safe, for each reason that occurred. */
  readonly untestedRuns: readonly { readonly reason: UntestedReason; readonly runs: number }[];
  /** The scenarios that cannot test the design. The reason is "not-possible", "beyond-model" or "no-engine". */
  readonly untried: readonly { readonly scenario: string; readonly reason: string }[];
  /** The design's actions that no run carried out: each accepts the loss of data, or was always refused or interrupted. */
  readonly untestedActions: readonly string[];
  /**
   * The finding of each known case, and the number of runs that met it. `detail` names a crash, an invariant or an
   * assertion, and `stack` has the functions by which a crash is known.
   */
  readonly known: readonly {
    readonly case: string;
    readonly kind: FindingKind;
    /** What happened to the data, if the case says more than the kind does. */
    readonly name?: FindingName;
    readonly claim?: string;
    readonly detail?: string;
    readonly stack?: readonly string[];
    /** The line of the crash, if its function is anonymous. */
    readonly line?: number;
    /** What the finding needs, if its case records that. */
    readonly needs?: Need;
    /** Present if `needs` is only an upper bound. */
    readonly mayNeedLess?: true;
    readonly runs: number;
    /** Present if the case no longer shows its finding. It then hides nothing. */
    readonly passes?: true;
  }[];
  /** The number of runs that met any known finding. Only if it is 0 did the design keep its promises. */
  readonly knownRuns: number;
  /**
   * Present only for a real server. Each of its `kinds` has the numbers of items that were `tried`, that `passed` or
   * `failed`, and that were `notReached`. A hunt from the same seed reaches the last item with `runsNeeded` runs.
   */
  readonly checklist?: ChecklistResult;
  /** Present if the hunt of a replicated model has come to its procedures, which takes more than 20 runs. */
  readonly procedures?: readonly ProcedureCoverage[];
  /** The upgrades and rollbacks that took place. Present only for a server with `upgradeFrom`. */
  readonly builds?: UpgradeCount;
  /** Present only if the hunt has measured what it reached. */
  readonly unreached?: UnreachedCode | undefined;
  /** Present only if a server has reported any assertion. */
  readonly unmetAssertions?: readonly UnmetAssertion[];
}
