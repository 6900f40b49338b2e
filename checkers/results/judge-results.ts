// The models check only the arguments of writes. Before a history is called valid, this file also checks what the
// writes returned.

import { checkCounter } from "../counter.ts";
import { describeValue } from "../support/describe-value.ts";
import { explainHuge } from "../support/huge-integers.ts";
import { HistoryError, plainOperation, type HistoryValue, type Operation } from "../history.ts";
import { checkAgainst } from "../linearizability/check-linearizable.ts";
import { scansAsReads } from "../linearizability/scans.ts";
import { msg } from "../../host/text/translatable.ts";
import { resultOf, type CheckResult, type Violation } from "../verdict.ts";
import { answeringRegister, type Meaning } from "./answering-register.ts";
import { isNews, isRefusal, tellingFunctions } from "./telling-results.ts";

export interface ResultOptions {
  readonly init?: HistoryValue | undefined;
  readonly steps?: number | undefined;
  /**
   * How to treat the values that writes return, such as the value that a put replaced. With "check", they must match
   * the state of the object. With "ignore", they are not checked. By default, a HistoryError is thrown if they may show
   * a violation.
   */
  readonly results?: "check" | "ignore" | undefined;
}

export interface JudgedResults extends CheckResult {
  /** Whether results were compared with the state of their object. */
  readonly judged: boolean;
  /** The number of results that were left out. */
  readonly ignored: number;
}

const REGISTERS: ReadonlySet<string> = new Set(["register", "cas-register", "kv"]);

const previous: Meaning = (before) => before;
const current: Meaning = (_, after) => after;
const existed: Meaning = (before) => (before === null ? 0 : 1);
const length: Meaning = (_, after) => (typeof after === "string" ? after.length : 0);

/** What the result of a function may mean, besides the value before it. */
const OTHER_MEANINGS: Readonly<Record<string, readonly Meaning[]>> = {
  delete: [existed],
  append: [current, length],
  cas: [current],
};

/**
 * Judges the results in a history that is valid without them. It stays valid if they fit one of their usual meanings.
 *
 * @throws HistoryError if they may show a violation, but `results` does not say that they tell the state
 */
export function judgeResults(model: string, operations: readonly Operation[], options: ResultOptions): JudgedResults {
  const counter = model === "counter";
  const ignores = options.results === "ignore";
  // These counters are eventually consistent, so the results of their adds may be stale.
  const isEventual = model === "g-counter" || model === "pn-counter";
  const telling = ignores || isEventual ? [] : tellingFunctions(operations, { init: options.init, counter });
  let ignored = 0;
  for (const operation of operations) if (isNews(operation) && !telling.includes(operation.f)) ignored++;
  const refusals = !ignores && REGISTERS.has(model);
  const first = operations.find((each) => (isRefusal(each) ? refusals : isNews(each) && telling.includes(each.f)));
  const valid = { ...resultOf([]), judged: first !== undefined, ignored };
  if (first === undefined) return valid;
  const [f, result] = [first.f, describeValue(first.result)];
  if (!counter && !REGISTERS.has(model)) {
    throw new HistoryError(
      first.end,
      msg`${f} returned ${result}, which may show a violation that model ${model} cannot see: add --results ignore to leave such results out`,
    );
  }
  const found = counter ? checkCounter(operations, options, countOf) : checkRegisters(operations, telling, options);
  if (found.verdict !== "invalid" || options.results === "check") {
    return { ...valid, ...explained(found, [...new Set([f, ...telling])].join(", "), operations) };
  }
  throw new HistoryError(
    first.end,
    msg`${f} returned ${result}, and the history is invalid if such results tell what the object held: if so, add --results check, and otherwise --results ignore`,
  );
}

/** Tries every combination of meanings. */
function checkRegisters(all: readonly Operation[], telling: readonly string[], options: ResultOptions): CheckResult {
  const { init = null, steps } = options;
  const keys = new Set(all.flatMap((each) => (isRefusal(each) || telling.includes(each.f) ? [each.key] : [])));
  const operations = scansAsReads(all)
    .filter(({ key }) => keys.has(key))
    .map((each) => (isRefusal(each) ? { ...plainOperation(each), outcome: "ok" as const } : each));
  // As in the model kv.
  const [hasGet, hasAppend] = ["get", "append"].map((name) => all.some(({ f }) => f === name));
  const normal = (value: HistoryValue): HistoryValue =>
    hasGet === true && value === "" ? null : hasAppend === true && typeof value === "number" ? String(value) : value;
  const combinations = telling.reduce<(readonly [string, Meaning])[][]>(
    (some, f) =>
      some.flatMap((chosen) => [previous, ...(OTHER_MEANINGS[f] ?? [])].map((one) => [...chosen, [f, one] as const])),
    [[]],
  );
  const results: CheckResult[] = [];
  for (const chosen of combinations) {
    const result = checkAgainst(answeringRegister({ init, normal, meanings: new Map(chosen) }), operations, { steps });
    if (result.verdict === "valid") return result;
    results.push(result);
  }
  return results.find(({ verdict }) => verdict === "unknown") ?? (results[0] as CheckResult);
}

function countOf({ f, outcome, result, end }: Operation): number | undefined {
  const huge = explainHuge(result);
  if (huge !== undefined) throw new HistoryError(end, huge);
  return f !== "read" && outcome === "ok" && typeof result === "number" ? result : undefined;
}

/**
 * Rewrites the messages of the linearizability search, which do not mention the results of writes and so would mislead.
 */
function explained(found: CheckResult, functions: string, operations: readonly Operation[]): CheckResult {
  const { verdict } = found;
  const violations = found.violations.map((violation): Violation => {
    const operation = operations.find(({ index }) => index === violation.operations[0]) as Operation;
    const { index: op, process, f, invoked: time } = operation;
    const params = { functions, op, process, f, time, result: describeValue(operation.result ?? operation.value) };
    return { ...violation, message: { id: "anomaly-impossible-result", params } };
  });
  const unknown = verdict === "unknown" ? { id: "unknown-results", params: { functions } } : undefined;
  return { verdict, violations, unknown };
}
