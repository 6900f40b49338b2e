import * as fc from "fast-check";
import type { HistoryValue } from "../../../../checkers/history.ts";
import { OperationLog, type RecordedOperation } from "../../../../runs/clients/operation-log.ts";
import type { PlannedOperation, WorkloadKind } from "../../../../runs/plans/plan.ts";

/** One operation of a client: when it begins, takes effect and ends, and what becomes of it. */
interface Call {
  readonly kind: number;
  readonly key: "a" | "b";
  readonly ticks: readonly [begins: number, applied: number, ends: number];
  readonly fate: "ok" | "fail" | "unknown-applied" | "unknown-dropped";
  /** The number of the latest changes that a read does not see. */
  readonly lag: number;
}

/** What a store with one log of changes does. Without lag and loss, it is linearizable. */
export interface StoreScript {
  readonly calls: readonly Call[];
  /** When the store forgets the last changes of its log, and how many. */
  readonly loss: readonly [tick: number, changes: number];
}

/** All clients are done by then. */
export const HEALED = 100;

export function storeScripts({
  lag = 0,
  loss = 0,
}: {
  readonly lag?: number;
  readonly loss?: number;
}): fc.Arbitrary<StoreScript> {
  const call = fc.record({
    kind: fc.nat(5),
    key: fc.constantFrom("a", "a", "b"),
    ticks: fc.tuple(fc.nat(40), fc.nat(6), fc.nat(6)).map(([at, a, b]) => [at, at + a, at + a + b] as const),
    fate: fc.constantFrom("ok", "ok", "ok", "ok", "fail", "unknown-applied", "unknown-dropped"),
    lag: fc.nat(lag),
  });
  const script = fc.record({
    calls: fc.array(call, { minLength: 4, maxLength: 16 }),
    loss: fc.tuple(fc.nat(60), fc.nat(loss)),
  });
  return fc.noBias(script);
}

/** What clients saw of a store, and what it really did. */
export interface Played {
  readonly operations: readonly RecordedOperation[];
  /** The indexes of the changes that it forgot. */
  readonly forgotten: readonly number[];
  /** For each read, the indexes of the changes in its answer. */
  readonly seen: ReadonlyMap<number, readonly number[]>;
}

/** Carries out the calls, and then reads every key as the verifier does. */
export function play(workload: WorkloadKind, { calls, loss }: StoreScript): Played {
  let now = 0;
  const history = new OperationLog(() => now);
  const log: RecordedOperation[] = [];
  const forgotten: number[] = [];
  const seen = new Map<number, number[]>();
  const final = (["a", "b"] as const).map((key, at): Call => {
    return { kind: 0, key, ticks: [HEALED + at, HEALED + at, HEALED + at], fate: "ok", lag: 0 };
  });
  const events = [...calls, ...final].flatMap((call, process) => {
    const [operation, input] = operationOf(workload, call, process);
    const by = process < calls.length ? "client" : "verifier";
    const outcome = call.fate === "ok" || call.fate === "fail" ? call.fate : "info";
    let record: RecordedOperation;
    let value = input;
    const begin = (): void => void (record = history.begin({ process, by, workload }, { wait: 0, operation }, input));
    const apply = (): void => {
      if (record.readOnly) {
        const visible = log.slice(0, Math.max(0, log.length - call.lag));
        seen.set(
          record.index,
          visible.map(({ index }) => index),
        );
        value = answerTo(operation, visible);
      } else if (call.fate === "ok" || call.fate === "unknown-applied") {
        log.push(record);
      }
    };
    const end = (): void => history.end(record, { outcome, value, node: "node" });
    return [begin, apply, end].map((act, at) => ({ tick: call.ticks[at] ?? 0, act }));
  });
  const forget = (): void => {
    forgotten.push(...log.splice(Math.max(0, log.length - loss[1])).map(({ index }) => index));
  };
  for (const { tick, act } of [...events, { tick: loss[0], act: forget }].sort((a, b) => a.tick - b.tick)) {
    now = tick;
    act();
  }
  return { operations: history.operations, forgotten, seen };
}

/** Half of the kinds are reads. @param unique a number that no other call has */
function operationOf(workload: WorkloadKind, { kind, key }: Call, unique: number): [PlannedOperation, HistoryValue?] {
  const reads = kind < 3;
  switch (workload) {
    case "register":
      if (kind === 2)
        return [
          { op: "scan", from: "a", limit: 9 },
          { from: "a", limit: 9 },
        ];
      if (reads) return [{ op: "read", key }];
      return kind === 5 ? [{ op: "delete", key }] : [{ op: "write", key, value: `v${unique}`, bytes: 0 }, `v${unique}`];
    case "counter": {
      const delta = kind === 5 ? -unique : unique;
      return reads ? [{ op: "read-counter", key }] : [{ op: "increment", key, delta }, delta];
    }
    case "set":
      return reads ? [{ op: "read-set", key }] : [{ op: "add", key, element: unique }, unique];
    case "bank": {
      const deposit = { keys: [key], amount: unique + 1 };
      return reads ? [{ op: "read-accounts", keys: ["a", "b"] }] : [{ op: "deposit", ...deposit }, deposit];
    }
    case "list-append":
      if (reads) return [{ op: "txn", steps: [["r", key]] }, [["r", key, null]]];
      return [{ op: "txn", steps: [["append", key, unique]] }, [["append", key, unique]]];
  }
}

function answerTo(read: PlannedOperation, log: readonly RecordedOperation[]): HistoryValue {
  const inputs = (key: string): HistoryValue[] =>
    log.filter((each) => each.key === key).map(({ input }) => input ?? null);
  const sum = (amounts: readonly HistoryValue[]): number => amounts.reduce<number>((a, b) => a + Number(b), 0);
  switch (read.op) {
    case "read":
      return inputs(read.key).at(-1) ?? null;
    case "scan":
      return ["a", "b"].map((key) => [key, inputs(key).at(-1) ?? null]).filter(([, value]) => value !== null);
    case "read-counter":
      return sum(inputs(read.key));
    case "read-set":
      return (inputs(read.key) as number[]).sort((a, b) => a - b);
    case "read-accounts": {
      const deposits = log.map(({ input }) => input as { keys: string[]; amount: number });
      const balance = (key: string): number => sum(deposits.map(({ keys, amount }) => (keys[0] === key ? amount : 0)));
      return { a: balance("a"), b: balance("b") };
    }
    case "txn": {
      const steps = log.flatMap(({ input }) => input as [string, string, number][]);
      return read.steps.map(([f, key]) => [f, key, steps.filter((step) => step[1] === key).map((step) => step[2])]);
    }
    default:
      throw new Error(`${read.op} is no read`);
  }
}
