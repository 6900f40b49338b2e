// @module-tag long
import { describe, expect, test } from "vitest";
import { Film } from "../../../explain/picture/film.ts";
import type { Scene, StoreScene } from "../../../explain/picture/scene.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { failover } from "../../../scenarios/failures/failover.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { firstRun } from "../story/told.ts";
import { outcomeOf, recorded, recordedPlan } from "../support/recorded.ts";
import { findSeed } from "../../support/find-seed.ts";

function storesOf(scene: Scene, node: string | undefined): readonly StoreScene[] {
  return scene.nodes.find(({ host }) => host === node)?.stores ?? [];
}

/** Records the first run that has such an event. */
function recordedWith(scenario: string, topology: string, isWanted: (event: TraceRecord["data"]) => boolean) {
  return findSeed(
    (seed) => recorded(scenario, topology, seed),
    ({ records }) => records.some(({ data }) => isWanted(data)),
  );
}

const RUNS = [
  ["register", "single", 2],
  ["failover", "shared-disk:careful", 1],
  ["failover", "wal-stream:async", 1],
  ["register", "raft:read-index", 1],
  ["register", "sharded:read-index", 1],
] as const;

describe.each(RUNS)("the film of %s on %s, seed %i", (scenario, topology, seed) => {
  test("shows on a node each value that a client reads from it", async () => {
    const recording = await recorded(scenario, topology, seed);
    const reads = new Film(recording).operations.filter(({ op, outcome }) => op === "read" && outcome === "ok");
    expect(reads.length).toBeGreaterThan(10);
    for (const key of new Set(reads.map((read) => read.key))) {
      const film = new Film(recording, { keys: [key] });
      for (const { invoked, answered = 0, node, value } of reads.filter((read) => read.key === key).slice(-15)) {
        const during = film.beats.filter((moment) => moment >= invoked && moment <= answered);
        const isShown = during.some((moment) =>
          storesOf(film.at(moment), node).some(({ values }) => values[0]?.value === (value ?? null)),
        );
        expect(isShown, `${key} = ${value} on ${node} before record ${answered}`).toBe(true);
      }
    }
  });

  test("is recorded without changing the run", async () => {
    const plain = await outcomeOf(scenario, topology, seed, "verdict");
    const watched = await outcomeOf(scenario, topology, seed, "recording");
    expect([watched.fingerprint, watched.verdict]).toEqual([plain.fingerprint, plain.verdict]);
  });
});

test("a link is drawn as cut exactly while a partition drops what is sent over it", async () => {
  const recording = await recordedWith("failover", "wal-stream:async", (event) => event["cause"] === "rule");
  const film = new Film(recording);
  const isCut = (moment: number, from: unknown, to: unknown): boolean =>
    film.at(moment).cuts.some((cut) => cut.from === from && cut.to === to);
  const { records } = recording;
  const between = records.filter(({ data }) =>
    [data["from"], data["to"]].every((host) => film.nodes.includes(String(host))),
  );
  const dropped = between.filter(({ data }) => data["cause"] === "rule");
  const delivered = new Set(
    between.filter(({ data }) => data.kind === "message-delivered").map(({ data }) => data["number"]),
  );
  for (const { data } of between) if (data.kind === "message-held") delivered.delete(data["number"]);
  const passed = between.filter(({ data }) => data.kind === "message-sent" && delivered.has(data["number"]));
  expect(dropped.length).toBeGreaterThan(0);
  expect(dropped.filter(({ index, data }) => !isCut(index, data["from"], data["to"]))).toEqual([]);
  expect(passed.filter(({ index, data }) => isCut(index, data["from"], data["to"]))).toEqual([]);
  expect(
    film
      .at(dropped[0]?.index ?? 0)
      .sides.map(({ hosts }) => hosts.length)
      .sort((one, other) => one - other),
  ).toEqual([2, 3]);
});

test("a node without power has nothing in memory, and keeps its log", async () => {
  const recording = await recordedWith("failover", "wal-stream:async", ({ kind }) => kind === "host-lost-power");
  const film = new Film(recording);
  const { host = "", index = 0 } = recording.records.find(({ data }) => data.kind === "host-lost-power") ?? {};
  const [before] = storesOf(film.at(film.momentAt(film.beatOf(film.index.startOfStep(index)) - 1)), host);
  const [after] = storesOf(film.at(index), host);
  expect(before?.memory.length).toBeGreaterThan(0);
  expect(after).toMatchObject({ memory: [], role: "none" });
  expect(after?.log?.map((cell) => cell.index)).toEqual(before?.log?.map((cell) => cell.index));
  expect(film.at(index).nodes.find((node) => node.host === host)?.power).toBe("off");
});

test("entries that only the old primary has are stranded once another has taken over, and only then", async () => {
  const recording = await recorded("returning-primary", "wal-stream:async", 1);
  const film = new Film(recording);
  const takeover = recording.records.findLast(({ data }) => data.kind === "became-primary");
  const gone = (moment: number): number[] =>
    film
      .at(moment)
      .nodes.flatMap(({ stores }) => stores[0]?.log ?? [])
      .filter(({ state }) => state === "stranded")
      .map(({ index }) => index);
  const { index = 0, data } = takeover ?? {};
  expect(gone(film.index.startOfStep(index) - 1)).toEqual([]);
  expect(gone(index).length).toBeGreaterThan(0);
  expect(Math.min(...gone(index))).toBeGreaterThan(Number(data?.["after"]));
});

test("an entry stays stranded when the new primary trims the entry that has taken its index", async () => {
  const cells = await findSeed(listTrimmedPlaces, ({ length }) => length > 0);
  expect(cells.map(({ state }) => state)).toContain("stranded");
  expect(cells.filter(({ state }) => state === "durable")).toEqual([]);
});

/** Returns the entries of the first epoch at those indexes after the takeover that the new primary has trimmed. */
async function listTrimmedPlaces(seed: number) {
  const recording = await recorded("primary-partition", "wal-stream:semi:as-written", seed);
  const film = new Film(recording);
  const takeover = recording.records.findLast(({ data }) => data.kind === "became-primary");
  const { after } = recording.records.findLast(({ data }) => data.kind === "epoch-began").data;
  const logs = recording.stateSamples.stores.find(({ host }) => host === takeover.host).replicatedLogs;
  return logs
    .filter(({ rank }) => rank > takeover.index)
    .flatMap(({ rank, value: { first } }) =>
      film
        .at(rank + 1)
        .nodes.flatMap(({ stores }) => stores[0]?.log ?? [])
        .filter(({ index, term }) => term === 1 && index > after && index < first),
    );
}

test("the cells of Raft's log are committed as far as the node says", async () => {
  const recording = await recorded("register", "raft:read-index", 1);
  const film = new Film(recording);
  const states = recording.states.filter(
    ({ state }, place) => state?.fields["commit"] !== undefined && place % 7 === 0,
  );
  expect(states.length).toBeGreaterThan(20);
  for (const { rank, host, state } of states) {
    const [{ log = [], term } = {} as StoreScene] = storesOf(film.at(rank), host);
    expect(term).toBe(state?.fields["term"]);
    for (const { index, committed } of log.filter((cell) => cell.state === "durable")) {
      expect(committed).toBe(index <= Number(state?.fields["commit"]));
    }
  }
});

test("a table that a replica fails to read is gone from the shared disk and still in the replica's version", async () => {
  const recording = await recordedWith(
    "compaction-race",
    "shared-disk:as-written",
    ({ kind }) => kind === "table-missing",
  );
  const { host, index = 0, data } = recording.records.find((record) => record.data.kind === "table-missing") ?? {};
  const scene = new Film(recording).at(index);
  const file = scene.disks[0]?.files.find(({ path }) => path.endsWith(String(data?.["file"])));
  expect(file).toMatchObject({ state: "gone", readers: expect.arrayContaining([host]) as unknown });
  expect(storesOf(scene, host)[0]?.tables.find(({ path }) => path === file?.path)?.state).toBe("missing");
});

test("a write is in the page cache before it is durable, and a table is being written before it is in use", async () => {
  const film = new Film(await recorded("compaction-race", "single", 1));
  const stores = film.beats.slice(0, 1500).flatMap((moment) => film.at(moment).nodes[0]?.stores ?? []);
  const statesOf = (states: readonly (string | undefined)[]): unknown[] => [...new Set(states.filter(Boolean))];
  expect(statesOf(stores.map(({ log }) => log?.find(({ index }) => index === 2)?.state))).toEqual([
    "unsynced",
    "durable",
  ]);
  const first = stores.find(({ tables }) => tables.length > 0)?.tables[0]?.number;
  const life = statesOf(stores.map(({ tables }) => tables.find(({ number }) => number === first)?.state));
  expect(life).toEqual(["writing", "live", "merging", "obsolete", "deleted"]);
});

test("an upgrade that begins a new log where the old one ended loses no entry", async () => {
  const recording = await recorded("upgrade-to-raft", "upgrade:semi", 1);
  const film = new Film(recording);
  const changes = recording.records.filter(({ data }) => data.kind === "protocol-changed");
  const during = film.beats.filter((moment) => changes.some(({ index }) => Math.abs(moment - index) < 150));
  const cells = during.flatMap((moment) => film.at(moment).nodes.flatMap(({ stores }) => stores[0]?.log ?? []));
  expect(cells.length).toBeGreaterThan(0);
  expect(cells.filter(({ state }) => state === "lost" || state === "stranded")).toEqual([]);
});

test("no entry that Raft has committed is ever drawn as stranded", async () => {
  const film = new Film(await recorded("returning-leader", "raft:read-index", 1));
  const committed = new Set<string>();
  let gone = 0;
  for (const moment of film.beats) {
    const cells = film.at(moment).nodes.flatMap(({ stores }) => stores[0]?.log ?? []);
    for (const { index, term } of cells.filter((cell) => cell.committed)) committed.add(`${term}/${index}`);
    const stranded = cells.filter(({ state }) => state === "stranded");
    expect(stranded.filter(({ index, term }) => committed.has(`${term}/${index}`))).toEqual([]);
    gone += stranded.length + cells.filter(({ state }) => state === "lost").length;
  }
  expect(gone).toBeGreaterThan(0);
});

test("a value is old from the acknowledgement of a later write on, whatever is written afterwards", async () => {
  const { plan } = await firstRun((seed) => drawPlan(failover, "wal-stream:full:as-written", seed), {
    where: ({ read }) => read?.op === "read" && read.value === null,
  });
  const recording = await recordedPlan(plan);
  const { keys = [], steps = [] } = recording.story ?? {};
  const read = recording.records[steps.find(({ wrong }) => wrong)?.record ?? 0];
  const film = new Film(recording, { keys });
  const valueAt = (moment = 0): unknown => storesOf(film.at(moment), String(read?.data["node"]))[0]?.values[0];
  expect(valueAt(steps[0]?.record)).toMatchObject({ value: null, outdated: false });
  expect(valueAt(read?.index)).toMatchObject({ value: null, outdated: true });
});
