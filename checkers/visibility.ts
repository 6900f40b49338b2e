import { describeKey, describeValue } from "./support/describe-value.ts";
import { byKey, entryOfValue, HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { identityOf, isList, type Identity } from "./support/identity.ts";
import { msg } from "../host/text/translatable.ts";
import { refuseOtherType } from "./support/same-but-for-type.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "./support/violation-log.ts";

/**
 * Checks Jepsen's comments workload: each "write" adds a comment, and "read" returns all of them. Whoever sees a
 * comment must also see those that were complete before it was written, as strict serializability requires. Comments
 * with different keys are checked separately.
 *
 * Kinds of violation: "missing-predecessor", once for each read, and "unexpected-element" for a comment that nobody had
 * written by then, or only without success.
 *
 * @throws HistoryError if a read does not return a list, or a comment is written twice
 */
export function checkComments(operations: readonly Operation[], options: ReportOptions = {}): CountedResult {
  const log = new ViolationLog(options);
  for (const [key, same] of byKey(operations)) {
    const writes = new Map<Identity, Operation>();
    for (const write of same) {
      if (write.f !== "write" || write.outcome === "fail") continue;
      const identity = identityOf(write.value);
      if (writes.has(identity))
        throw new HistoryError(write.start, msg`${JSON.stringify(write.value)} is written twice`);
      writes.set(identity, write);
    }
    const done = [...writes.values()].filter(({ outcome }) => outcome === "ok").sort((a, b) => a.end - b.end);
    for (const read of same) {
      if (read.f !== "read" || read.outcome !== "ok") continue;
      const seen = new Set(listOf(read).map(identityOf));
      let newest: Operation | undefined;
      for (const identity of seen) {
        const write = writes.get(identity);
        if (write === undefined) refuseOtherType(read, identity, writes);
        if (write === undefined || write.start > read.end) reportUnwritten(log, read, identity);
        else if (write.start > (newest?.start ?? -1)) newest = write;
      }
      const before = newest?.start ?? -1;
      const missing = done.find(({ end, value }) => end >= before || !seen.has(identityOf(value)));
      if (newest === undefined || missing === undefined || missing.end >= before) continue;
      const found = newest;
      log.add("missing-predecessor", () => ({
        operations: [read.index, missing.index, found.index],
        message: {
          id: "anomaly-missing-predecessor",
          params: {
            key: describeKey(key),
            value: describeValue(found.value),
            missing: describeValue(missing.value),
            process: read.process,
            time: read.completed,
            known: missing.completed,
          },
        },
      }));
    }
  }
  return log.result();
}

function reportUnwritten(log: ViolationLog, read: Operation, identity: Identity): void {
  log.add("unexpected-element", () => {
    const value = describeValue(listOf(read).find((comment) => identityOf(comment) === identity));
    const params = { key: describeKey(read.key), value, process: read.process, time: read.completed };
    return { operations: [read.index], message: { id: "anomaly-unwritten-comment", params } };
  });
}

/**
 * Checks Jepsen's sequential workload: one process inserts several keys in order, and other processes read them in the
 * opposite order. A "read" returns the results, or [key, results]. Once a key was found, all that were inserted before
 * it must be found too.
 *
 * Kind of violation: "missing-predecessor", once for each read.
 *
 * @throws HistoryError if a read does not return a list
 */
export function checkSequential(operations: readonly Operation[], options: ReportOptions = {}): CountedResult {
  const log = new ViolationLog(options);
  for (const read of operations) {
    if (read.f !== "read" || read.outcome !== "ok") continue;
    const results = sequenceOf(read);
    const first = results.findIndex((result) => result !== null);
    const missing = first === -1 ? -1 : results.indexOf(null, first);
    if (missing === -1) continue;
    log.add("missing-predecessor", () => ({
      operations: [read.index],
      message: {
        id: "anomaly-missing-in-sequence",
        params: {
          value: describeValue(results[first]),
          place: first + 1,
          missing: missing + 1,
          process: read.process,
          time: read.completed,
        },
      },
    }));
  }
  return log.result();
}

/** Returns what a read of the sequential workload found, the newest key first. */
export function sequenceOf(read: Operation): readonly HistoryValue[] {
  const value = listOf(read);
  const [, second] = value;
  return value.length === 2 && isList(second) ? second : value;
}

function listOf(read: Operation): readonly HistoryValue[] {
  const { value = null } = read;
  if (value === null || isList(value)) return value ?? [];
  throw new HistoryError(entryOfValue(read), msg`the read returned ${JSON.stringify(value)}, which is not a list`);
}
