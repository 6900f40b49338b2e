import { describe, expect, test } from "vitest";
import { causalGraph } from "../../../explain/timeline/causality.ts";
import { buildLanes } from "../../../explain/timeline/lanes.ts";
import { boxAt, layOut } from "../../../report-ui/timeline/layout.ts";
import { Flag, TimelineModel } from "../../../report-ui/timeline/timeline-model.ts";
import { traceOf } from "../../explain/support/trace-of.ts";

const MESSAGE = { from: "c1", to: "n1", number: 1 };
const OPERATION = { process: 0, op: "write", key: "k" };
const RECORDS = traceOf([
  ["c1", "client-invoked", OPERATION],
  ["c1", "message-sent", MESSAGE],
  ["n1", "message-delivered", MESSAGE],
  ["n1", "applied", { lsn: 1 }],
  ["n2", "applied", { lsn: 1 }],
  ["c1", "client-answered", OPERATION],
]);

const CAUSES = [[], [0], [1], [2], [], [3]];

const model = (): TimelineModel =>
  new TimelineModel({
    records: RECORDS,
    machines: { nodes: ["n1", "n2"], disks: [], clients: ["c1"] },
    causes: causalGraph(RECORDS.length, (event) => CAUSES[event] ?? []),
    violation: undefined,
  });

/** The flags of all marks in a tree, in order. */
function flagsIn(tree: { walk: TimelineModel["arrowTrees"]["time"]["walk"] }): number[] {
  const seen: number[] = [];
  tree.walk(-Infinity, Infinity, -1, (_first, _last, _count, _mark, flags) => seen.push(flags));
  return seen;
}

test("the packets that open a connection get no arrows", () => {
  const records = traceOf([
    ["c1", "message-sent", { ...MESSAGE, packet: "syn" }],
    ["n1", "message-delivered", { ...MESSAGE, packet: "syn" }],
    ["c1", "message-sent", { ...MESSAGE, number: 2, packet: "data" }],
  ]);
  const machines = { nodes: ["n1"], disks: [], clients: ["c1"] };
  const { arrows } = new TimelineModel({ records, machines, causes: causalGraph(3, () => []), violation: undefined });
  expect([...arrows.startRank]).toEqual([2]);
});

test("of many clients, only those of the story come before the nodes", () => {
  const machines = { nodes: ["n1"], disks: [], clients: ["c1", "c2", "c3", "c4", "c5"] };
  const shown = { records: [], machines, causes: causalGraph(0, () => []), violation: undefined };
  const { lanes } = new TimelineModel(shown, ["n1", "c4"]).lanes;
  const hosts = lanes.filter(({ kind }) => kind === "client" || kind === "node").map(({ host }) => host);
  expect(hosts).toEqual(["c4", "n1", "c1", "c2", "c3", "c5"]);
});

describe("a selection", () => {
  test("marks its causes and its effects", () => {
    expect([...model().flagsOf(2, undefined)]).toEqual([
      Flag.PAST,
      Flag.PAST,
      Flag.SELECTED,
      Flag.FUTURE,
      0,
      Flag.FUTURE,
    ]);
  });

  test("marks the shapes and messages that show these records", () => {
    const shown = model();
    shown.applyFlags(shown.flagsOf(3, Uint8Array.from([0, 0, 0, 0, 1, 0])));
    const client = shown.strips[shown.lanes.laneOf[0] ?? 0]?.[0];
    const other = shown.strips[shown.lanes.laneOf[4] ?? 0]?.[0];
    if (client === undefined || other === undefined) throw new Error("lanes are missing");
    for (const scale of ["time", "rank"] as const) {
      // The operation began before the chosen event and ended after it.
      expect(flagsIn(client.trees[scale])).toEqual([Flag.PAST | Flag.FUTURE]);
      expect(flagsIn(other.trees[scale])).toEqual([Flag.FOUND]);
      expect(flagsIn(shown.arrowTrees[scale])).toEqual([Flag.PAST]);
    }
    shown.applyFlags(shown.flagsOf(undefined, undefined));
    expect(flagsIn(client.trees.time)).toEqual([0]);
  });

  test("moves along a lane, or to the nearest record of another lane", () => {
    const shown = model();
    expect(shown.neighbour(0, 1)).toBe(5);
    expect(shown.neighbour(5, -1)).toBe(0);
    expect(shown.neighbour(5, 1)).toBeUndefined();
    expect(shown.nearestIn(shown.lanes.laneOf[4] ?? 0, 0)).toBe(4);
  });
});

describe("lanes", () => {
  test("are stacked without gaps; empty lanes are left out, except those of nodes", () => {
    const shown = model();
    const { boxes, height, ports } = layOut(shown.lanes.lanes, () => true);
    expect(boxes.map(({ lane }) => `${lane.kind} ${lane.host}`.trim())).toEqual([
      "client c1",
      "node n1",
      "node n2",
      "network",
    ]);
    let y = 0;
    for (const box of boxes) {
      expect(box.y).toBe(y);
      y += box.height;
      expect(boxAt({ boxes, height, ports }, box.y + 1)).toBe(box);
    }
    expect(height).toBe(y);
    expect([...ports.keys()]).toEqual(["c1", "n1", "n2"]);
    expect(boxAt({ boxes, height, ports }, height + 1)).toBeUndefined();
  });

  test("leave out a folded LSM tree, and say which trees can be unfolded", () => {
    const records = traceOf([
      ["n1", "flush-started", { file: 1 }],
      ["n2", "flush-started", { file: 1 }],
    ]);
    const { lanes } = buildLanes(records, { nodes: ["n1", "n2", "n3"], disks: [], clients: [] });
    const { boxes } = layOut(lanes, (kind) => kind !== "network", new Set(), new Set(["n1"]));
    expect(boxes.map(({ lane: { kind, host }, tree }) => [kind, host, tree])).toEqual([
      ["node", "n1", "folded"],
      ["node", "n2", "open"],
      ["lsm", "n2", undefined],
      ["node", "n3", undefined],
    ]);
  });

  test("of many clients are lower, so that the nodes stay on the screen", () => {
    const heightWith = (count: number) => {
      const clients = Array.from({ length: count }, (_none, at) => `c${at}`);
      const records = traceOf(clients.map((client) => [client, "client-invoked", OPERATION]));
      const { lanes } = buildLanes(records, { nodes: ["n1"], disks: [], clients });
      return layOut(lanes, () => true).boxes[0]?.height ?? 0;
    };
    expect(heightWith(16)).toBeLessThan(heightWith(10));
  });

  test("can be hidden by kind", () => {
    const { boxes } = layOut(model().lanes.lanes, (kind) => kind === "network");
    expect(boxes).toHaveLength(1);
  });
});
