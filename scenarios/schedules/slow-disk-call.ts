import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { MomentKind } from "../../runs/faults/moment.ts";
import { anyOf, begin, drawOutage, PRIMARY, inject, type Schedule } from "./schedule.ts";

const CALLS: readonly MomentKind[] = ["write-begins", "sync-begins", "sync-begins", "rename-begins"];
const TAKE_OVER = ["promote", "transfer-leader"];

/**
 * A call on a disk begins before a takeover, and takes effect after it. It is a call of the old primary, or of the first
 * node that tries to succeed it.
 */
export const slowDiskCall: Schedule = (random, { takeover }) => {
  const at = random.between(200, 600) * MILLISECOND;
  // A node whose disk is slow still answers, so the others wait for it as long as they can.
  const lasts = Math.floor((takeover * random.between(90, 150)) / 100);
  const isOfPrimary = random.chance(1, 2);
  const on = isOfPrimary ? PRIMARY : anyOf(random, "replica");
  const moment = { kind: random.pick(CALLS), nth: random.between(1, 3) };
  // A call on a shared disk is a message to its server, so delaying a few packets lets later calls overtake it.
  const sent = at + random.below(10 * MILLISECOND);
  const shared = inject(sent, 2 * MILLISECOND, on, { kind: "late-packets", delay: lasts });
  const attempt = [
    inject(at, random.below(lasts), PRIMARY, drawOutage(random)),
    ...TAKE_OVER.map((action) => inject(at, 0, on, { kind: "operator", action })),
  ];
  return {
    span: at + lasts + SECOND,
    faults: [
      // A stall of the shared disk would hold up the successor too, so that no takeover could overtake the call.
      { ...inject(at, lasts, { ...on, mount: "local" }, { kind: "disk-stall" }), moment },
      { ...shared, duringWrite: isOfPrimary },
      ...(isOfPrimary ? [] : attempt),
      ...begin(random, at + random.between(100, 500) * MILLISECOND, TAKE_OVER),
    ],
  };
};
