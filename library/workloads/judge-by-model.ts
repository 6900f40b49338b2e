/** Judges the history of a key by searching for an order in which a user's sequential model gives the same results. */
import type { HistoryValue } from "../../checkers/history.ts";
import { type LinearizabilityResult, checkAgainst } from "../../checkers/linearizability/check-linearizable.ts";
import { InternedMachine } from "../../checkers/linearizability/interned-machine.ts";
import { ILLEGAL } from "../../checkers/linearizability/machine.ts";
import type { Subject } from "../../checkers/linearizability/model.ts";
import { canonicalText } from "../../checkers/linearizability/value-table.ts";
import { describeCall, describeData } from "../../runs/workloads/calls.ts";
import { copyData, findNonJson } from "../../runs/workloads/plain-data.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";
import type { KeyVerdict, Workload, WorkloadCall } from "../../topologies/definition/workload.ts";
import type { SequentialModel } from "./definition.ts";
import { followsChange, toMessage, toOperation } from "./judged-calls.ts";
import { blame } from "../../runs/workloads/mistakes.ts";
import type { Operation } from "../../checkers/history.ts";

/** A step of a user's model takes about this many times as long as one of a built-in model. */
const COST_OF_STEP = 25;
/** The budget of each search that only decides whether a story needs some reads. If it runs out, they are shown. */
const STEPS_PER_OMISSION = 20_000;

/** What a step has returned. States are JSON texts, so that equal ones are found and no step can change an earlier one. */
interface StepResult {
  readonly state: string;
  /** Undefined if the result is not compared. */
  readonly value: HistoryValue | undefined;
}

type Step = (state: string, call: WorkloadCall) => StepResult;

/** @param planned the reads that plans have, whose only purpose is to be compared. Others may serve to wait for something */
export function judgeByModel<State, Request>(
  model: SequentialModel<State, Request>,
  reads: ReadonlySet<string>,
  planned: ReadonlySet<string>,
): Workload["judge"] {
  const problem = findNonJson(model.initial);
  if (problem !== undefined)
    throw new TypeError(`defineWorkload: the model's 'initial' must be JSON data, but has ${problem}`);
  const initial = JSON.stringify(model.initial);
  const step = createCheckedStep(model, reads, planned);

  return ({ history }, steps) => {
    const machine = new ModelMachine(step, initial, history, reads);
    const search = (calls: readonly WorkloadCall[], budget: number, isPrompt = false): LinearizabilityResult =>
      checkAgainst(
        { check: () => {}, observes: ({ f }) => reads.has(f), machineOf: (subject) => machine.load(subject, isPrompt) },
        calls.map((call) => toOperation(call, call.op, null)),
        { steps: budget },
      );
    const budget = Math.ceil(steps / COST_OF_STEP);
    const isContradiction = (calls: readonly WorkloadCall[]): boolean =>
      search(calls, STEPS_PER_OMISSION).verdict === "invalid";
    // Most changes of unknown outcome happen at once or never. An order of that kind is far quicker to find, and as valid.
    const hasUnknown = history.some(({ op, outcome }) => outcome === "info" && !reads.has(op));
    const prompt = hasUnknown ? search(history, budget, true) : undefined;
    const result = prompt?.verdict === "valid" ? prompt : search(history, budget);
    const violations = result.longest
      .filter(({ verdict }) => verdict === "invalid")
      .flatMap(({ unplaced, state }) =>
        history
          .filter(({ index }) => unplaced.includes(index))
          .map((culprit) => {
            const others = findContradicted(culprit, history, reads, isContradiction);
            return describeViolation(culprit, step(JSON.stringify(state), culprit), others);
          }),
      );
    return {
      violations,
      undecided: result.unknown === undefined ? [] : [result.unknown],
      hasEvidence: followsChange(history, reads, ({ op }) => machine.compared.has(op)),
    };
  };
}

/**
 * Returns the calls that a culprit contradicts, the latest first: every change that may have come before it, and the reads
 * without which some order would fit. No change is left out, because each may be part of the value that the model expects.
 */
function findContradicted(
  culprit: WorkloadCall,
  history: readonly WorkloadCall[],
  reads: ReadonlySet<string>,
  isContradiction: (calls: readonly WorkloadCall[]) => boolean,
): WorkloadCall[] {
  const isRead = (call: WorkloadCall): boolean => call !== culprit && reads.has(call.op);
  let calls = history
    .filter(({ start, outcome }) => start < culprit.end && outcome !== "fail")
    // As in the search that found the culprit, a call that was still open need not have happened yet.
    .map((call): WorkloadCall => (call.end > culprit.end ? { ...call, outcome: "info", end: Infinity } : call))
    .filter((call) => call.outcome === "ok" || !isRead(call));
  // Few reads matter, so they are left out in groups, whose size is halved down to 1.
  for (let size = calls.length; size >= 1; size = Math.floor(size / 2)) {
    const remaining = calls.filter(isRead);
    for (let first = 0; first < remaining.length; first += size) {
      const omitted = new Set(remaining.slice(first, first + size));
      const fewer = calls.filter((call) => !omitted.has(call));
      if (isContradiction(fewer)) calls = fewer;
    }
  }
  return calls.filter((call) => call !== culprit).sort((a, b) => b.start - a.start);
}

function describeViolation(
  culprit: WorkloadCall,
  { value: expected = null }: StepResult,
  others: readonly WorkloadCall[],
): KeyVerdict["violations"][number] {
  const params = { call: describeCall(culprit), value: describeData(culprit.value) };
  const differs = canonicalText(expected) !== canonicalText(culprit.value);
  return {
    anomaly: "nonlinearizable",
    operations: [culprit, ...others].map(({ index }) => index),
    message: toMessage(
      differs
        ? { id: "workload-no-order-expected", params: { ...params, expected: describeData(expected) } }
        : { id: "workload-no-order", params },
    ),
    isLoss: false,
  };
}

/** Returns the model's step, which throws a TypeError that names the model at each of its mistakes. */
function createCheckedStep<State, Request>(
  model: SequentialModel<State, Request>,
  reads: ReadonlySet<string>,
  planned: ReadonlySet<string>,
): Step {
  return (before, call) => {
    const { op, key } = call;
    const refuse = (userAction: string): TypeError =>
      blame(`the model's step for ${describeCall(call)} ${userAction}`, Reflect.get(model, "step"));
    const given = JSON.parse(before) as State;
    const result: unknown = model.step(given, { op, key, ...copyData(call.arguments) } as Request);
    const isObject = Object.prototype.toString.call(result) === "[object Object]";
    if (!isObject || Object.keys(result as object).some((field) => field !== "state" && field !== "value"))
      throw refuse(`returned ${previewValue(result)}; return { state, value }, or one of them`);
    const { state = given, value = null } = result as { readonly state?: unknown; readonly value?: HistoryValue };
    const problem = findNonJson([state, value]);
    if (problem !== undefined) throw refuse(`returned ${problem}, which is not JSON data`);
    const after = JSON.stringify(state);
    const isCompared = Object.hasOwn(result as object, "value");
    if (reads.has(op) && after !== before) throw refuse("changed the state, although the operation is readOnly");
    if (planned.has(op) && !isCompared)
      throw refuse("returned no 'value', although the operation is readOnly and its weight is not 0");
    return { state: after, value: isCompared ? copyData(value) : undefined };
  };
}

/** A call, and the text that the model must give as its result; undefined if the result is unknown. */
interface CallKind {
  readonly call: WorkloadCall;
  readonly result: string | undefined;
}

class ModelMachine extends InternedMachine<CallKind> {
  /** The operations whose results the model has compared. */
  readonly compared = new Set<string>();
  private readonly takeStep: Step;
  private readonly calls: ReadonlyMap<number, WorkloadCall>;
  private readonly reads: ReadonlySet<string>;
  private readonly states: string[];
  private readonly numbers: Map<string, number>;
  private size = 0;
  private subject: Subject = { operations: [], required: 0 };
  private isPrompt = false;
  /** For each length of the current order, the latest invocation in it. */
  private latestStarts: number[] = [];

  constructor(step: Step, initial: string, history: readonly WorkloadCall[], reads: ReadonlySet<string>) {
    super();
    this.takeStep = step;
    this.calls = new Map(history.map((call) => [call.index, call]));
    this.reads = reads;
    this.states = [initial];
    this.numbers = new Map([[initial, this.initial]]);
  }

  /** @param isPrompt allows only orders in which no call overtakes one of unknown outcome that began before it */
  load(subject: Subject, isPrompt: boolean): this {
    const { operations } = subject;
    this.subject = subject;
    this.isPrompt = isPrompt;
    this.latestStarts = [-1];
    this.reset(operations.length);
    for (const [place, { index }] of operations.entries()) {
      const call = this.calls.get(index) as WorkloadCall;
      const result = call.outcome === "ok" ? canonicalText(call.value) : undefined;
      const identity = JSON.stringify([call.op, call.arguments, result]);
      this.assign(place, identity, this.reads.has(call.op), () => ({ call, result }));
    }
    return this;
  }

  override isDeadEnd(_state: number, _next: number, place: number): boolean {
    return this.isPrompt && place >= this.subject.required && this.startOf(place) < (this.latestStarts.at(-1) ?? -1);
  }

  override taken(place: number): void {
    this.latestStarts.push(Math.max(this.startOf(place), this.latestStarts.at(-1) ?? -1));
  }

  override returned(): void {
    this.latestStarts.pop();
  }

  describe(order: readonly number[]): HistoryValue {
    const last = order.reduce((state, place) => this.step(state, this.kindOf[place] as number), this.initial);
    return JSON.parse(this.states[last] as string) as HistoryValue;
  }

  protected work(before: number, { call, result }: CallKind): number {
    const { state, value } = this.takeStep(this.states[before] as string, call);
    if (value !== undefined && result !== undefined) {
      this.compared.add(call.op);
      if (canonicalText(value) !== result) return ILLEGAL;
    }
    const known = this.numbers.get(state);
    if (known !== undefined) return known;
    this.size += state.length;
    this.numbers.set(state, this.states.length);
    return this.states.push(state) - 1;
  }

  protected stateBytes(): number {
    return this.size;
  }

  private startOf(place: number): number {
    return (this.subject.operations[place] as Operation).start;
  }
}
