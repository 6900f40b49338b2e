// @module-tag long
import { describe, expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, MINUTE, SECOND, type Duration } from "../../../host/time.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { failed } from "../../../topologies/index.ts";
import { hunt } from "./hunt.ts";
import { copyingQueueDesign, LEASE, lockDesign, logDesign, queueDesign } from "./stores.ts";
import { ignoring, intercept } from "./support.ts";

const always = (): boolean => true;
const afterRestart = (_count: number, { incarnation }: Host): boolean => incarnation > 1;
const afterFirst = (count: number): boolean => count > 1;
const everyThird = (count: number): boolean => count % 3 === 0;

const refusing = (design: Design, op: string): Design => intercept(design, op, () => async () => failed("busy", "no"));

/** The request of an operation takes a while to arrive. */
const delaying = (design: Design, op: string, delay: Duration): Design =>
  intercept(design, op, (handle, { clock }) => async (...given) => {
    await clock.sleep(delay);
    return handle(...given);
  });

/** An operation is answered at once, and carried out later. */
const deferring = (design: Design, op: string, delay: Duration): Design =>
  intercept(design, op, (handle, host) => async (...given) => {
    host.spawn("carry out later", async () => {
      await host.clock.sleep(delay);
      await handle(...given);
    });
    return { ok: true, value: null };
  });

/** After a restart, an operation finds nothing for a while. */
const warming = (design: Design, op: string, time: Duration): Design =>
  intercept(design, op, (handle, { clock, incarnation }) => {
    const readyAt = incarnation > 1 ? clock.monotonic() + time : 0;
    return async (...given) => (clock.monotonic() < readyAt ? { ok: true, value: null } : handle(...given));
  });

describe("a queue", () => {
  const queue = queueDesign(undefined, { redelivery: LEASE });
  const unhidden = queueDesign(undefined, { redelivery: LEASE, hides: 0 });
  const patient = queueDesign(undefined, { redelivery: MINUTE });
  const strict = queueDesign(undefined, { redelivery: LEASE, hasStrictReceipts: true });

  test.for<[string, Design, string]>([
    ["ignores acks after a restart", ignoring(queue, "ack", afterRestart), "ack-ignored"],
    ["carries out only its first ack", ignoring(queue, "ack", afterFirst), "ack-ignored"],
    ["ignores every third ack", ignoring(queue, "ack", everyThird), "ack-ignored"],
    ["ignores every ack, and hides no message", ignoring(unhidden, "ack", always), "ack-ignored"],
    ["ignores every ack, and redelivers after a minute", ignoring(patient, "ack", always), "ack-ignored"],
    ["only hides a message for longer on its ack", queueDesign("ack-extends", { redelivery: LEASE }), "ack-ignored"],
    ["cannot remove what it has recovered", queueDesign("keeps-recovered", { redelivery: LEASE }), "ack-ignored"],
    ["refuses every ack", refusing(queue, "ack"), "no-recovery"],
    ["ignores enqueues after a restart", ignoring(queue, "enqueue", afterRestart), "lost-message"],
    ["delivers nothing after a restart", ignoring(queue, "receive", afterRestart), "lost-message"],
    ["redelivers ten times too late", queueDesign(undefined, { redelivery: LEASE, hides: 10 * LEASE }), "lost-message"],
  ])("that %s is found", async ([, design, finding]) => {
    expect(await hunt(design)).toBe(finding);
  });

  test.for<[string, Design]>([
    ["stores many copies of a message after a restart", copyingQueueDesign(20)],
    ["ends a receipt with its time, a redelivery or a restart", strict],
    ["hides no message", unhidden],
    ["redelivers after a millisecond", queueDesign(undefined, { redelivery: MILLISECOND })],
    ["redelivers after a minute", patient],
    ["carries out an ack some seconds after its answer", deferring(queue, "ack", 4 * SECOND)],
    ["delivers nothing for some seconds after a restart", warming(queue, "receive", 8 * SECOND)],
    ["takes some seconds to load its old messages", queueDesign(undefined, { redelivery: LEASE, loads: 8 * SECOND })],
    ["gets its acks late, but still in time", delaying(strict, "ack", 0.75 * LEASE)],
  ])("that %s raises no alarm", async ([, design]) => {
    expect(await hunt(design)).toBe("nothing-found");
  });

  test("whose acks all come too late is neither blamed nor passed", async () => {
    expect(await hunt(delaying(strict, "ack", 2 * LEASE))).toBe("undecided");
  });
});

describe("a log", () => {
  const log = logDesign();

  test.for<[string, Design, string]>([
    [
      "ignores appends after a restart",
      ignoring(log, "append", afterRestart, (count) => 1e6 + count),
      "inconsistent-offsets",
    ],
    ["shows nothing after a restart", ignoring(log, "poll", afterRestart, () => []), "no-recovery"],
  ])("that %s is found", async ([, design, finding]) => {
    expect(await hunt(design)).toBe(finding);
  });

  test("that stops at a lost record is undecided without a promise of progress, because no poll proves the loss", async () => {
    expect(await hunt({ ...logDesign("stops-at-hole"), promises: ["workload"] })).toBe("undecided");
  });

  test("whose polls lag for some seconds raises no alarm", async () => {
    expect(await hunt(logDesign(undefined, 12 * SECOND))).toBe("nothing-found");
  });
});

describe("a lock", () => {
  const lock = lockDesign(LEASE);
  const endless = lockDesign(undefined);

  test.for<[string, Design, string]>([
    ["ignores releases after a restart", ignoring(lock, "release", afterRestart), "release-ignored"],
    ["carries out only its first release", ignoring(lock, "release", afterFirst), "release-ignored"],
    ["ignores every third release", ignoring(lock, "release", everyThird), "release-ignored"],
    ["ignores every release of a minute's lease", ignoring(lockDesign(MINUTE), "release", always), "release-ignored"],
    ["has no lease, and ignores every release", ignoring(endless, "release", always), "stays-locked"],
    ["refuses every release", refusing(lock, "release"), "no-recovery"],
    ["has no lease, and refuses every release", refusing(endless, "release"), "no-recovery"],
    ["grants nothing after a restart", ignoring(lock, "acquire", afterRestart), "stays-locked"],
    ["grants without locking after a restart", ignoring(lock, "acquire", afterRestart, (n) => 1e6 + n), "two-holders"],
    ["lasts ten times too long", lockDesign(LEASE, "long-lease"), "stays-locked"],
  ])("that %s is found", async ([, design, finding]) => {
    expect(await hunt(design)).toBe(finding);
  });

  test.for<[string, Design]>([
    ["has no lease", endless],
    ["lasts a millisecond", lockDesign(MILLISECOND)],
    ["lasts a minute", lockDesign(MINUTE)],
    ["gets each release after its lease", delaying(lock, "release", 2 * LEASE)],
    ["carries out a release a moment after its answer", deferring(lock, "release", LEASE / 2)],
    ["grants nothing for some seconds after a restart", warming(lock, "acquire", 8 * SECOND)],
  ])("that %s raises no alarm", async ([, design]) => {
    expect(await hunt(design)).toBe("nothing-found");
  });
});
