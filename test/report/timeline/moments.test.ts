import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Moments, type MachineMoment, type StateChange } from "../../../report/timeline/moments.ts";
import { countUpTo, Track } from "../../../report/timeline/track.ts";
import type { NodeState } from "../../../topologies/topology.ts";
import { traceOf, type Told } from "../support/trace-of.ts";

const ALONE = { nodes: ["n1"], disks: [], clients: [] };
const SHARING = { nodes: ["n1", "n2"], disks: ["disk"], clients: [] };

const of = (moments: Moments, rank: number, host = "n1"): MachineMoment =>
  moments.at(rank).machines.find((machine) => machine.host === host) as MachineMoment;

/** Formats levels like "L0 4 +6 -7". */
const levels = ({ levels: found }: MachineMoment): string[] =>
  found.map(({ level, tables }) => {
    const signs = { added: "+", removed: "-", none: "" };
    return [`L${level}`, ...tables.map(({ file, change }) => `${signs[change]}${file}`)].join(" ");
  });

const fields = ({ fields: found }: MachineMoment): string[] =>
  found.map(({ name, value, before, changed }) =>
    changed ? `${name}: ${String(before)} → ${String(value)}` : `${name}: ${String(value)}`,
  );

describe("a track", () => {
  test("finds the same value as a walk from the beginning", () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(3), fc.nat(2))), fc.nat(60), (steps, asked) => {
        const track = new Track<number>();
        let rank = 0;
        let expected: number | undefined;
        for (const [ahead, value] of steps) {
          rank += ahead;
          track.set(rank, value);
          if (rank <= asked) expected = value;
        }
        expect(track.at(asked)).toBe(expected);
      }),
    );
  });

  test("counts the same number as a filter", () => {
    fc.assert(
      fc.property(fc.array(fc.nat(20)), fc.integer({ min: -1, max: 21 }), (numbers, limit) => {
        const sorted = numbers.sort((one, other) => one - other);
        expect(countUpTo(sorted, limit)).toBe(sorted.filter((each) => each <= limit).length);
      }),
    );
  });
});

describe("a moment in a run", () => {
  const flush = (file: number): Told => ["n1", "flush-finished", { file, database: "/db" }];
  const install = (version: number, added: string, removed: string): Told => [
    "n1",
    "version-installed",
    { version, added, removed, flushed: 0, database: "/db" },
  ];

  test("shows the tables of each level, and marks those added and removed", () => {
    const compaction = { inputs: "4,6", outputLevel: 1, database: "/db" };
    const moments = new Moments(
      traceOf([
        flush(4),
        install(1, "4", ""),
        flush(6),
        install(2, "6", ""),
        ["n1", "compaction-started", compaction],
        install(3, "7", "6,4"),
        ["n1", "compaction-finished", compaction],
      ]),
      ALONE,
    );
    expect(levels(of(moments, 0))).toEqual([]);
    expect(levels(of(moments, 1))).toEqual(["L0 +4"]);
    expect(levels(of(moments, 3))).toEqual(["L0 4 +6"]);
    expect(levels(of(moments, 5))).toEqual(["L0 -4 -6", "L1 +7"]);
    expect(levels(of(moments, 6))).toEqual(["L0", "L1 7"]);
    expect(of(moments, 4).busy).toEqual(["compaction"]);
    expect(of(moments, 6).busy).toEqual([]);
  });

  test("shows the tables of each group separately, although their files have the same names", () => {
    const of4 = (group: number, added: string, removed: string): Told => [
      "n1",
      "version-installed",
      { version: 1, added, removed, flushed: 0, database: "/db", group },
    ];
    const moments = new Moments(
      traceOf([
        ["n1", "compaction-started", { inputs: "3", outputLevel: 1, database: "/db", group: 2 }],
        of4(2, "4", "3"),
        of4(1, "4", ""),
        of4(1, "5", "4"),
        ["n1", "replica-ended", { group: 1 }],
      ]),
      ALONE,
    );
    const groups = (rank: number): string[] =>
      of(moments, rank).levels.map(({ group, level, tables }) => {
        const now = tables.filter(({ change }) => change !== "removed");
        return `${String(group)} L${level} ${now.map(({ file }) => file).join()}`;
      });
    expect(groups(3)).toEqual(["1 L0 5", "2 L1 4"]);
    expect(groups(4)).toEqual(["1 L0 ", "2 L1 4"]);
  });

  test("shows no tables after a machine has lost its disk", () => {
    const moments = new Moments(
      traceOf([install(1, "4,5", ""), ["n1", "disk-wiped", { disk: "d" }], install(1, "3", "")]),
      ALONE,
    );
    expect(levels(of(moments, 1))).toEqual(["L0 -4 -5"]);
    expect(levels(of(moments, 2))).toEqual(["L0 +3"]);
  });

  test("shows on which level the tables of a node are that reads another's files", () => {
    const moments = new Moments(
      traceOf([
        ["n1", "compaction-started", { inputs: "4", outputLevel: 2, database: "/db" }],
        install(2, "5", "4"),
        ["n2", "manifest-read", { version: 2, files: "5", database: "/db" }],
      ]),
      SHARING,
    );
    expect(levels(of(moments, 2, "n2"))).toEqual(["L2 +5"]);
  });

  test("shows the files of each disk, and whether they are durable", () => {
    const moments = new Moments(
      traceOf([
        ["n1", "file-created", { path: "/db/2.tmp" }],
        ["n1", "file-synced", { path: "/db/2.tmp" }],
        ["n1", "file-renamed", { path: "/db/2.tmp", to: "/db/CURRENT" }],
        ["n1", "file-unlinked", { path: "/db/CURRENT" }],
        ["n1", "file-synced", { path: "/db/unheard-of" }],
      ]),
      ALONE,
    );
    const files = (rank: number): string[] =>
      (of(moments, rank).files ?? []).map(({ path, state, changed }) => `${path} ${state}${changed ? " now" : ""}`);
    expect(files(0)).toEqual(["/db/2.tmp new now"]);
    expect(files(1)).toEqual(["/db/2.tmp synced now"]);
    expect(files(2)).toEqual(["/db/2.tmp gone now", "/db/CURRENT synced now"]);
    expect(files(3)).toEqual(["/db/CURRENT gone now"]);
    expect(files(4)).toEqual([]);
  });

  test("shows after a power loss the files that are left, and those whose deletion was lost", () => {
    const moments = new Moments(
      traceOf([
        ["n1", "file-created", { path: "/a" }],
        ["n1", "file-created", { path: "/b" }],
        ["n1", "file-created", { path: "/c" }],
        ["n1", "file-unlinked", { path: "/c" }],
        ["n1", "disk-crashed", { namesLost: "/b", namesBack: "/c" }],
        ["n1", "host-started", { incarnation: 2 }],
      ]),
      ALONE,
    );
    const files = (of(moments, 5).files ?? []).map(({ path, state }) => `${path} ${state}`);
    expect(files).toEqual(["/a synced", "/c synced"]);
  });

  test("shows files in their new place after their directory was renamed", () => {
    const moments = new Moments(
      traceOf([
        ["n1", "directory-created", { path: "/tmp" }],
        ["n1", "file-created", { path: "/tmp/a" }],
        ["n1", "file-created", { path: "/tmpfile" }],
        ["n1", "file-renamed", { path: "/tmp", to: "/kept" }],
        ["n1", "file-unlinked", { path: "/kept/a" }],
      ]),
      ALONE,
    );
    const paths = (rank: number): string[] =>
      (of(moments, rank).files ?? []).map(({ path, state }) => `${path} ${state}`);
    expect(paths(3)).toEqual(["/kept/a new", "/tmp/a gone", "/tmpfile new"]);
    expect(paths(4)).toEqual(["/kept/a gone", "/tmpfile new"]);
  });

  test("marks changed fields and shows their previous values", () => {
    const state = (epoch: number, more: NodeState["fields"] = {}): NodeState => ({
      ready: true,
      role: "replica",
      fields: { epoch, ...more },
    });
    const states: StateChange[] = [
      { rank: 0, host: "n1", state: state(1, { links: 3 }) },
      { rank: 1, host: "n1", state: state(2) },
    ];
    const moments = new Moments(
      traceOf([
        ["n1", "node-ready", {}],
        ["n1", "epoch-followed", { epoch: 2 }],
        ["n1", "became-primary", { epoch: 9 }],
        ["n1", "host-killed", {}],
      ]),
      ALONE,
      states,
    );
    expect(fields(of(moments, 1))).toEqual(["role: replica", "ready: true", "epoch: 1 → 2", "links: 3 → undefined"]);
    // The state that the node reported takes precedence over what its events suggest.
    expect(fields(of(moments, 2))).toEqual(["role: replica", "ready: true", "epoch: 2"]);
    expect(of(moments, 3).liveness).toBe("down");
    expect(of(moments, 3).fields.every(({ value }) => value === undefined)).toBe(true);
  });

  test("is reconstructed from events if the nodes were not inspected", () => {
    const moments = new Moments(traceOf([["n1", "became-primary", { epoch: 3 }]]), ALONE);
    expect(fields(of(moments, 0))).toEqual(["role: undefined → primary", "epoch: undefined → 3"]);
  });

  test("shows the faults in effect", () => {
    const moments = new Moments(
      traceOf([
        ["n1", "fault-began", { fault: "pause" }],
        ["n1", "host-paused", {}],
        ["n1", "host-resumed", {}],
        ["n1", "fault-ended", { fault: "pause" }],
      ]),
      ALONE,
    );
    expect(moments.at(1).faults).toEqual([{ fault: "pause", host: "n1" }]);
    expect(of(moments, 1).liveness).toBe("paused");
    expect(of(moments, 2).liveness).toBe("up");
    expect(moments.at(3).faults).toEqual([]);
  });

  test("can be reached step by step in both directions, one kernel event at a time", () => {
    const records = traceOf([
      ["n1", "host-started", { incarnation: 1 }],
      ["n1", "connection-opened", {}],
      ["n1", "file-created", { path: "/a" }],
      ["n1", "file-created", { path: "/b" }],
      ["n1", "get-began", { key: "k" }],
      ["n1", "file-unlinked", { path: "/a" }],
    ]).map((record) => (record.index === 3 ? { ...record, event: 2 } : record));
    const moments = new Moments(records, ALONE);
    const forward: number[] = [];
    for (let rank = moments.after(-1); rank !== undefined; rank = moments.after(rank)) forward.push(rank);
    expect(forward).toEqual([0, 3, 5]);
    const back: number[] = [];
    for (let rank = moments.before(6); rank !== undefined; rank = moments.before(rank)) back.push(rank);
    expect(back).toEqual([5, 3, 0]);
    expect((of(moments, 3).files ?? []).map(({ changed }) => changed)).toEqual([true, true]);
    expect([moments.first, moments.last]).toEqual([0, 5]);
  });
});
