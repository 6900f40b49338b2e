import { checkKeys } from "../host/check-keys.ts";
import { checkBank } from "./bank.ts";
import { checkCausal, type CausalModel } from "./causal/causal.ts";
import { checkCounter } from "./counter.ts";
import { checkEventualCounter } from "./workloads/eventual-counter.ts";
import { byKey, HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { foundNothing, polledNothing, tooFew } from "./results/evidence.ts";
import { checkKafka } from "./kafka/kafka.ts";
import { checkLinearizable } from "./linearizability/check-linearizable.ts";
import type { LinearizabilityModel } from "./linearizability/model.ts";
import { checkLongFork } from "./long-fork.ts";
import type { Message } from "../host/text/message.ts";
import { OptionError } from "./support/option-error.ts";
import { checkOrigins } from "./causal/read-origins.ts";
import type { ResultOptions } from "./results/judge-results.ts";
import { refuseOtherTypes } from "./support/same-but-for-type.ts";
import { malformedScans, scansAsReads } from "./linearizability/scans.ts";
import { checkSessionGuarantees, SESSION_GUARANTEES, type SessionGuarantee } from "./session-guarantees.ts";
import { checkSetFull } from "./set-full.ts";
import {
  CONSISTENCY_ALIASES,
  CONSISTENCY_MODELS,
  consistencyNamed,
  type ConsistencyModel,
} from "./transactions/consistency-model.ts";
import { checkEachModel } from "./transactions/each-model.ts";
import { checkListAppend } from "./transactions/list-append.ts";
import { checkRwRegister } from "./transactions/rw-register.ts";
import { checkTotalQueue } from "./total-queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { resultOf, type CheckResult } from "./verdict.ts";
import type { CountedResult } from "./support/violation-log.ts";
import { checkComments, checkSequential } from "./visibility.ts";
import { checkSimulatedHistory } from "./workloads/simulated-history.ts";

/** Options for checking a history. Each model lists the options it supports; all support `results`. */
export interface CheckOptions extends Pick<ResultOptions, "results"> {
  /** The value of each object before the first operation. Default: depends on the model. */
  readonly init?: HistoryValue | undefined;
  /** The number of search steps after which the verdict is "unknown". Default: depends on the model. */
  readonly steps?: number | undefined;
  /** The consistency models that transactions must satisfy: one, or all of several. Default: strict serializability. */
  readonly consistency?: ConsistencyModel | readonly ConsistencyModel[] | undefined;
  /** The expected total of all bank accounts. Default: the total of `init`, or of the first read. */
  readonly total?: number | undefined;
  /** Whether bank balances may be negative. Default: false. */
  readonly negativeBalances?: boolean | undefined;
  /**
   * Whether a read of a set must return every element known before the read began. Default: false, so reads may be
   * stale.
   */
  readonly linearizable?: boolean | undefined;
  /** The number of keys in every read of a long fork history. Default: any number. */
  readonly groupSize?: number | undefined;
}

/** A verdict with the number of violations of each kind; `violations` may hold only some of them. */
export interface CountedCheckResult extends CheckResult {
  readonly count: number;
  /** The given consistency models that the history violates; undefined if there was only one to satisfy. */
  readonly brokenModels?: readonly ConsistencyModel[] | undefined;
  /** The number of changes whose results were left out of a valid verdict; undefined if there are none. */
  readonly ignoredResults?: number | undefined;
}

/** A way to check a history, under the name that its users know. */
export interface HistoryModel {
  readonly name: string;
  /** One line that says what makes a history valid. */
  readonly summary: string;
  /** The supported functions, named as in Jepsen. */
  readonly functions: readonly string[];
  /**
   * The functions of which at least one must complete as ok, because the others alone prove nothing. A transaction that
   * reads counts as a read. Default: any function will do.
   */
  readonly evidence?: readonly string[];
  /**
   * Returns a reason if the ok operations of the `evidence` functions still prove nothing, as when all reads are empty.
   */
  readonly lacks?: (evidence: readonly Operation[], options: CheckOptions) => Message | undefined;
  /** Whether the model needs to know which operations are of one process. Default: false. */
  readonly needsProcesses?: boolean;
  /** The supported options. */
  readonly options: readonly (keyof CheckOptions)[];
  /**
   * @throws HistoryError or ModelError if the value of an operation does not fit the model
   * @throws OptionError if an option has an invalid value
   * @throws BoundError if the history is too large to check
   */
  check(
    operations: readonly Operation[],
    options: CheckOptions,
  ): CheckResult & { readonly counts?: Counts } & Pick<CountedCheckResult, "brokenModels">;
}

/** The number of violations of each kind. */
type Counts = Readonly<Record<string, number>>;

/** The functions that show what an object holds. Without them, any history of a sequential object is valid. */
const OBSERVING = ["read", "get", "cas", "scan", "dequeue", "pop", "acquire"];

const linearizable = (name: LinearizabilityModel, summary: string, ...functions: string[]): HistoryModel => ({
  name,
  summary: `linearizable: ${summary}`,
  functions,
  evidence: functions.filter((f) => OBSERVING.includes(f)),
  options: ["init", "steps"],
  check: (operations, { init, steps }) => checkLinearizable(scansAsReads(operations), name, { init, steps }),
});

const eventualCounter = (name: string, summary: string, grows: boolean): HistoryModel => ({
  name,
  summary,
  functions: ["add", "read"],
  evidence: ["read"],
  options: [],
  check: (operations) => checkEventualCounter(operations, { grows }),
});

/** The name of the model that checks the histories of Faultline's own simulated runs. */
export const SIMULATED_MODEL = "faultline";

const transactions = (
  name: string,
  summary: string,
  options: readonly (keyof CheckOptions)[],
  check: (same: readonly Operation[], model: ConsistencyModel, options: CheckOptions) => CountedResult,
): HistoryModel => ({
  name,
  summary,
  functions: ["txn"],
  evidence: ["read"],
  options: ["consistency", ...options],
  check(operations, given) {
    const { consistency = "strict-serializable" } = given;
    const checkOne = (model: ConsistencyModel): CountedResult =>
      eachKey(operations, (same) => check(same, model, given));
    const [first = "", ...others] = typeof consistency === "string" ? [consistency] : consistency;
    const named = (each: string): ConsistencyModel => consistencyNamed("consistency", each);
    return typeof consistency === "string"
      ? checkOne(named(first))
      : checkEachModel([first, ...others].map(named), checkOne);
  },
});

const causal = (name: string, model: CausalModel, summary: string): HistoryModel => ({
  name,
  summary,
  functions: ["read", "write", "delete"],
  evidence: ["read"],
  needsProcesses: true,
  options: ["init"],
  check: (operations, { init }) => {
    refuseOtherTypes(operations);
    return checkCausal(operations, { model, initial: init });
  },
});

const sessions = (name: string, guarantees: readonly SessionGuarantee[], summary: string): HistoryModel => ({
  name,
  summary,
  functions: ["read", "write", "delete"],
  evidence: ["read"],
  needsProcesses: true,
  options: ["init"],
  check: (operations, { init }) => {
    refuseOtherTypes(operations);
    const unexplained = checkOrigins(operations, init);
    return unexplained.verdict === "valid"
      ? checkSessionGuarantees(operations, { guarantees, initial: init })
      : unexplained;
  },
});

const MODELS: readonly HistoryModel[] = [
  linearizable("register", "a register that is read and written", "read", "write"),
  linearizable("cas-register", "a register with compare-and-set, [from to]", "read", "write", "cas", "delete", "scan"),
  {
    ...linearizable("multi-register", "registers read and written together", "txn", "read", "write"),
    lacks: foundNothing,
  },
  linearizable("kv", "a key-value store", "get", "put", "append", "delete", "read", "write", "cas", "scan"),
  linearizable("set", "a set that is added to and read whole", "add", "read"),
  {
    ...linearizable("counter", "a counter", "add", "increment", "decrement", "read"),
    check: (operations, { init, steps }) => checkCounter(operations, { init, steps }),
  },
  eventualCounter("g-counter", "Maelstrom's growing counter: final reads return the sum of all adds", true),
  eventualCounter("pn-counter", "the same for a counter that may also shrink", false),
  linearizable("queue", "a queue, first in, first out", "enqueue", "dequeue"),
  linearizable("unordered-queue", "a queue that returns its elements in any order", "enqueue", "dequeue"),
  linearizable("stack", "a stack, last in, first out", "push", "pop"),
  linearizable("mutex", "a mutex", "acquire", "release"),
  {
    name: "bank",
    summary: "transfers between accounts: every read finds the same total",
    functions: ["read", "transfer"],
    evidence: ["read"],
    // If no total is given, the first read defines the total, so at least two reads are needed.
    lacks: (reads, { init, total }) =>
      foundNothing(reads) ?? ((init ?? total) === undefined ? tooFew(reads) : undefined),
    options: ["init", "total", "negativeBalances"],
    check: (operations, { init, total, negativeBalances }) => {
      if (init !== undefined) requireBalances(init);
      return eachKey(operations, (same) => checkBank(same, { initial: init, total, negativeBalances }));
    },
  },
  {
    name: "total-queue",
    summary: "a queue that is emptied at the end: what went in came out",
    functions: ["enqueue", "dequeue", "drain"],
    evidence: ["dequeue", "drain"],
    lacks: foundNothing,
    options: [],
    check: (operations) => checkTotalQueue(operations),
  },
  {
    name: "kafka",
    summary: "a log in partitions: messages keep their offsets, and none is lost",
    functions: ["send", "poll", "txn", "subscribe", "assign", "crash", "debug-topic-partitions"],
    evidence: ["poll", "txn"],
    lacks: polledNothing,
    options: [],
    check: (operations) => checkKafka(operations),
  },
  {
    name: "unique-ids",
    summary: "a generator of ids: none is handed out twice",
    functions: ["generate"],
    lacks: tooFew,
    options: [],
    check: (operations) => checkUniqueIds(operations),
  },
  {
    name: "set-full",
    summary: "each element of a set, from its add through every read: none is lost",
    functions: ["add", "read"],
    evidence: ["read"],
    options: ["linearizable"],
    check: (operations, { linearizable: fresh }) => checkSetFull(operations, { linearizable: fresh }),
  },
  {
    name: "comments",
    summary: "a read that returns a write returns all that completed before it, too",
    functions: ["write", "read"],
    evidence: ["read"],
    lacks: foundNothing,
    options: [],
    check: (operations) => checkComments(operations),
  },
  {
    name: "sequential",
    summary: "a read that returns a write of a process also returns its earlier ones",
    functions: ["write", "read"],
    evidence: ["read"],
    lacks: foundNothing,
    options: [],
    check: (operations) => checkSequential(operations),
  },
  {
    name: "long-fork",
    summary: "reads of several keys see writes in one order",
    functions: ["read", "write", "txn"],
    evidence: ["read"],
    lacks: foundNothing,
    options: ["groupSize"],
    check: (operations, { groupSize }) => checkLongFork(operations, { groupSize }),
  },
  transactions("list-append", "transactions that append to lists and read them, in Elle's way", [], (same, model) =>
    checkListAppend(same, { model }),
  ),
  transactions(
    "rw-register",
    "transactions that write and read registers, in Elle's way",
    ["init"],
    (same, model, { init }) => checkRwRegister(same, { model, initial: init }),
  ),
  causal("causal", "causal-consistency", "causal consistency of registers, each value written once"),
  causal("causal-memory", "causal-memory", "causal memory: moreover, each session saw all in one order"),
  causal("causal-convergence", "causal-convergence", "causal convergence: moreover, concurrent writes end alike"),
  sessions("read-your-writes", ["read-your-writes"], "a session reads what it wrote, or newer"),
  sessions("monotonic-reads", ["monotonic-reads"], "a session reads nothing older than it has read"),
  sessions("monotonic-writes", ["monotonic-writes"], "all see the writes of a session in its order"),
  sessions("writes-follow-reads", ["writes-follow-reads"], "a write is seen after what its session had read"),
  sessions("session-guarantees", SESSION_GUARANTEES, "the four before together"),
  {
    name: SIMULATED_MODEL,
    summary: "linearizable: all workloads in a file of replay --history",
    functions: ["read", "write", "delete", "cas", "scan", "add", "deposit", "transfer", "txn"],
    evidence: ["read", "cas", "scan"],
    options: ["steps"],
    check: (operations, { steps }) => checkSimulatedHistory(operations, steps),
  },
];

/** Checks each key separately. This is for histories of independent objects, as written by Jepsen's `independent`. */
function eachKey(
  operations: readonly Operation[],
  check: (same: readonly Operation[]) => CountedResult,
): CountedResult {
  if (operations.every(({ key }) => key === operations[0]?.key)) return check(operations);
  const results = [...byKey(operations).values()].map(check);
  const violations = results
    .flatMap((result) => result.violations)
    .sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0));
  const unknown = results.find((result) => result.unknown !== undefined)?.unknown;
  const counts = new Map<string, number>();
  for (const result of results) {
    for (const [kind, count] of Object.entries(result.counts)) counts.set(kind, (counts.get(kind) ?? 0) + count);
  }
  const verdict = violations.length > 0 ? "invalid" : unknown === undefined ? "valid" : "unknown";
  return {
    verdict,
    violations,
    unknown: verdict === "unknown" ? unknown : undefined,
    counts: Object.fromEntries(counts),
  };
}

function requireBalances(init: HistoryValue): void {
  try {
    checkBank([], { initial: init });
  } catch (error) {
    throw error instanceof HistoryError ? new OptionError("init", error.said) : error;
  }
}

/** Adds the checks that all models share. */
function withCommonChecks(model: HistoryModel): HistoryModel {
  return {
    ...model,
    check(operations, options = {}) {
      checkKeys(`model ${model.name}`, options, OPTION_KEYS, { synonyms: { model: "consistency" } });
      const result = model.check(operations, options);
      const malformed = model.functions.includes("scan") ? malformedScans(operations) : [];
      if (malformed.length === 0) return result;
      const violations = [...malformed, ...result.violations];
      violations.sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0));
      return { ...result, ...resultOf(violations) };
    },
  };
}

/** All models by name, in the order in which they are listed to users. */
export const models: ReadonlyMap<string, HistoryModel> = new Map(
  MODELS.map((model) => [model.name, withCommonChecks(model)]),
);

/** The consistency models for transactions, weakest first. */
export const consistencyModels: readonly ConsistencyModel[] = CONSISTENCY_MODELS;

/** The consistency models by all their names. */
export const consistencyNames: ReadonlyMap<string, ConsistencyModel> = new Map([
  ...CONSISTENCY_MODELS.map((model) => [model, model] as const),
  ...CONSISTENCY_ALIASES,
]);

const OPTION_KEYS = {
  init: 0,
  steps: 0,
  consistency: 0,
  total: 0,
  negativeBalances: 0,
  linearizable: 0,
  groupSize: 0,
  results: 0,
};
