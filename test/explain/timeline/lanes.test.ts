import { describe, expect, test } from "vitest";
import { buildLanes, type Lane, type LaneKind } from "../../../explain/timeline/lanes.ts";
import { GLYPH_KINDS, signOf, Weight } from "../../../explain/timeline/glyph.ts";
import { traceOf, type Told } from "../support/trace-of.ts";

const MACHINES = { nodes: ["n1", "n2"], disks: ["disk"], clients: ["c1"] };

const laneOf = (lanes: readonly Lane[], kind: LaneKind, host = ""): Lane =>
  lanes.find((lane) => lane.kind === kind && lane.host === host) as Lane;

/** The marks of a lane as text, such as "flush 3-7" with times in ms, followed by their details. */
function marksOf({ marks }: Lane): string[] {
  return Array.from({ length: marks.count }, (_none, at) => {
    const start = (marks.start[at] ?? 0) / 1e6;
    const end = (marks.end[at] ?? 0) / 1e6;
    const time = start === end ? `${start}` : `${start}-${end}`;
    const weight = ["", "", " wrong", " violation"][marks.weight[at] ?? 0] ?? "";
    return `${GLYPH_KINDS[marks.kind[at] ?? 0] ?? ""} ${time}${weight}`;
  });
}

const OPERATION = { process: 0, op: "write", key: "k" };

describe("lanes", () => {
  test("are sorted: faults, clients, each node with its LSM tree, disks, the network", () => {
    const { lanes } = buildLanes([], MACHINES);
    expect(lanes.map(({ kind, host }) => `${kind} ${host}`.trim())).toEqual([
      "faults",
      "client c1",
      "node n1",
      "lsm n1",
      "node n2",
      "lsm n2",
      "disk disk",
      "network",
    ]);
  });

  test("show operations from invocation to answer, and mark refused ones as wrong", () => {
    const { lanes } = buildLanes(
      traceOf([
        ["c1", "client-invoked", OPERATION],
        ["c1", "client-answered", OPERATION],
        ["c1", "client-invoked", { ...OPERATION, op: "read" }],
        ["c1", "client-refused", { ...OPERATION, op: "read", code: "timeout" }],
        ["c1", "client-invoked", { ...OPERATION, op: "cas" }],
        ["c1", "client-refused", { ...OPERATION, op: "cas", code: "mismatch" }],
        ["c1", "client-invoked", OPERATION],
        ["n1", "node-ready", {}],
      ]),
      MACHINES,
    );
    expect(marksOf(laneOf(lanes, "client", "c1"))).toEqual([
      "change 0-1",
      "read 2-3 wrong",
      "change 4-5",
      "change 6-7",
    ]);
  });

  test("show overlapping flushes, compactions and stalls separately", () => {
    const flush = (file: number): Told[2] => ({ database: "/db", file });
    const { lanes } = buildLanes(
      traceOf([
        ["n1", "flush-started", flush(4)],
        ["n1", "compaction-started", { database: "/db", inputs: "1,2" }],
        ["n2", "flush-started", flush(4)],
        ["n1", "write-stall", { database: "/db", reason: "memtable" }],
        ["n1", "flush-finished", flush(4)],
        ["n1", "write-resumed", { database: "/db", reason: "memtable" }],
        ["n1", "compaction-finished", { database: "/db", inputs: "1,2" }],
        ["n2", "flush-finished", flush(4)],
      ]),
      MACHINES,
    );
    const own = laneOf(lanes, "lsm", "n1");
    expect(marksOf(own)).toEqual(["flush 0-4", "compaction 1-6", "stall 3-5"]);
    expect([...own.marks.row]).toEqual([0, 1, 0]);
    expect(own.rows).toBe(2);
    expect(marksOf(laneOf(lanes, "lsm", "n2"))).toEqual(["flush 2-7"]);
  });

  test("end flushes, compactions and stalls when their host goes down", () => {
    const { lanes, laneOf: where } = buildLanes(
      traceOf([
        ["n1", "flush-started", { database: "/db", file: 4 }],
        ["n2", "flush-started", { database: "/db", file: 4 }],
        ["n1", "write-stall", { database: "/db", reason: "memtable" }],
        ["n1", "host-lost-power", {}],
        ["n1", "host-started", {}],
        ["n1", "node-ready", {}],
      ]),
      MACHINES,
    );
    expect(marksOf(laneOf(lanes, "lsm", "n1"))).toEqual(["flush 0-3", "stall 2-3"]);
    expect(marksOf(laneOf(lanes, "lsm", "n2"))).toEqual(["flush 1-5"]);
    expect(lanes[where[3] ?? -1]?.kind).toBe("node");
  });

  test("show overlapping faults in separate rows, and reuse rows", () => {
    const { lanes } = buildLanes(
      traceOf([
        ["n1", "fault-began", { fault: "pause" }],
        ["n2", "fault-began", { fault: "pause" }],
        ["n1", "fault-ended", { fault: "pause" }],
        ["n1", "fault-began", { fault: "clog" }],
      ]),
      MACHINES,
    );
    const faults = laneOf(lanes, "faults");
    expect(marksOf(faults)).toEqual(["fault 0-2", "fault 1-3", "fault 3"]);
    expect([...faults.marks.row]).toEqual([0, 1, 0]);
    expect(faults.rows).toBe(2);
  });

  test("show when a node leads, and when it is down or paused", () => {
    const { lanes } = buildLanes(
      traceOf([
        ["n1", "host-started", {}],
        ["n1", "became-primary", {}],
        ["n1", "host-killed", {}],
        ["n1", "host-started", {}],
        ["n1", "host-paused", {}],
        ["n1", "host-resumed", {}],
      ]),
      MACHINES,
    );
    expect(marksOf(laneOf(lanes, "node", "n1"))).toEqual([
      "life 0",
      "leads 1-2",
      "role 1",
      "down 2-3 wrong",
      "life 3",
      "paused 4-5",
    ]);
  });

  test("show that a node leads as long as it leads any of its groups", () => {
    const { lanes } = buildLanes(
      traceOf([
        ["n1", "became-leader", { group: 1 }],
        ["n1", "became-leader", { group: 2 }],
        ["n1", "role-changed", { group: 3, role: "follower" }],
        ["n1", "role-changed", { group: 1, role: "follower" }],
        ["n1", "role-changed", { group: 2, role: "follower" }],
      ]),
      MACHINES,
    );
    expect(marksOf(laneOf(lanes, "node", "n1")).filter((mark) => mark.startsWith("leads"))).toEqual(["leads 0-4"]);
  });

  test("find the mark for each record, and highlight the violation", () => {
    const records = traceOf([
      ["n1", "flush-started", { database: "/db", file: 4 }],
      ["disk", "file-unlinked", { path: "/db/1.sst" }],
      ["n1", "get-failed", { key: "k" }],
      ["n1", "flush-finished", { database: "/db", file: 4 }],
      ["n1", "message-sent", { from: "n1", to: "n2", number: 1 }],
      ["n1", "message-dropped", { from: "n1", to: "n2", number: 1 }],
      ["stranger", "node-ready", {}],
    ]);
    const { lanes, laneOf: where, markOf } = buildLanes(records, MACHINES, records[2]);
    const shown = records.map(({ index }) => {
      const lane = lanes[where[index] ?? -1];
      return lane === undefined ? undefined : `${lane.kind} ${markOf[index] ?? -1}`;
    });
    expect(shown).toEqual(["lsm 0", "disk 0", "node 0", "lsm 0", undefined, "network 0", undefined]);
    expect(marksOf(laneOf(lanes, "node", "n1"))).toEqual(["failure 2 violation"]);
    expect(marksOf(laneOf(lanes, "network"))).toEqual(["lost 5 wrong"]);
  });

  test("show unknown events as notes, and unknown failures as wrong", () => {
    expect(signOf("unheard-of")).toEqual({ kind: "note", place: "node", weight: Weight.ROUTINE });
    expect(signOf("thing-failed").weight).toBe(Weight.WRONG);
  });
});
