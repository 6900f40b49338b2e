import { checkKeys } from "../../host/check-keys.ts";
import { operationsOf, type HistoryEntry, type HistoryValue, type Operation } from "../history.ts";
import type { Message } from "../../host/text/message.ts";
import type { CheckResult, Violation } from "../verdict.ts";
import { explain } from "./explain.ts";
import { MODELS } from "./models/by-name.ts";
import type { LinearizabilityModel, Model } from "./model.ts";
import { partitionsOf, subjectOf, type Partition } from "./partitions.ts";
import { Search, type SearchResult } from "./search.ts";

/** Options for {@link checkLinearizable}. */
export interface LinearizabilityOptions {
  /** The value of each object before the first operation. Default: depends on the model. */
  readonly init?: HistoryValue | undefined;
  /** The maximum number of configurations to visit. Beyond it, the verdict is "unknown". Default: 20 million. */
  readonly steps?: number | undefined;
  /** The maximum memory of a search, in bytes. Beyond it, the verdict is "unknown". Default: 256 MiB. */
  readonly bytes?: number | undefined;
}

/** The longest partial linearization found for one partition of the history. */
export interface PartialLinearization {
  /** The key of the partition, in a history over several keys. */
  readonly key: string | undefined;
  readonly verdict: "invalid" | "unknown";
  /** The number of operations in the partition, including failed ones. */
  readonly operations: number;
  /** Indices of the operations, in an order in which they can have taken effect. */
  readonly order: readonly number[];
  /**
   * The index of the first operation that cannot be linearized. If the verdict is "unknown", the one at which the
   * search stopped.
   */
  readonly unplaced: readonly number[];
  /** The state of the object after these operations. */
  readonly state: HistoryValue;
}

/** The result of {@link checkLinearizable}. */
export interface LinearizabilityResult extends CheckResult {
  /** The longest order found for each partition that is not linearizable or undecided, sorted by first operation. */
  readonly longest: readonly PartialLinearization[];
  /** The number of partitions checked separately, and how many of them are undecided. */
  readonly partitions: number;
  readonly undecided: number;
  /** The total number of configurations visited. */
  readonly steps: number;
}

const DEFAULT_STEPS = 20_000_000;
const DEFAULT_BYTES = 256 * 2 ** 20;
/** The first budget, in configurations on top of one per operation, and the factor by which it grows in each round. */
const FIRST_BUDGET = 2_000;
const BUDGET_GROWTH = 8;

/**
 * Checks whether a history is linearizable: whether there is a total order in which each operation takes effect between
 * its invocation and its completion, and returns what a single sequential object would return (Herlihy and Wing,
 * "Linearizability: A Correctness Condition for Concurrent Objects", 1990). Positions in the history, not times, decide
 * which event came first. Each key is checked separately.
 *
 * An operation with outcome fail did not happen. One with outcome info may take effect at any time after its
 * invocation, or never.
 *
 * All partitions are searched in rounds with growing budgets, so that a hard partition does not delay a violation that
 * is easy to find in another one. The search ends with the first round that finds a violation, and partitions not
 * decided by then stay undecided.
 *
 * @throws ModelError if the model does not support an operation or its value
 * @throws HistoryError if the entries do not form a valid history
 */
export function checkLinearizable(
  history: readonly HistoryEntry[] | readonly Operation[],
  model: LinearizabilityModel,
  options: LinearizabilityOptions = {},
): LinearizabilityResult {
  checkKeys("checkLinearizable", options, { init: 0, steps: 0, bytes: 0 });
  return checkAgainst(MODELS[model](options.init), asOperations(history), options);
}

/** Returns the operations of a history, which may be given as entries. */
export function asOperations(history: readonly HistoryEntry[] | readonly Operation[]): readonly Operation[] {
  return isEntries(history) ? operationsOf(history) : history;
}

/** Does the same as {@link checkLinearizable} for a model that has no name of its own. */
export function checkAgainst(
  model: Model,
  operations: readonly Operation[],
  options: LinearizabilityOptions,
): LinearizabilityResult {
  return new Check(model, options).run(operations);
}

function isEntries(history: readonly HistoryEntry[] | readonly Operation[]): history is readonly HistoryEntry[] {
  const [first] = history;
  return first === undefined || "type" in first;
}

/**
 * The result of searching a partition, restricted to what was known when the entry at position `until` was recorded.
 */
interface Attempt extends SearchResult {
  readonly until: number;
}

/** The limit that ended the search. */
type Limit = "steps" | "memory";

class Check {
  private readonly search = new Search();
  private readonly model: Model;
  private readonly maxSteps: number;
  private readonly bytes: number;
  private readonly violations: Violation[] = [];
  private readonly longest = new Map<number, PartialLinearization>();
  private steps = 0;

  constructor(model: Model, { steps = DEFAULT_STEPS, bytes = DEFAULT_BYTES }: LinearizabilityOptions) {
    this.model = model;
    this.maxSteps = steps;
    this.bytes = bytes;
  }

  run(operations: readonly Operation[]): LinearizabilityResult {
    for (const operation of operations) this.model.check(operation);
    const partitions = partitionsOf(operations, this.model);
    const fits = ({ operations: same }: Partition): boolean => this.model.fitsInTurn?.(same) === true;
    let pending = [...partitions.keys()].filter((at) => !fits(partitions[at] as Partition));
    let undecided = 0;
    let limit: Limit = "memory";
    for (let budget = FIRST_BUDGET; pending.length > 0 && this.violations.length === 0; budget *= BUDGET_GROWTH) {
      const open: number[] = [];
      for (const at of pending) {
        const partition = partitions[at] as Partition;
        const attempt = this.attempt(partition, Infinity, budget + partition.operations.length);
        if (attempt.answer === "linearizable") this.longest.delete(at);
        else if (attempt.answer === "nonlinearizable") this.longest.set(at, this.reject(partition, attempt));
        else {
          this.longest.set(at, this.partialOf(partition, "unknown", attempt));
          if (attempt.answer === "steps" && this.steps < this.maxSteps) {
            open.push(at);
          } else {
            undecided++;
            if (attempt.answer === "steps") limit = "steps";
          }
        }
      }
      pending = open;
    }
    undecided += pending.length;
    const invalid = this.violations.length > 0;
    return {
      verdict: invalid ? "invalid" : undecided > 0 ? "unknown" : "valid",
      violations: this.violations.sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0)),
      unknown: invalid || undecided === 0 ? undefined : this.limitMessage(limit, undecided, partitions.length),
      longest: [...this.longest].sort(([a], [b]) => a - b).map(([, partial]) => partial),
      partitions: partitions.length,
      undecided,
      steps: this.steps,
    };
  }

  private attempt(partition: Partition, until: number, steps: number): Attempt {
    const subject = subjectOf(partition, this.model, until);
    const allowed = Math.min(steps, this.maxSteps - this.steps);
    const result = this.search.run(subject, this.model.machineOf(subject), { steps: allowed, bytes: this.bytes });
    this.steps += result.steps;
    return { ...result, until };
  }

  private reject(partition: Partition, whole: Attempt): PartialLinearization {
    const { culprit, before } = this.firstUnplaced(partition, whole);
    const partial = this.partialOf(partition, "invalid", before, culprit);
    this.violations.push(explain(this.model, partition, culprit, partial));
    return partial;
  }

  /**
   * Finds the completion that made the history non-linearizable. If a prefix of the history is linearizable, all
   * shorter prefixes are too, so a binary search works. It starts where the search of the whole partition got stuck. If
   * it runs out of budget, the result is a completion at which the history was already non-linearizable.
   */
  private firstUnplaced(
    partition: Partition,
    whole: Attempt,
  ): { readonly culprit: Operation; readonly before: Attempt } {
    const completions = partition.operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => a.end - b.end);
    let before = whole;
    let fitting = whole.completed;
    let failing = completions.length;
    // Spend at most a few times the work of the verdict itself.
    const max = this.steps + 8 * (whole.steps + FIRST_BUDGET);
    for (let stride = 1; failing - fitting > 1;) {
      const probe = Math.min(fitting + stride, (fitting + failing) >>> 1);
      const attempt = this.attempt(partition, (completions[probe - 1] as Operation).end, max - this.steps);
      if (attempt.answer === "linearizable") {
        before = attempt;
        fitting = probe;
        stride *= 2;
      } else if (attempt.answer === "nonlinearizable") {
        failing = probe;
      } else {
        break;
      }
    }
    return { culprit: completions[failing - 1] as Operation, before };
  }

  private partialOf(
    partition: Partition,
    verdict: PartialLinearization["verdict"],
    { order, until, completed }: Attempt,
    unplaced?: Operation,
  ): PartialLinearization {
    const subject = subjectOf(partition, this.model, until);
    const { operations } = subject;
    const stuck =
      unplaced ?? operations.slice(0, subject.required).sort((a, b) => a.end - b.end)[completed] ?? operations[0];
    return {
      key: partition.key,
      verdict,
      operations: partition.operations.length,
      order: order.map((at) => (operations[at] as Operation).index),
      unplaced: stuck === undefined ? [] : [stuck.index],
      state: this.model.machineOf(subject).describe(order),
    };
  }

  private limitMessage(limit: Limit, undecided: number, partitions: number): Message {
    return limit === "steps"
      ? { id: "linearizability-out-of-steps", params: { undecided, partitions, limit: this.maxSteps } }
      : { id: "linearizability-out-of-memory", params: { undecided, partitions, limit: this.bytes } };
  }
}
