import { describe, expect, test } from "vitest";
import { lockWorkload, logWorkload, queueWorkload } from "../../../library/workloads/index.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { LEASE, lockDesign, logDesign, queueDesign } from "./stores.ts";
import { anomaliesOf, FAILED, FINAL, judgeCalls, runSeed, UNKNOWN, type Written } from "./support.ts";

describe("a queue", () => {
  const queue = queueWorkload({ redelivery: LEASE });
  const enqueue: Written = [0, "enqueue", { value: "a" }];
  const receive: Written = [5, "receive", {}, { value: "a", receipt: 1 }];
  const drained: Written = [900, "receive", {}, null, FINAL];
  const ack = (more = {}): Written => [10, "ack", { value: "a", receipt: 1 }, null, more];

  test("must deliver a message again unless an ack may have removed it", () => {
    expect(anomaliesOf(queue, [enqueue, receive, drained])).toEqual(["lost-message"]);
    expect(anomaliesOf(queue, [enqueue, receive, ack(FAILED), drained])).toEqual(["lost-message"]);
    expect(anomaliesOf(queue, [enqueue, receive, ack(), drained])).toEqual([]);
    expect(anomaliesOf(queue, [enqueue, receive, ack(UNKNOWN), drained])).toEqual([]);
  });

  test("is not excused by a receive of unknown outcome, but by a drain that did not finish", () => {
    const history: Written[] = [enqueue, [5, "receive", {}, null, UNKNOWN], drained];
    expect(anomaliesOf(queue, history)).toEqual(["lost-message"]);
    expect(anomaliesOf(queue, history, { isFinished: false })).toEqual([]);
  });

  test("may deliver or lack a message of unknown outcome, but never deliver a refused one", () => {
    const unknown: Written = [0, "enqueue", { value: "a" }, null, UNKNOWN];
    // A leader may deliver a message before it is replicated. Its producer got no confirmation, and has to send it again.
    expect(anomaliesOf(queue, [unknown, receive, drained])).toEqual([]);
    expect(anomaliesOf(queue, [[0, "enqueue", { value: "a" }, null, FAILED], receive])).toEqual(["unexpected-element"]);
  });

  test("must not deliver a message at the end that a timely ack has removed, and may do so before", () => {
    const comesAgain = (ackAt: number, more = {}): Written[] => [
      enqueue,
      [5, "receive", {}, { value: "a", receipt: 1 }, more],
      [ackAt, "ack", { value: "a", receipt: 1 }, null, more],
      [800, "receive", {}, { value: "a", receipt: 2 }, FINAL],
    ];
    expect(judgeCalls(queue, comesAgain(10, FINAL)).violations).toMatchObject([
      { anomaly: "ack-ignored", operations: [3, 2, 1], isLoss: false },
    ]);
    expect(anomaliesOf(queue, comesAgain(10))).toEqual([]);
    expect(judgeCalls(queue, comesAgain(150, FINAL))).toMatchObject({
      violations: [],
      undecided: [{ id: "workload-ack-late" }],
    });
  });

  test("has not lost a message that may wait behind one which keeps coming", () => {
    const blocked: Written = [2, "enqueue", { value: "b" }];
    const head = (at: number): Written => [at, "receive", {}, { value: "a", receipt: 1 }, FINAL];
    expect(anomaliesOf(queue, [enqueue, blocked, head(5), ack(FINAL), head(800)])).toEqual(["ack-ignored"]);
  });

  test("has shown nothing if no message came out", () => {
    expect(judgeCalls(queue, [enqueue, [5, "receive", {}]]).hasEvidence).toBe(false);
  });
});

describe("a log", () => {
  const log = logWorkload();
  const appends: Written[] = [
    [0, "append", { value: "a" }, 0],
    [5, "append", { value: "b" }, 3],
  ];
  const poll = (records: unknown[], more = {}): Written => [20, "poll", { from: 0 }, records, more];

  test("may have gaps, and its polls may lag or stay unanswered", () => {
    const verdict = judgeCalls(log, [...appends, [10, "poll", { from: 0 }, null, UNKNOWN], poll([[0, "a"]])]);
    expect(verdict).toEqual({ violations: [], undecided: [], hasEvidence: true });
  });

  test("must have each record at the end, even one that was polled before", () => {
    const history: Written[] = [...appends, [10, "poll", { from: 0 }, [[0, "a"]]], poll([[3, "b"]], FINAL)];
    expect(anomaliesOf(log, history)).toEqual(["lost-record"]);
  });

  test("is blamed for what its final polls have skipped, and not for what they have not reached", () => {
    const unfinished = (records: unknown[]) =>
      anomaliesOf(log, [...appends, poll(records, FINAL)], { isFinished: false });
    expect(unfinished([[3, "b"]])).toEqual(["skipped-record"]);
    expect(unfinished([[0, "a"]])).toEqual([]);
  });

  test("must not begin a poll after a record that it has", () => {
    const whole = [
      [0, "a"],
      [2, "b"],
    ];
    const history: Written[] = [
      [1, "append", { value: "a" }, 0],
      [3, "append", { value: "b" }, 2],
    ];
    const pollFrom = (from: number): Written[] => [
      ...history,
      [5, "poll", { from }, whole.slice(1)],
      [10, "poll", { from: 0 }, whole, FINAL],
    ];
    expect(anomaliesOf(log, pollFrom(0))).toEqual(["skipped-record"]);
    expect(anomaliesOf(log, pollFrom(1))).toEqual([]);
  });

  test("names both calls that disagree about an offset", () => {
    const { violations } = judgeCalls(log, [...appends, [10, "append", { value: "c" }, 3]]);
    expect(violations).toContainEqual(expect.objectContaining({ anomaly: "inconsistent-offsets", operations: [2, 1] }));
  });

  test("must neither go back nor invent a record", () => {
    expect(anomaliesOf(log, [...appends, [10, "append", { value: "c" }, 2]])).toEqual(["offset-went-back"]);
    expect(anomaliesOf(log, [poll([[0, "x"]])])).toEqual(["garbage-read"]);
  });
});

describe("a lock", () => {
  const lock = lockWorkload({ lease: LEASE });
  const grant = (at: number, token: number | null, more = {}): Written => [
    at,
    "acquire",
    { owner: `o${at}` },
    token,
    more,
  ];
  const release = (more = {}): Written => [10, "release", { owner: "o0", token: 1 }, null, more];

  test("has one holder until its lease ends, or a release may have freed it", () => {
    expect(anomaliesOf(lock, [grant(0, 1), grant(100, 2)])).toEqual(["two-holders"]);
    expect(anomaliesOf(lock, [grant(0, 1), release(FAILED), grant(100, 2)])).toEqual(["two-holders"]);
    expect(anomaliesOf(lock, [grant(0, 1), release(UNKNOWN), grant(100, 2)])).toEqual([]);
    expect(anomaliesOf(lock, [grant(0, 1), grant(200, 2)])).toEqual([]);
    expect(anomaliesOf(lockWorkload(), [grant(0, 1), grant(9000, 2)])).toEqual(["two-holders"]);
  });

  test("may end a lease early only by as much as a clock has drifted", () => {
    expect(anomaliesOf(lock, [grant(0, 1), grant(185, 2)])).toEqual(["two-holders"]);
    expect(anomaliesOf(lock, [grant(0, 1), grant(185, 2)], { drift: 0.1 })).toEqual([]);
  });

  test("may answer a grant after its lease, and after a later grant", () => {
    expect(anomaliesOf(lock, [grant(0, 1, { completed: 900e6, end: 1800 }), grant(300, 2)])).toEqual([]);
  });

  test("must be free at the end after a timely release of its holder", () => {
    const history = [grant(0, 1, FINAL), release(FINAL), grant(150, null, FINAL)];
    expect(judgeCalls(lock, history).violations).toMatchObject([{ anomaly: "release-ignored", operations: [2, 1, 0] }]);
  });

  test("must neither repeat a token nor go back, and must become free again", () => {
    expect(anomaliesOf(lock, [grant(0, 1), grant(300, 1)])).toEqual(["token-repeated"]);
    expect(anomaliesOf(lock, [grant(0, 2), grant(300, 1)])).toEqual(["token-went-back"]);
    expect(anomaliesOf(lock, [grant(0, 1), release(), grant(900, null, FINAL)])).toEqual(["stays-locked"]);
    expect(anomaliesOf(lockWorkload(), [grant(0, null, UNKNOWN), grant(900, null, FINAL)])).toEqual([]);
  });
});

test("a duration in milliseconds is refused, because it would pass for nanoseconds", () => {
  expect(() => queueWorkload({ redelivery: 2000 })).toThrow("'redelivery' must be from 1 ms to 1 min, in nanoseconds");
  expect(() => lockWorkload({ leese: 1e9 } as never)).toThrow("did you mean 'lease'?");
});

describe("under faults", { tags: ["slow"] }, () => {
  async function anomaliesIn(design: Design): Promise<unknown[]> {
    for (let seed = 1; seed <= 6; seed++) {
      const { report } = await runSeed(design, "storage-faults", seed);
      expect(report.verdict).toMatch(/holds|violated/);
      if (report.findings.length > 0) return report.findings.map(({ message }) => message.params["anomaly"]);
    }
    return [];
  }

  test("correct stores hold", async () => {
    for (const design of [queueDesign(), logDesign(), lockDesign(LEASE), lockDesign(undefined)])
      expect(await anomaliesIn(design)).toEqual([]);
  });

  test.for<[string, Design, string]>([
    ["a queue that never syncs", queueDesign("no-sync"), "lost-message"],
    ["a queue that removes what it delivers", queueDesign("forgets-received"), "lost-message"],
    ["a queue whose ack removes its head", queueDesign("acks-head"), "lost-message"],
    ["a queue that changes its messages", queueDesign("invents"), "unexpected-element"],
    ["a log that never syncs", logDesign("no-sync"), "lost-record"],
    ["a log that skips a record", logDesign("skips"), "int-poll-skip"],
    ["a log that reuses an offset", logDesign("reuses-offset"), "inconsistent-offsets"],
    ["a lock that never syncs", lockDesign(LEASE, "no-sync"), "token-repeated"],
    ["a lock that any token releases", lockDesign(LEASE, "any-release"), "two-holders"],
    ["a lock that a restart frees", lockDesign(LEASE, "free-after-restart"), "two-holders"],
    ["a lock whose lease is too short", lockDesign(LEASE, "short-lease"), "two-holders"],
    ["a lock that never expires", lockDesign(LEASE, "never-expires"), "stays-locked"],
  ])("%s is found", async ([, design, anomaly]) => {
    expect(await anomaliesIn(design)).toContain(anomaly);
  });
});
