import { models, type CheckOptions, type HistoryModel } from "../../checkers/catalogue.ts";
import { commonFunction } from "../../checkers/formats/common-names.ts";
import { HistoryError, operationsOf, type HistoryEntry, type Operation } from "../../checkers/history.ts";
import { isEvidence, judge } from "../../checkers/judge-history.ts";
import { render } from "../../messages/render.ts";
import type { Row } from "../../checkers/results/ledger.ts";
import type { Duration } from "../../host/time.ts";
import { describeError } from "../../sim/failure.ts";
import type { OperationToRecord, Outcome } from "./api.ts";
import type { Faults } from "./faults/faults.ts";
import { demand, demandOptions, TEST } from "./options.ts";
import { completeWith, copyValue } from "./recorded-values.ts";
import type { Failure, ProgramWorld } from "./world.ts";

/** These are mistakes in the test, and no outcome of an operation. */
const MISTAKES = /^(Assertion|Reference|NotSimulated)Error$/;

const REFUSABLE: ReadonlySet<string> = new Set(["cas", "acquire", "dequeue", "pop"]);

const MAX_VIOLATIONS = 3;

/** A model has not accepted the history. */
export class CheckError extends Error {
  override readonly name = "CheckError";
  /** What is wrong, in a word that stays the same in similar runs. */
  readonly kind: string;
  /** For each operation that shows the violation, the time of its end, or of its start if it never ended. */
  readonly times: readonly Duration[];

  constructor(message: string, kind: string, times: readonly Duration[] = []) {
    super(message);
    this.kind = kind;
    this.times = times;
  }
}

/**
 * Returns the moments of the evidence for a failure, and when it was complete. A model may find something long before
 * the end.
 */
export function evidenceOf(failure: Failure | undefined): {
  readonly times: readonly Duration[];
  readonly until: Duration;
} {
  const times = failure?.error instanceof CheckError ? failure.error.times : [];
  return { times, until: times.length === 0 ? Infinity : times.reduce((a, b) => Math.max(a, b)) };
}

/** What a read finds in a store to which nothing has been written, as JSON. */
const EMPTY = /^(null|0|""|\[\]|\{\})$/;

/** A row of a simulation's ledger, which one of its seeds must close. */
export interface OwedRow extends Row<"work" | "control" | "final-read"> {
  /** Says what has happened in no seed. */
  readonly missing: string;
}

/**
 * Returns the row that asks for some data in the store. Models accept a history in which nothing was ever written,
 * although the client may just have a wrong address.
 *
 * @param isHandedOver whether the test judges the entries itself, and so may have a use for reads alone
 */
function findDataRow(entries: readonly HistoryEntry[], isHandedOver: boolean): OwedRow {
  const succeeded = entries.filter(({ type }) => type === "ok");
  const working = new Set(succeeded.map(({ f }) => f));
  const failed = entries.find(({ type, f }) => type !== "invoke" && !working.has(f));
  const hasData = succeeded.some(({ value }) => !EMPTY.test(JSON.stringify(value ?? null)));
  const hasChanged = isHandedOver || succeeded.some(({ f }) => commonFunction(f) !== "read");
  const reason = failed === undefined ? "Record the writes too." : `Its error: ${failed.error ?? ""}`;
  const missing = `in no seed did a ${failed?.f ?? "write"} succeed, or a read find anything. ${reason}`;
  return { kind: "work", name: "data", done: hasData || (hasChanged && failed === undefined), missing };
}

/** The operations that a test records. */
export class History {
  readonly entries: HistoryEntry[] = [];
  private readonly world: ProgramWorld;
  private readonly busy = new Set<number>();
  /** How many of the entries a model has seen. */
  private judged = 0;
  private readonly faults: Faults;
  /** The period without faults to which an operation belongs, by the position of its invocation. */
  private readonly periods = new Map<number, number | undefined>();
  /** Why the first result that is missing from the entries could not be recorded. */
  private unrecorded: Error | undefined;
  /** One row for each history that a model has accepted after a fault. */
  private readonly readRows: OwedRow[] = [];
  /** One row for the positive control of each history without a violation. */
  private readonly controlRows: OwedRow[] = [];

  constructor(world: ProgramWorld, faults: Faults) {
    this.world = world;
    this.faults = faults;
  }

  /** What the recorded operations owe before they prove anything. */
  get ledger(): OwedRow[] {
    if (this.entries.length === 0) return [];
    const data = findDataRow(this.entries, this.judged === Infinity);
    // Without data no control can be caught, and the row for the data says why.
    return [data, ...(data.done ? this.controlRows : []), ...this.readRows];
  }

  /** Returns the entries to a test that may judge them by itself, also those that are added later. */
  handOver(): readonly HistoryEntry[] {
    this.judged = Infinity;
    return this.entries;
  }

  /** @throws Error if there are entries that neither a model nor the test has judged */
  requireJudged(): void {
    if (this.entries.length <= this.judged) return;
    const which = this.judged === 0 ? "the recorded operations" : "the operations that went on after sim.check()";
    throw new Error(`nothing has judged ${which}: wait for all of them, and then call sim.check()`);
  }

  async record<T>(operation: OperationToRecord, action: () => T | Promise<T>): Promise<Outcome<T>> {
    demandOptions("record's first argument", operation, ["f", "key", "value", "process", "failed"]);
    const { f, key, failed, process = this.freeProcess() } = operation;
    demand(typeof f === "string", "f", 'the name of a function, such as "read"', f);
    demand(key === undefined || typeof key === "string", "key", "a string", key);
    demand(typeof action === "function", "record's second argument", "a function", action);
    demand(
      Number.isSafeInteger(process) && !this.busy.has(process),
      "process",
      "the number of a client that is free",
      process,
    );
    const value = copyValue(`the value of ${f}`, operation.value);
    const add = (fields: Pick<HistoryEntry, "type"> & Partial<HistoryEntry>): void =>
      this.add({ process, f, key, value, time: this.world.simulation.kernel.now, error: undefined, ...fields });
    const start = this.entries.length;
    const period = this.faults.periodWithoutFaults();
    const damaged = period === undefined ? [] : this.faults.damagedConnections();
    this.busy.add(process);
    add({ type: "invoke" });
    let result: T;
    try {
      result = await action();
    } catch (error) {
      if (error instanceof Error && MISTAKES.test(error.name)) throw error;
      const type = failed?.(error) === true ? "fail" : "info";
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      add({ type, error: describeError(cause) });
      // An error does not count against recovery if it may come from a connection that an earlier fault has damaged.
      if (damaged.every((end) => end.isOpen && !end.outgoing.isStalled)) this.periods.set(start, period);
      return { type, error };
    } finally {
      this.busy.delete(process);
    }
    const completion = completeWith(f, value, result, (error) => (this.unrecorded ??= error));
    const { type } = completion;
    this.periods.set(start, this.faults.periodWithoutFaults());
    if (type === "fail" || type === "info") {
      add({ ...completion, error: f === "cas" ? "mismatch" : "refused" });
      return { type, error: new Error(f === "cas" ? "the value was another" : `${f} returned false`) };
    }
    add(completion);
    return { type: "ok", value: result };
  }

  /** @throws CheckError if the history is invalid, or nothing in it can be judged */
  check(name: string, options: CheckOptions = {}): void {
    const model = models.get(name);
    demand(model !== undefined, "the model", `one of ${[...models.keys()].join(", ")}`, name);
    demandOptions(`the model ${name}`, options, [...model.options, "results"]);
    this.judged = Math.max(this.judged, this.entries.length);
    if (options.results === "check" && this.unrecorded !== undefined) throw this.unrecorded;
    const operations = operationsOf(this.entries.map((entry) => ({ ...entry, f: commonFunction(entry.f) })));
    const { verdict, violations, unknown, count, owed } = judgeRecorded(model, operations, options);
    const reason = `the model ${name} cannot judge the history: ${unknown === undefined ? "" : render(unknown)}`;
    // In one seed, faults may keep every read from finding a write. The control must be caught in some seed.
    const isBlind = owed !== undefined && operations.some((each) => each.outcome === "ok" && isEvidence(model, each));
    if (verdict === "valid" || isBlind) {
      this.controlRows.push({ kind: "control", name, done: !isBlind, missing: `in every seed, ${reason}` });
      this.oweRead(model, operations);
      return this.requireRecovery(model, operations);
    }
    const [first] = violations;
    if (first === undefined) throw new CheckError(reason, verdict);
    const sentences = violations
      .slice(0, MAX_VIOLATIONS)
      .flatMap((each) => [each, ...(each.cycle ?? [])].map(({ message }) => render(message)));
    if (count > MAX_VIOLATIONS) sentences.push(`${count - MAX_VIOLATIONS} more violations`);
    const witnesses = first.operations.flatMap((index) => operations[index] ?? []);
    const times = witnesses.map(({ invoked, completed }) => (completed === Infinity ? invoked : completed));
    throw new CheckError([`the history breaks the model ${name}`, ...sentences].join("\n  "), first.kind, times);
  }

  /** Reads from before the first fault cannot show what the faults have done. */
  private oweRead(model: HistoryModel, operations: readonly Operation[]): void {
    const [first] = this.faults.injected;
    if (first === undefined) return;
    const done = operations.some((each) => isEvidence(model, each) && isAnswered(each) && each.completed > first.time);
    const missing = "in no seed was anything read after a fault. Before sim.check(), read until that succeeds.";
    this.readRows.push({ kind: "final-read", name: "after-fault", done, missing });
  }

  /** Fails if all reads after the faults have failed. Models accept errors, so a destroyed store would pass them. */
  private requireRecovery(model: HistoryModel, operations: readonly Operation[]): void {
    const { period } = this.faults;
    const reads = operations.filter((each) => this.periods.get(each.start) === period && isEvidence(model, each));
    const last = reads.at(-1);
    if (last === undefined || reads.some(isAnswered)) return;
    const { f, error = "" } = last;
    throw new CheckError(
      `nothing could be read after the faults had ended and the nodes were up. The last ${f} failed: ${error}\n` +
        "  If the store needs time to recover, repeat the last read until it succeeds.",
      "not-recovered",
    );
  }

  private freeProcess(): number {
    let process = 0;
    while (this.busy.has(process)) process++;
    return process;
  }

  private add(entry: HistoryEntry): void {
    const { process, type, f, key, value, error = "" } = entry;
    const { journal, simulation } = this.world;
    this.entries.push(entry);
    const call = [f, key, JSON.stringify(value)].filter((part) => part !== undefined).join(" ");
    const ending = { invoke: "begins", ok: "✔", fail: `fails: ${error}`, info: `may have happened: ${error}` }[type];
    journal.noteTraced(`client ${process}`, `${call} ${ending}`);
    if (!simulation.kernel.tracing) return;
    const kind = type === "invoke" ? "client-invoked" : type === "ok" ? "client-answered" : "client-refused";
    const outcome = kind === "client-refused" ? { outcome: type === "fail" ? "failed" : "unknown", code: error } : {};
    simulation.kernel.traceWorld(TEST, {
      kind,
      process,
      op: f,
      key: key ?? "",
      value: JSON.stringify(value),
      ...outcome,
    });
  }
}

/** A lock that is taken, or a queue that is empty, has answered although the operation fails. */
function isAnswered({ f, outcome }: Operation): boolean {
  return outcome === "ok" || (outcome === "fail" && REFUSABLE.has(f));
}

/** Like `judge`, but its advice names the option of `sim.check` instead of the flag of the command. */
function judgeRecorded(...args: Parameters<typeof judge>): ReturnType<typeof judge> {
  try {
    return judge(...args);
  } catch (error) {
    if (error instanceof HistoryError)
      error.message = error.message.replaceAll(/--results (\w+)/g, '{ results: "$1" }');
    throw error;
  }
}
