// @module-tag slow
import { h } from "preact";
import { expect, test } from "vitest";
import { readRaftChecks } from "../../../explain/picture/raft-checks.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { FIRST_MODE } from "../../../report-ui/challenges/challenge.ts";
import { solutionOf } from "../../../report-ui/challenges/prospects.ts";
import { LiveSession } from "../../../report-ui/engine-room/live-session.ts";
import { LastResult } from "../../../report-ui/playground/journal.tsx";
import { LiveRun, type Take } from "../../../report-ui/playground/live-run.ts";
import {
  hasAction,
  MODES,
  newSession,
  PAID,
  PAYMENTS,
  serversOf,
  type UserAction,
  type Session,
} from "../../../report-ui/playground/session.ts";
import { judged } from "../challenges/attempts.ts";
import { draw } from "../support/drawn.ts";

/** Starts a session, and counts how often its run begins. */
function start(session: Session) {
  const kept = new LiveSession(new NodeDrain());
  const counts = { runs: 0, open: 0 };
  const live = new LiveRun(
    {
      stretch: async (request) => {
        counts.open++;
        const stretch = structuredClone(await kept.stretch(structuredClone(request)));
        counts.open--;
        if (stretch.isNew) counts.runs++;
        return { type: "stretch", ...stretch };
      },
    },
    session,
  );
  const settled = async (): Promise<Take> => {
    await expect.poll(() => !live.isBehind.value && counts.open === 0, { interval: 1 }).toBe(true);
    return live.take.value as Take;
  };
  /** Does each action, and lets the cluster run for some time after it. */
  const play = (userActions: readonly UserAction[], pause: number): Promise<Take> => {
    for (const userAction of userActions) {
      live.act(userAction);
      live.skip(pause);
    }
    return settled();
  };
  return { live, counts, settled, play };
}

const WRITE: UserAction = { kind: "write", key: "x" };

test("the cluster plays on in one run, never faster than the clock, and without a client of its own", async () => {
  const { live, counts, settled } = start(newSession("single"));
  for (let frame = 0; frame < 200 && live.now.value <= 3 * SECOND; frame++) {
    await settled();
    const before = live.now.value;
    live.advance(100, false);
    expect(live.now.value - before).toBeLessThanOrEqual(100 * MILLISECOND);
  }
  expect(live.now.value).toBeGreaterThan(3 * SECOND);
  expect(live.session.value.until).toBeGreaterThanOrEqual(live.now.value + 2 * SECOND);
  expect((await settled()).film.index.operations).toEqual([]);
  expect(counts.runs).toBe(1);
});

test.each([
  { when: "while the cluster starts", state: "starting", tables: 1, says: say("en", "playground-done") },
  { when: "in quick succession", state: "playing", tables: 1, says: say("en", "playground-done") },
  { when: "during a pause", state: "paused", tables: 0, says: say("en", "playground-nothing-flushed") },
])("a write and a flush $when make $tables tables, and the page says so", async ({ state, tables, says }) => {
  const { live, settled } = start(newSession("single"));
  if (state !== "starting") await settled();
  if (state === "paused") live.pause();
  live.act(WRITE);
  live.act({ kind: "operate", action: "flush", host: "primary" });
  live.skip(SECOND);
  const { film } = await settled();
  expect(film.at(live.moment.value).nodes[0]?.stores[0]?.tables).toHaveLength(tables);
  expect(draw(h(LastResult, { live })).text).toContain(says);
});

test("the listed steps make a replica's read fail even if no time passes between the clicks", async () => {
  const design = FIRST_MODE["failed-read"];
  const { live, settled } = start(newSession(design));
  await settled();
  for (const step of solutionOf("failed-read", design)?.steps ?? []) if (step.kind !== "wait") live.act(step);
  await settled();
  const { isWon, text } = await judged("failed-read", live.session.value);
  expect(isWon, text).toBe(true);
});

test("a fault does not wait for a request, and a request waits at most a second for one that gets no answer", async () => {
  const { live, settled } = start(newSession("single"));
  await settled();
  for (const userAction of [WRITE, { kind: "suspend", host: "primary" }, WRITE, WRITE] as const) live.act(userAction);
  await settled();
  const times = live.acts.value.map(({ at }) => at);
  expect(times.slice(1).map((at, place) => at - (times[place] ?? 0))).toEqual([1, 1, SECOND + 1]);
});

test("a write right after a move has begun is sent before the move ends", async () => {
  const { live, settled, play } = start(newSession("sharded:read-index"));
  const { nodes } = (await settled()).film.at(live.moment.value);
  const leader = nodes.find(({ stores }) => stores.some(({ group = 0, role }) => group > 0 && role === "leader"));
  live.act({ kind: "operate", action: "move-shard", host: leader.host });
  const { results } = await play([WRITE], 2 * SECOND);
  expect(results.replies.get("operator-1").data.kind).toBe("operator-done");
  expect(results.requests[0].invoked).toBeLessThan(results.replies.get("operator-1").index);
});

test.for([true, false])("quick payments end as their lesson says, with playback %s", async (isPlaying) => {
  const { live, settled, play } = start(newSession("raft:read-index", 3, "payments"));
  await settled();
  live.playing.value = isPlaying;
  for (const kind of PAYMENTS) live.act({ kind, key: PAID });
  const { results, run } = await play([{ kind: "repair" }], 3 * SECOND);
  expect(results.requests.map(({ answer }) => answer?.outcome)).toEqual(["ok", "ok", "unknown", "ok"]);
  const requests = readRaftChecks(run).requestsAt(live.moment.value);
  expect(requests.filter(({ isRepeated }) => !isRepeated)).toHaveLength(4);
});

test("quick acts all count and show at once; undo and an act in the past drop the later ones", async () => {
  const { live, counts, settled } = start(newSession("single"));
  const power = (): string | undefined => live.take.value?.film.at(live.moment.value).nodes[0]?.power;
  live.skip(2 * SECOND);
  live.act(WRITE);
  live.act({ kind: "off", host: "primary" });
  await settled();
  expect([power(), counts.runs]).toEqual(["off", 1]);
  live.undo();
  await settled();
  expect(power()).toBe("on");
  live.goTo(SECOND);
  live.act({ kind: "read", key: "x" });
  await settled();
  expect(live.acts.value).toEqual([{ kind: "read", key: "x", at: SECOND + 1 }]);
});

test("a long run is repeated in parts that report progress, and only once to its end for two acts taken back", async () => {
  const { live, counts, settled, play } = start(newSession("single"));
  live.act({ kind: "busy" });
  const before = await play(
    [WRITE, { kind: "off", host: "primary" }, { kind: "on", host: "primary" }, WRITE, WRITE],
    6 * SECOND,
  );
  const [progress, kept] = [[] as (number | undefined)[], live.acts.value.slice(0, 4)];
  live.rerun.subscribe((rerun) => progress.push(rerun && rerun.reached / SECOND));
  live.undo();
  live.undo();
  const { run } = await settled();
  expect([live.acts.value, counts.runs, live.rerun.value]).toEqual([kept, 3, undefined]);
  expect(progress).toEqual([undefined, 0, 0, 5, 10, 15, undefined]);
  const earlier = ({ records }: Take["run"]) => records.filter(({ time }) => time < before.faultsFrom + 18 * SECOND);
  expect(earlier(run)).toEqual(earlier(before.run));
  // The client in the background goes on where the plan of that run ended.
  const { film } = await play([WRITE], 3 * SECOND);
  expect(film.index.operations.at(-1)?.key).toMatch(/^[ab]\d+$/);
  expect(counts.runs).toBe(3);
});

test("a reader who steps through a write can cut the power before it is acknowledged", async () => {
  const { live, counts, settled, play } = start(newSession("single"));
  live.pause();
  live.act(WRITE);
  const { film } = await settled();
  const before = film.beatOf(live.moment.value);
  live.step();
  await settled();
  expect(film.beatOf(live.moment.value)).toBe(Math.floor(before) + 1);
  const { results } = await play([{ kind: "off", host: "primary" }], 3 * SECOND);
  expect(results.requests).toMatchObject([{ answer: { outcome: "unknown" } }]);
  expect(counts.runs).toBe(1);
});

test("after a failover, a reader sees that asynchronous replication has lost an acknowledged write", async () => {
  const { results } = await start(newSession("wal-stream:async")).play(
    [
      { kind: "isolate", host: "node-1" },
      WRITE,
      { kind: "off", host: "node-1" },
      { kind: "operate", host: "node-2", action: "promote" },
      { kind: "read", key: "x" },
    ],
    3 * SECOND,
  );
  expect([...results.replies.values()]).toMatchObject([{ data: { kind: "operator-done" } }]);
  expect(results.requests).toMatchObject([
    { value: "1", answer: { outcome: "ok", node: "node-1" } },
    { value: undefined, answer: { outcome: "ok", node: "node-2", missed: "1" } },
  ]);
});

test.each(Object.values(MODES).map(([design]) => design))(
  "on %s, each node answers the read that asks it, also the first one after its restart",
  async (design) => {
    const session = newSession(design);
    const { nodes } = serversOf(session);
    const reads = nodes.map((from): UserAction => ({ kind: "read", key: "x", from }));
    const { play } = start(session);
    await play([WRITE], 2 * SECOND);
    await play(reads, 100 * MILLISECOND);
    const host = nodes.at(-1) ?? "";
    await play([{ kind: "off", host }], SECOND);
    await play([{ kind: "on", host }], 5 * SECOND);
    const { results } = await play(reads, 100 * MILLISECOND);
    expect(results.requests.slice(1)).toMatchObject(
      [...nodes, ...nodes].map((node) => ({ value: "1", answer: { outcome: "ok", node, missed: undefined } })),
    );
  },
);

test.for([
  "shared-disk:careful",
  "wal-stream:semi",
  "wal-stream:semi:supervised",
  "raft:read-index",
  "sharded:read-index",
])("on %s, the first read after a failover is answered", async (design) => {
  const session = newSession(design);
  const [host = "", next = ""] = serversOf(session).nodes;
  const failover: UserAction[] = hasAction(session, "promote")
    ? [{ kind: "operate", host: next, action: "promote" }]
    : [];
  const { play } = start(session);
  await play([WRITE, { kind: "off", host }], 2 * SECOND);
  // A supervised primary serves only once the lease of the former one has run out.
  await play(failover, (design.endsWith("supervised") ? 45 : 4) * SECOND);
  const { results } = await play([{ kind: "read", key: "x" }], SECOND);
  expect(results.requests[1]).toMatchObject({ value: "1", answer: { outcome: "ok" } });
});

test.for(Object.values(MODES).flat())(
  "on %s, a flush makes a table, and a compaction moves it down",
  async (design) => {
    const { live, play } = start(newSession(design));
    const [host = ""] = serversOf(live.session.value).nodes;
    const levelsAfter = async (action: string): Promise<unknown> => {
      const { film } = await play([WRITE, { kind: "operate", host, action }], 300 * MILLISECOND);
      const tables = film.at(live.moment.value).nodes[0]?.stores.flatMap((store) => store.tables);
      return tables?.filter(({ state, values }) => state === "live" && values.length > 0).map(({ level }) => level);
    };
    expect([await levelsAfter("flush"), await levelsAfter("compact")]).toEqual([[0], [1]]);
  },
);

test("a flush is refused by a node that only reads or is down, and ends with a power loss", async () => {
  const flush = (host: string): UserAction => ({ kind: "operate", host, action: "flush" });
  const { play } = start(newSession("shared-disk:as-written"));
  await play([WRITE, flush("replica-1")], SECOND);
  await play([flush("primary")], MILLISECOND);
  const { results } = await play([{ kind: "off", host: "primary" }, flush("primary")], SECOND);
  expect([...results.replies.values()].map(({ data }) => data["code"])).toEqual([
    "read-only",
    "connection-lost",
    "unreachable",
  ]);
});

test("a message on its way is shown and can be dropped, and its connection sends it again", async () => {
  const { live, settled, play } = start(newSession("single"));
  live.pause();
  await play([WRITE], SECOND);
  const { film } = await play([WRITE], 0);
  for (let step = 0; step < 5 && film.at(live.moment.value).messages.length === 0; step++) {
    live.step();
    await settled();
  }
  const packet = Number(film.at(live.moment.value).messages[0]?.sent.data["number"]);
  live.freeze();
  const { run, results } = await play([{ kind: "drop", host: "primary", packet }], 100 * MILLISECOND);
  const own = run.records.filter(({ data }) => "packet" in data && data["number"] === packet);
  expect(own.map(({ data }) => data.kind)).toEqual(["message-sent", "message-dropped"]);
  expect(results.requests[1]?.answer).toBeUndefined();
  live.skip(SECOND);
  await settled();
  expect(results.requests[1]?.answer?.outcome).toBe("ok");
});

test("a candidate among five shows one vote, then two, and with the third it is the leader", async () => {
  const { live, settled, play } = start(newSession("raft:read-index", 5));
  const { host = "" } = (await settled()).film.at(live.moment.value).nodes.find(({ role }) => role === "leader") ?? {};
  const { film } = await play([{ kind: "off", host }], 2 * SECOND);
  const stores = film.beats.flatMap((beat) => film.at(beat).nodes.flatMap((node) => node.stores));
  expect(new Set(stores.flatMap(({ role, ballots }) => (role === "candidate" ? ballots?.cast : [])))).toEqual(
    new Set([1, 2]),
  );
});
