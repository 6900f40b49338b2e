import { expect, test, vi } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import type { Engine } from "../../../report-ui/engine-room/engine.ts";
import { LiveRun, type Take } from "../../../report-ui/playground/live-run.ts";
import { resultsOf } from "../../../report-ui/playground/results.ts";
import { newSession } from "../../../report-ui/playground/session.ts";

const engine: Engine = {
  run: async (request) => {
    const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
    return { type: "done", outcome: await carryOut(request, around) };
  },
  shrink: () => Promise.resolve({ type: "cancelled" }),
  cancel: () => undefined,
};

async function settled(live: LiveRun): Promise<Take> {
  await vi.waitUntil(() => live.take.value?.session === live.session.value, { timeout: 60_000, interval: 5 });
  return live.take.value as Take;
}

test("the cluster plays on beyond the end of its first run, and never faster than the clock", async () => {
  const live = new LiveRun(engine, newSession("single"));
  const { until } = (await settled(live)).session;
  for (let frame = 0; frame < 2_000 && live.now.value <= until; frame++) {
    const before = live.now.value;
    live.advance(100, false);
    expect(live.now.value - before).toBeLessThanOrEqual(100 * MILLISECOND);
    if (live.take.value?.session !== live.session.value) await settled(live);
  }
  expect(live.now.value).toBeGreaterThan(until);
});

test("quick acts all count and show at once; undo and an act in the past drop the later ones", async () => {
  const live = new LiveRun(engine, newSession("single"));
  await settled(live);
  const power = (): string | undefined => live.take.value?.film.at(live.moment.value).nodes[0]?.power;
  live.act({ kind: "write", key: "x" });
  live.act({ kind: "off", host: "primary" });
  await settled(live);
  expect(power()).toBe("off");
  live.undo();
  await settled(live);
  expect(power()).toBe("on");
  live.goTo(SECOND);
  live.act({ kind: "read", key: "x" });
  expect((await settled(live)).session.acts).toMatchObject([{ kind: "read" }]);
});

test("after a failover, a reader sees that asynchronous replication has lost an acknowledged write", async () => {
  const live = new LiveRun(engine, {
    ...newSession("wal-stream:async"),
    acts: [
      { at: 100 * MILLISECOND, kind: "isolate", host: "node-1" },
      { at: 200 * MILLISECOND, kind: "write", key: "x" },
      { at: 300 * MILLISECOND, kind: "off", host: "node-1" },
      { at: 400 * MILLISECOND, kind: "operate", host: "node-2", action: "promote" },
      { at: 500 * MILLISECOND, kind: "read", key: "x" },
      { at: 3_500 * MILLISECOND, kind: "read", key: "x" },
    ],
  });
  const { requestOf, replyTo } = resultsOf(await settled(live));
  expect([...replyTo.values()]).toMatchObject([{ data: { kind: "operator-done" } }]);
  expect([...requestOf.values()]).toMatchObject([
    { outcome: "ok", node: "node-1", isStale: false },
    { outcome: "unknown", code: "timeout" },
    { outcome: "ok", node: "node-2", value: undefined, isStale: true },
  ]);
});
