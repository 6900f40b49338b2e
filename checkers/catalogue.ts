import { checkKeys } from "../host/check-keys.ts";
import { checkBank } from "./bank.ts";
import { checkCausal, type CausalModel } from "./causal/causal.ts";
import type { Control } from "./controls/control.ts";
import {
  ABORTED_READ,
  LOST_BEFORE_RESULTS,
  LOST_INITIAL_VALUE,
  LOST_MESSAGES,
  LOST_WRITES,
} from "./controls/lost-writes.ts";
import {
  CIRCULAR_READS,
  DUPLICATE_ID,
  HALF_TRANSFER,
  LONG_FORK,
  MISSING_PREDECESSOR,
  SWAPPED_RESULTS,
  TWO_HOLDERS,
} from "./controls/wrong-answers.ts";
import { checkCounter } from "./counter.ts";
import { checkEventualCounter } from "./workloads/eventual-counter.ts";
import { byKey, HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { countPolled, countReadBack, type Contents, type ReadBack } from "./results/read-back.ts";
import type { Evidence } from "./results/require-evidence.ts";
import { checkKafka } from "./kafka/kafka.ts";
import { checkLinearizable } from "./linearizability/check-linearizable.ts";
import type { LinearizabilityModel } from "./linearizability/model.ts";
import { checkLongFork } from "./long-fork.ts";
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
import { checkTotalQueue, drainsAsDequeues } from "./total-queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { resultOf, type CheckResult } from "./verdict.ts";
import type { CountedResult } from "./support/violation-log.ts";
import { checkComments, checkSequential } from "./visibility.ts";
import { checkSimulatedHistory, countSimulatedReadBack } from "./workloads/simulated-history.ts";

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
export interface CountedCheckResult extends CheckResult, Evidence {
  readonly count: number;
  /** The given consistency models that the history violates; undefined if there was only one to satisfy. */
  readonly brokenModels?: readonly ConsistencyModel[] | undefined;
  /** The number of changes whose results were left out of a valid verdict; undefined if there are none. */
  readonly ignoredResults?: number | undefined;
  /** How often the history shows each anomaly that the model allows; undefined if it shows none. */
  readonly allowed?: Allowed | undefined;
}

/** The anomalies that a model counts, although it allows them. */
export interface Allowed {
  /** Values that came out of a queue more often than they went in. */
  readonly duplicates?: number;
  /** Elements of a set that a read missed for a while. */
  readonly staleElements?: number;
  /** Reads that may return anything, because they are not marked as final. */
  readonly unjudgedReads?: number;
}

/** A way to check a history, under the name that its users know. */
export interface HistoryModel {
  readonly name: string;
  /** One line that says what makes a history valid. */
  readonly summary: string;
  /** The supported functions, named as in Jepsen. */
  readonly functions: readonly string[];
  /**
   * The functions that show what the store holds. A transaction that reads counts as a read. Default: all functions.
   */
  readonly evidence?: readonly string[];
  /** The positive controls, of which one must be caught. Default: a copy that has lost its acknowledged writes. */
  readonly controls?: readonly [Control, ...Control[]];
  /** Counts the acknowledged writes that were read back, if a read shows single writes. */
  readonly countReadBack?: (operations: readonly Operation[]) => ReadBack | undefined;
  /** Whether the model takes values of the form [key, value] as they are. Default: false. */
  readonly takesPairs?: boolean;
  /** Whether the model needs to know which operations are of one process. Default: false. */
  readonly needsProcesses?: boolean;
  /** The supported options. */
  readonly options: readonly (keyof CheckOptions)[];
  /**
   * Looks for violations. Use `judge` for a verdict, because a history without a violation may still prove nothing.
   *
   * @throws HistoryError or ModelError if the value of an operation does not fit the model
   * @throws OptionError if an option has an invalid value
   * @throws BoundError if the history is too large to check
   */
  check(
    operations: readonly Operation[],
    options: CheckOptions,
  ): CheckResult & { readonly counts?: Counts } & Pick<CountedCheckResult, "brokenModels" | "allowed">;
}

/** The number of violations of each kind. */
type Counts = Readonly<Record<string, number>>;

/** The functions that show what an object holds. Without them, any history of a sequential object is valid. */
const OBSERVING = ["read", "get", "cas", "scan", "dequeue", "pop", "drain", "acquire"];

/** Returns the field of a model whose reads return what was written. */
const reading = (contents: Contents): Pick<HistoryModel, "countReadBack"> => ({
  countReadBack: (operations) => countReadBack(operations, contents),
});

const linearizable = (name: LinearizabilityModel, summary: string, ...functions: string[]): HistoryModel => ({
  name,
  summary: `linearizable: ${summary}`,
  functions,
  evidence: functions.filter((f) => OBSERVING.includes(f)),
  options: ["init", "steps"],
  check: (operations, { init, steps }) => checkLinearizable(scansAsReads(operations), name, { init, steps }),
});

/** Returns a linearizable model whose reads return single values. */
const ofValues = (...definition: Parameters<typeof linearizable>): HistoryModel => ({
  ...linearizable(...definition),
  ...reading("value"),
});

/** Returns such a model of registers, whose changes may return what they have replaced. */
const ofRegisters = (...definition: Parameters<typeof linearizable>): HistoryModel => ({
  ...ofValues(...definition),
  controls: [LOST_WRITES, LOST_BEFORE_RESULTS, LOST_INITIAL_VALUE],
});

const eventualCounter = (name: string, summary: string, grows: boolean): HistoryModel => ({
  name,
  summary,
  functions: ["add", "read"],
  evidence: ["read"],
  options: [],
  check(operations) {
    const unjudged = operations.filter(({ f, outcome, final }) => f === "read" && outcome === "ok" && final !== true);
    return { ...checkEventualCounter(operations, { grows }), allowed: { unjudgedReads: unjudged.length } };
  },
});

/** The name of the model that checks the histories of Faultline's own simulated runs. */
export const SIMULATED_MODEL = "faultline";

const transactions = (
  name: string,
  summary: string,
  contents: Contents,
  options: readonly (keyof CheckOptions)[],
  check: (same: readonly Operation[], model: ConsistencyModel, options: CheckOptions) => CountedResult,
): HistoryModel => ({
  name,
  summary,
  functions: ["txn"],
  evidence: ["read"],
  ...reading(contents),
  controls: [LOST_WRITES, CIRCULAR_READS],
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
  ...reading("value"),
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
  ...reading("value"),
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
  ofRegisters("register", "a register that is read and written", "read", "write"),
  ofRegisters("cas-register", "a register with compare-and-set, [from to]", "read", "write", "cas", "delete", "scan"),
  {
    ...linearizable("multi-register", "registers read and written together", "txn", "read", "write"),
    ...reading("entries"),
  },
  ofRegisters("kv", "a key-value store", "get", "put", "append", "delete", "read", "write", "cas", "scan"),
  { ...linearizable("set", "a set that is added to and read whole", "add", "read"), ...reading("elements") },
  {
    ...linearizable("counter", "a counter", "add", "increment", "decrement", "read"),
    controls: [LOST_WRITES, SWAPPED_RESULTS],
    check: (operations, { init, steps }) => checkCounter(operations, { init, steps }),
  },
  eventualCounter("g-counter", "Maelstrom's growing counter: final reads return the sum of all adds", true),
  eventualCounter("pn-counter", "the same for a counter that may also shrink", false),
  ofValues("queue", "a queue, first in, first out", "enqueue", "dequeue"),
  {
    ...ofValues("unordered-queue", "a queue that returns its elements in any order", "enqueue", "dequeue", "drain"),
    check: (operations, { init, steps }) =>
      checkLinearizable(drainsAsDequeues(operations, init), "unordered-queue", { init, steps }),
  },
  ofValues("stack", "a stack, last in, first out", "push", "pop"),
  { ...linearizable("mutex", "a mutex", "acquire", "release"), controls: [TWO_HOLDERS] },
  {
    name: "bank",
    summary: "transfers between accounts: every read finds the same total",
    functions: ["read", "transfer"],
    evidence: ["read"],
    controls: [HALF_TRANSFER],
    options: ["init", "total", "negativeBalances"],
    check: (operations, { init, total, negativeBalances }) => {
      if (init !== undefined) requireBalances(init);
      return eachKey(operations, (same) => checkBank(same, { initial: init, total, negativeBalances }));
    },
  },
  {
    name: "total-queue",
    summary: "a queue that is emptied at the end: what went in came out, perhaps twice",
    functions: ["enqueue", "dequeue", "drain"],
    evidence: ["dequeue", "drain"],
    ...reading("value"),
    options: [],
    check(operations) {
      const result = checkTotalQueue(operations);
      return { ...result, allowed: { duplicates: result.duplicated } };
    },
  },
  {
    name: "kafka",
    summary: "a log in partitions: messages keep their offsets, and none is lost",
    functions: ["send", "poll", "txn", "subscribe", "assign", "crash", "debug-topic-partitions"],
    evidence: ["poll", "txn"],
    controls: [LOST_MESSAGES],
    countReadBack: countPolled,
    options: [],
    check: (operations) => checkKafka(operations),
  },
  {
    name: "unique-ids",
    summary: "a generator of ids: none is handed out twice",
    functions: ["generate"],
    controls: [DUPLICATE_ID],
    options: [],
    check: (operations) => checkUniqueIds(operations),
  },
  {
    name: "set-full",
    summary: "each element of a set, from its add through every read: none is lost",
    functions: ["add", "read"],
    evidence: ["read"],
    ...reading("elements"),
    options: ["linearizable"],
    check(operations, { linearizable: fresh }) {
      const result = checkSetFull(operations, { linearizable: fresh });
      return { ...result, allowed: { staleElements: fresh === true ? 0 : result.stale.length } };
    },
  },
  {
    name: "comments",
    summary: "a read that returns a write returns all that completed before it, too",
    functions: ["write", "read"],
    evidence: ["read"],
    ...reading("elements"),
    options: [],
    check: (operations) => checkComments(operations),
  },
  {
    name: "sequential",
    summary: "a read that returns a write of a process also returns its earlier ones",
    functions: ["write", "add", "read"],
    evidence: ["read"],
    controls: [MISSING_PREDECESSOR],
    takesPairs: true,
    options: [],
    check: (operations) => checkSequential(operations),
  },
  {
    name: "long-fork",
    summary: "reads of several keys see writes in one order",
    functions: ["read", "write", "txn"],
    evidence: ["read"],
    controls: [LONG_FORK],
    options: ["groupSize"],
    check: (operations, { groupSize }) => checkLongFork(operations, { groupSize }),
  },
  transactions(
    "list-append",
    "transactions that append to lists and read them, in Elle's way",
    "elements",
    [],
    (same, model) => checkListAppend(same, { model }),
  ),
  transactions(
    "rw-register",
    "transactions that write and read registers, in Elle's way",
    "value",
    ["init"],
    (same, model, { init }) => checkRwRegister(same, { model, initial: init }),
  ),
  causal("causal", "causal-consistency", "causal consistency of registers, each value written once"),
  causal("causal-memory", "causal-memory", "causal memory: moreover, each session saw all in one order"),
  causal("causal-convergence", "causal-convergence", "causal convergence: moreover, concurrent writes end alike"),
  {
    ...sessions("read-your-writes", ["read-your-writes"], "a session reads what it wrote, or newer"),
    controls: [LOST_WRITES, ABORTED_READ],
  },
  sessions("monotonic-reads", ["monotonic-reads"], "a session reads nothing older than it has read"),
  sessions("monotonic-writes", ["monotonic-writes"], "all see the writes of a session in its order"),
  sessions("writes-follow-reads", ["writes-follow-reads"], "a write is seen after what its session had read"),
  sessions("session-guarantees", SESSION_GUARANTEES, "the four before together"),
  {
    name: SIMULATED_MODEL,
    summary: "linearizable: all workloads in a file of replay --history",
    functions: ["read", "write", "delete", "cas", "scan", "add", "deposit", "transfer", "txn"],
    evidence: ["read", "cas", "scan"],
    countReadBack: countSimulatedReadBack,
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
