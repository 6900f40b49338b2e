import { heldUpTime, type FullLoad } from "../load/load.ts";
import type { LoadRequest, RecordedOperation } from "../clients/operation-log.ts";
import type { MeasuredRun, MetricGroup } from "./metric.ts";

/**
 * How many quick writes in a row show that writes work again, unless the load sets its own number. A few would not
 * suffice, because in a design with many groups a fault stops only the writes to some keys.
 */
const IN_A_ROW = 10;

/** Measures how long a fault stops the writes of a load, or of clients that repeat a write until it succeeds. */
export const returnOfWrites: MetricGroup = {
  metrics: [
    // From the first fault until the last write that it held up succeeded. 0 if every write succeeded quickly at its
    // first attempt. Without a value, writes did not work again before the load ended.
    { name: "write-return-time", unit: "ns", better: "lower" },
  ],
  measure({ load, repeatsUntilSuccess = false, operations, all, injections: [injection] }: MeasuredRun, add) {
    if (injection === undefined || (load === undefined && !repeatsUntilSuccess)) return;
    const writes = operations.filter(({ readOnly, invoked }) => !readOnly && invoked >= injection.from);
    const retried = new Set(all.filter(({ outcome }) => outcome !== "ok").flatMap(({ request }) => request ?? []));
    const returned = load === undefined ? findLastSuccess(writes) : returnOf(writes, retried, injection.from, load);
    if (returned !== undefined) add("write-return-time", returned - injection.from);
  },
};

/** Returns when the last client had its write acknowledged; undefined if one never had. */
function findLastSuccess(writes: readonly RecordedOperation[]): number | undefined {
  const lastWrites = [...new Map(writes.map((write) => [write.process, write])).values()];
  if (lastWrites.length === 0 || lastWrites.some(({ outcome }) => outcome !== "ok")) return undefined;
  return Math.max(...lastWrites.map(({ completed }) => completed));
}

/**
 * @param writes those from the fault on, in the order in which they were due
 * @param retried the requests of which an attempt failed
 */
function returnOf(
  writes: readonly RecordedOperation[],
  retried: ReadonlySet<LoadRequest>,
  from: number,
  load: FullLoad,
): number | undefined {
  const [heldUp, needed] = [heldUpTime(load), load.recovery?.writes ?? IN_A_ROW];
  // A fault may need a moment to stop anything, so a load that waits for a recovery does not trust its first writes.
  const mayEndAtOnce = load.recovery === undefined;
  // When the last write that was held up succeeded.
  let last: number | undefined;
  // A quick write with a failed attempt prolongs no outage, because each client must find the new primary once. But if
  // clients are patient, a whole failover fits into a quick write, and the first such write then marks its end.
  let firstRetried: number | undefined;
  let row = 0;
  let gaveUpAt: number | undefined;
  for (const { invoked, outcome, completed, returned, request } of writes) {
    if (outcome === "ok" && completed - invoked <= heldUp) {
      // If the previous write was given up, this one is the first sign that writes work again. But it may have gone to
      // a healthy shard, so the outage lasted at least for as long as the previous write was tried.
      if (gaveUpAt !== undefined) last = Math.max(last ?? from, completed, gaveUpAt);
      gaveUpAt = undefined;
      if (request !== undefined && retried.has(request)) firstRetried ??= completed;
      if (++row >= needed && (mayEndAtOnce || last !== undefined)) break;
      continue;
    }
    gaveUpAt = outcome === "ok" ? undefined : (returned?.time ?? invoked);
    if (outcome === "ok") last = Math.max(last ?? from, completed);
    row = 0;
  }
  return row >= needed ? (last ?? firstRetried ?? from) : undefined;
}
