import { describeValue } from "../support/describe-value.ts";
import type { Operation } from "../history.ts";
import type { ViolationLog } from "../support/violation-log.ts";
import type { Anomaly } from "./consistency-model.ts";
import type { RegisterHistory, RegisterStep, Version } from "./register-history.ts";
import { someOf } from "./some-of.ts";
import { itemAt } from "../support/lookup.ts";

/** Finds anomalies in single transactions and versions, without the order of transactions. */
export function findRegisterAnomalies(
  history: RegisterHistory,
  forbidden: ReadonlySet<Anomaly>,
  log: ViolationLog,
): void {
  history.transactions.forEach(({ outcome }, number) => {
    if (outcome === "ok") judgeTransaction(history, number, forbidden, log);
  });
  if (forbidden.has("lost-update")) findLostUpdates(history, log);
}

function judgeTransaction(
  { transactions, steps, versions, keys }: RegisterHistory,
  number: number,
  forbidden: ReadonlySet<Anomaly>,
  log: ViolationLog,
): void {
  const reader = transactions[number] as Operation;
  const about = { transaction: reader.index, process: reader.process, time: reader.invoked };
  const report = (kind: Anomaly, id: string, { key, value, writer }: Version, more: Record<string, string> = {}) => {
    if (!forbidden.has(kind)) return;
    const other = writer === number ? undefined : transactions[writer];
    log.add(kind, () => ({
      operations: other === undefined ? [reader.index] : [reader.index, other.index],
      message: {
        id: `anomaly-${id}`,
        params: {
          ...about,
          key: describeValue(keys[key]),
          value: describeValue(value),
          ...(other === undefined ? {} : { other: other.index, otherProcess: other.process }),
          ...more,
        },
      },
    }));
  };
  // For each key: the version that the transaction has read or written last, and the one that it has written last.
  const state = new Map<number, number>();
  const written = new Map<number, number>();
  const isInternal = forbidden.has("internal");
  for (const [at, { f, key, version }] of (steps[number] as readonly RegisterStep[]).entries()) {
    const expected = itemAt(versions, (isInternal ? state : written).get(key));
    state.set(key, version);
    if (f === "write") written.set(key, version);
    const found = versions[version];
    if (f === "write" || found === undefined) continue;
    const { writer, step, intermediate, initial } = found;
    if (writer === -1 && !initial) report("garbage-read", "garbage-read", found);
    else if (writer === number && step > at) report("future-read", "future-read", found);
    else if (transactions[writer]?.outcome === "fail") report("G1a", "G1a", found);
    else if (intermediate && writer !== number) report("G1b", "G1b-register", found);
    if (expected === undefined || expected === found) continue;
    const kind = isInternal ? "internal" : "missed-own-write";
    report(kind, kind, { ...found, writer: -1 }, { expected: describeValue(expected.value) });
  }
}

/** Finds committed transactions that read the same version of a key and then both wrote that key. */
function findLostUpdates({ transactions, steps, versions, keys }: RegisterHistory, log: ViolationLog): void {
  const updates = new Map<number, number[]>();
  transactions.forEach(({ outcome }, number) => {
    if (outcome !== "ok") return;
    const touched = new Set<number>();
    for (const { f, key, version } of steps[number] as readonly RegisterStep[]) {
      const first = !touched.has(key);
      touched.add(key);
      if (!first || f !== "read" || version === -1) continue;
      if (!steps[number]?.some((step) => step.f === "write" && step.key === key)) continue;
      const by = updates.get(version);
      if (by === undefined) updates.set(version, [number]);
      else by.push(number);
    }
  });
  for (const [version, by] of updates) {
    if (by.length < 2) continue;
    const operations = by.map((number) => transactions[number] as Operation);
    const { key, value } = versions[version] as Version;
    log.add("lost-update", () => ({
      operations: operations.map(({ index }) => index),
      message: {
        id: "anomaly-lost-update",
        params: {
          transactions: someOf(operations.map(({ index }) => `T${index}`)),
          processes: someOf(operations.map(({ process }) => String(process))),
          key: describeValue(keys[key]),
          last: describeValue(value),
          from: operations.reduce((min, { invoked }) => Math.min(min, invoked), Infinity),
          to: operations.reduce((max, { completed }) => Math.max(max, completed), -Infinity),
        },
      },
    }));
  }
}
