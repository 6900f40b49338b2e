import { heldUpTime, type FullLoad } from "../load/load.ts";
import type { RecordedOperation } from "../operation-log.ts";
import type { MeasuredRun, MetricGroup } from "./metric.ts";

/**
 * How many quick writes in a row show that writes work again, unless the load sets its own number. A few would not
 * suffice, because in a design with many groups a fault stops only the writes to some keys.
 */
const IN_A_ROW = 10;

/** Measures how long a fault stops the writes of a load. */
export const returnOfWrites: MetricGroup = {
  metrics: [
    // From the first fault until the last write that it held up succeeded. 0 if it held up none. Without a value,
    // writes did not work again before the load ended.
    { name: "write-return-time", unit: "ns", better: "lower" },
  ],
  measure({ load, operations, strikes: [strike] }: MeasuredRun, add) {
    if (load === undefined || strike === undefined) return;
    const writes = operations.filter(({ readOnly, invoked }) => !readOnly && invoked >= strike.from);
    const returned = returnOf(writes, strike.from, load);
    if (returned !== undefined) add("write-return-time", returned - strike.from);
  },
};

/** @param writes those from the fault on, in the order in which they were due */
function returnOf(writes: readonly RecordedOperation[], from: number, load: FullLoad): number | undefined {
  const [heldUp, needed] = [heldUpTime(load), load.recovery?.writes ?? IN_A_ROW];
  // A fault may need a moment to stop anything, so a load that waits for a recovery does not trust its first writes.
  const mayEndAtOnce = load.recovery === undefined;
  let last = from;
  let row = 0;
  let gaveUpAt: number | undefined;
  for (const { invoked, outcome, completed, returned } of writes) {
    if (outcome === "ok" && completed - invoked <= heldUp) {
      // If the previous write was given up, this one is the first sign that writes work again. But it may have gone to
      // a healthy shard, so the outage lasted at least for as long as the previous write was tried.
      if (gaveUpAt !== undefined) last = Math.max(last, completed, gaveUpAt);
      gaveUpAt = undefined;
      if (++row >= needed && (mayEndAtOnce || last > from)) return last;
      continue;
    }
    gaveUpAt = outcome === "ok" ? undefined : (returned?.time ?? invoked);
    if (outcome === "ok") last = Math.max(last, completed);
    row = 0;
  }
  return row >= needed ? last : undefined;
}
