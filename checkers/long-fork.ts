import { describeCycle, type CycleStep } from "./cycle.ts";
import { describeValue } from "./support/describe-value.ts";
import { components, cyclicComponents } from "./graph/components.ts";
import { DigraphBuilder, inducedSubgraph } from "./graph/digraph.ts";
import { shortestRing } from "./graph/shortest-ring.ts";
import { entryOfValue, HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { identityOf, isList, type Identity } from "./support/identity.ts";
import { refuseOtherType } from "./support/same-but-for-type.ts";
import { microOperationsOf, type MicroOperation } from "./transactions/micro-operation.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "./support/violation-log.ts";
import { msg } from "../host/text/translatable.ts";

/** The result, with Jepsen's counts of reads that cannot show the order of writes. */
export interface LongForkResult extends CountedResult {
  readonly reads: number;
  /** The number of reads that returned none of their keys as written. */
  readonly earlyReads: number;
  /** The number of reads that returned all of their keys as written. */
  readonly lateReads: number;
}

export interface LongForkOptions extends ReportOptions {
  /** The number of keys that every read must return. Default: reads may return any number. */
  readonly groupSize?: number | undefined;
}

const WR = 1;
const RW = 2;

/**
 * Checks for long forks: reads that saw writes happen in opposite orders. Parallel snapshot isolation allows this,
 * snapshot isolation does not (Sovran et al., "Transactional Storage for Geo-replicated Systems", 2011). The check is
 * that of Jepsen, extended to longer cycles of reads.
 *
 * Each key may be written only once. A write is a "write" with a key, or a "write" or "txn" of [["w", key, value]]. A
 * read is a "read" or "txn" of [["r", key, value], ...], or a "read" of {key: value}; null means not yet written.
 *
 * Kinds of violation: "long-fork", with the cycle, and "garbage-read" for a value that no write can have left. The time
 * is linear in the history.
 *
 * @throws HistoryError if an operation has another format, a key is written twice, a number is read as text, or a read
 *   has another number of keys
 */
export function checkLongFork(operations: readonly Operation[], options: LongForkOptions = {}): LongForkResult {
  const log = new ViolationLog(options);
  const { reads, writes } = sort(operations);
  // A history of only reads still shows in which order the writes happened.
  if (writes.size === 0) addUnrecorded(writes, reads);
  const { groupSize } = options;
  const other = reads.find(({ steps }) => groupSize !== undefined && steps.length !== groupSize);
  if (groupSize !== undefined && other !== undefined) {
    throw new HistoryError(
      entryOfValue(other.operation),
      msg`the read returned ${other.steps.length} keys, not ${groupSize}`,
    );
  }
  // Graph nodes: the reads, followed by the writes.
  const nodes = [...reads.map(({ operation }) => operation), ...[...writes.values()].map(({ operation }) => operation)];
  const numbers = new Map([...writes.keys()].map((key, at) => [key, reads.length + at]));
  const builder = new DigraphBuilder(nodes.length);
  let [earlyReads, lateReads] = [0, 0];
  reads.forEach(({ operation, steps }, reader) => {
    let seen = 0;
    for (const { key, value } of steps) {
      const write = writes.get(identityOf(key));
      if (value !== null) seen++;
      if (value === null) {
        const missed = numbers.get(identityOf(key));
        if (missed !== undefined && write?.operation.outcome !== "fail") builder.addEdge(reader, missed, RW, -1);
        continue;
      }
      const valid = write !== undefined && write.operation.outcome !== "fail" && write.value === identityOf(value);
      if (valid) builder.addEdge(numbers.get(identityOf(key)) as number, reader, WR, -1);
      else {
        if (write !== undefined) refuseOtherType(operation, identityOf(value), new Set([write.value]));
        reportGarbage(log, operation, key, value);
      }
    }
    if (seen === 0) earlyReads++;
    if (seen === steps.length) lateReads++;
  });
  const graph = builder.build();
  const keys = [...writes.values()];
  for (const members of cyclicComponents(components(graph, -1))) {
    log.add("long-fork", () => {
      // A fork has at least two reads and two writes. A shorter cycle exists only if a read contradicts itself.
      const ring = shortestRing(inducedSubgraph(graph, members), 4).map((edge) => members[edge.from] as number);
      const cycle = ring.map((from, at): CycleStep => {
        const to = ring[(at + 1) % ring.length] as number;
        const relation = from >= reads.length ? "wr" : "rw";
        const write = keys[Math.max(from, to) - reads.length] as Write;
        const ends = { from: (nodes[from] as Operation).index, to: (nodes[to] as Operation).index };
        const params = { ...ends, key: describeValue(write.key), value: describeValue(write.written) };
        return { ...ends, relation, key: params.key, message: { id: `step-${relation}`, params } };
      });
      const involved = ring.map((node) => nodes[node] as Operation);
      const readers = involved.filter((_, at) => (ring[at] as number) < reads.length);
      const about = {
        readers: readers.map(({ index }) => `T${index}`).join(", "),
        processes: readers.map(({ process }) => process).join(", "),
        from: readers.reduce((min, { invoked }) => Math.min(min, invoked), Infinity),
        to: readers.reduce((max, { completed }) => Math.max(max, completed), -Infinity),
      };
      if (keys.some(({ recorded }) => !recorded)) {
        return {
          operations: readers.map(({ index }) => index),
          message: { id: "anomaly-long-fork-reads", params: about },
        };
      }
      return {
        operations: involved.map(({ index }) => index),
        message: {
          id: "anomaly-long-fork",
          params: { cycle: describeCycle(cycle), ...about },
        },
        cycle,
      };
    });
  }
  return { ...log.result(), reads: reads.length, earlyReads, lateReads };
}

interface Read {
  readonly operation: Operation;
  readonly steps: readonly Pick<MicroOperation, "key" | "value">[];
}

interface Write {
  /** Whether the write is in the history. If not, `operation` is a read that saw its value. */
  readonly recorded: boolean;
  readonly operation: Operation;
  readonly key: HistoryValue;
  readonly written: HistoryValue;
  readonly value: Identity;
}

function sort(operations: readonly Operation[]): { reads: Read[]; writes: Map<Identity, Write> } {
  const reads: Read[] = [];
  const writes = new Map<Identity, Write>();
  for (const operation of operations) {
    if (operation.f !== "read" && operation.f !== "write" && operation.f !== "txn") continue;
    const steps = stepsOf(operation);
    const [first] = steps;
    if (first?.f === "write") {
      if (steps.length > 1)
        throw new HistoryError(entryOfValue(operation), msg`a write must have exactly one key and no other step`);
      const { key, value } = first;
      if (writes.has(identityOf(key))) {
        throw new HistoryError(
          entryOfValue(operation),
          msg`${JSON.stringify(key)} is written twice, but each key may be written only once`,
        );
      }
      writes.set(identityOf(key), { recorded: true, operation, key, written: value, value: identityOf(value) });
    } else {
      const other = steps.find(({ f }) => f !== "read");
      if (other !== undefined)
        throw new HistoryError(entryOfValue(operation), msg`a read must not contain a step with ${other.f}`);
      if (operation.outcome === "ok" && steps.length > 0) reads.push({ operation, steps });
    }
  }
  return { reads, writes };
}

/** Adds a write for each key whose value was read. */
function addUnrecorded(writes: Map<Identity, Write>, reads: readonly Read[]): void {
  for (const { operation, steps } of reads) {
    for (const { key, value } of steps) {
      if (value === null || writes.has(identityOf(key))) continue;
      writes.set(identityOf(key), { recorded: false, operation, key, written: value, value: identityOf(value) });
    }
  }
}

/** Returns the steps of a read or write in any of its forms. */
export function stepsOf(operation: Operation): MicroOperation[] {
  const { f, key, value } = operation;
  if (f === "write" && key !== undefined && !isList(value)) return [{ f, key, value: value ?? null }];
  if (isList(value)) return microOperationsOf(operation);
  if (f !== "read")
    throw new HistoryError(entryOfValue(operation), msg`${JSON.stringify(value)} is not a valid value for ${f}`);
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).map(([name, seen]) => ({ f, key: name, value: seen }));
  }
  return key === undefined ? [] : [{ f, key, value: value ?? null }];
}

function reportGarbage(
  log: ViolationLog,
  { index, process, invoked }: Operation,
  key: HistoryValue,
  value: HistoryValue,
): void {
  log.add("garbage-read", () => ({
    operations: [index],
    message: {
      id: "anomaly-garbage-read",
      params: { transaction: index, process, time: invoked, key: describeValue(key), value: describeValue(value) },
    },
  }));
}
