import { describe, expect, test } from "vitest";
import { printTimeline } from "../../../cli/reporters/print-timeline.ts";
import { displayWidth, fit, DEFAULT_WIDTH, textTerminal } from "../../../terminal/terminal.ts";
import type { Language } from "../../../messages/render.ts";
import { timeline } from "../../../explain/timeline/timeline.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

const record = (index: number, host: string, data: TraceRecord["data"]): TraceRecord => ({
  index,
  time: index * 1_000_000,
  host,
  incarnation: 1,
  event: index,
  data,
});

const RECORDS: readonly TraceRecord[] = [
  record(0, "primary", { kind: "flush-finished", file: 7, entries: 3, bytes: 100 }),
  record(1, "replica-1", { kind: "manifest-read", manifest: "MANIFEST-000002", version: 9, files: "4,5,6,7" }),
  record(2, "primary", { kind: "something-nobody-has-words-for" }),
  record(3, "primary", { kind: "file-deleted", file: "000004.sst" }),
  record(4, "primary", { kind: "file-deleted", file: "000005.sst" }),
  record(5, "disk", { kind: "file-unlinked", path: "/db/000004.sst" }),
  record(6, "replica-1", { kind: "get-failed", key: "k17", file: "000005.sst", code: "ENOENT", version: 9 }),
  record(7, "primary", { kind: "wal-created", log: 12 }),
];

const HOSTS = ["primary", "replica-1", "disk"];
const DISKS = ["disk"];
const VIOLATION = RECORDS[6] as TraceRecord;

function printed(shown: ReturnType<typeof timeline>, language: Language = "en"): string[] {
  const out = textTerminal(language);
  printTimeline(out, shown, HOSTS);
  return out.text
    .split("\n")
    .map((line) => line.trimEnd())
    .filter(Boolean);
}

const storyAt = ({ index }: TraceRecord) => ({ steps: [{ record: index, wrong: true }] });

describe("a timeline", () => {
  test("has a column for each machine, and marks the violation", () => {
    expect(printed(timeline(RECORDS, { hosts: HOSTS, disks: DISKS, story: storyAt(VIOLATION) }))).toEqual([
      "      time  primary                       replica-1                     disk",
      "  0.000 ms  flush → 000007.sst",
      "  1.000 ms                                loads version 9, with 000004.sst, 000005.sst, 000006.sst,",
      "                                            000007.sst",
      "  2.000 ms  something-nobody-has-words-for",
      "  3.000 ms  deletes 000004.sst, 000005.sst",
      "  5.000 ms                                                              removes 000004.sst",
      "  6.000 ms                                cannot read 000005.sst: ENOENT ✘",
      "  7.000 ms  new WAL 000012.log",
    ]);
  });

  test("can be limited to a machine, a period, chosen events or the last lines", () => {
    const shown = (options: Partial<Parameters<typeof timeline>[1]>): string[] =>
      timeline(RECORDS, { hosts: HOSTS, disks: DISKS, ...options }).rows.map((row) => row.message.id);
    expect(shown({ hosts: ["disk"] })).toEqual(["event-file-unlinked"]);
    expect(shown({ from: 4_500_000, to: 6_500_000 })).toEqual(["event-file-unlinked", "event-get-failed"]);
    expect(shown({ within: new Set([0, 5, 6]) })).toEqual([
      "event-flush-finished",
      "event-file-unlinked",
      "event-get-failed",
    ]);
    expect(shown({ story: storyAt(VIOLATION), pastViolation: true }).at(-1)).toBe("event-wal-created");
    const last = timeline(RECORDS, { hosts: HOSTS, disks: DISKS, limit: 2 });
    expect(last.rows).toHaveLength(2);
    expect(last.omitted).toBe(5);
  });

  test("fits the terminal in both languages, however long the texts are", () => {
    const long = record(8, "replica-1", { kind: "manifest-read", version: 10, files: "1234,".repeat(40) });
    for (const language of ["en", "zh-CN"] as const) {
      const lines = printed(timeline([...RECORDS, long], { hosts: HOSTS, disks: DISKS }), language);
      expect(lines.some((line) => line.includes("…"))).toBe(true);
      for (const line of lines) expect(displayWidth(line)).toBeLessThanOrEqual(DEFAULT_WIDTH);
    }
  });

  test("gives columns to the machines that matter if there are too many, and lets the others share one", () => {
    const nodes = Array.from({ length: 9 }, (_, index) => `node-${index + 1}`);
    const records = [
      ...nodes.map((node, index) => record(index, node, { kind: "applied", lsn: 1, group: index % 3 })),
      record(9, "node-4", { kind: "wal-created", log: 12 }),
      record(10, "node-8", { kind: "became-leader", term: 2, last: 1, group: 2 }),
      record(11, "client", { kind: "client-answered", op: "read", key: "k", node: "node-6" }),
    ];
    const hosts = [...nodes, "client"];
    const lines = printed(timeline(records, { hosts, story: storyAt(records.at(-1)) }));
    expect(lines[0]?.split(/ +/).slice(2)).toEqual(["others", "node-4", "node-6", "node-8", "client"]);
    expect(lines[1]).toMatch(/ {2}node-1: group 0: /);
    const columnOf = (line: string | undefined, text: string): number | undefined => line?.indexOf(text);
    expect(columnOf(lines[11], "group 2: ")).toBe(columnOf(lines[0], "node-8"));
    expect(lines.filter((line) => line.includes(" ms  "))).toHaveLength(records.length);
  });

  test("folds runs of similar events when it is printed, and keeps each of them for programs", () => {
    const sent = (name: string, to: string, routine = false) => ({
      kind: "message-sent",
      packet: "data",
      from: "primary",
      to,
      name,
      routine,
    });
    const events: [string, TraceRecord["data"]][] = [
      ["primary", sent("WAL 5", "replica-1")],
      ["primary", sent("WAL 5", "replica-2")],
      ["replica-1", { ...sent("WAL 5", "replica-1"), kind: "message-delivered" }],
      ["primary", { kind: "applied", lsn: 5 }],
      ["primary", sent("heartbeat", "replica-1", true)],
      ["primary", { kind: "applied", lsn: 19 }],
      ["primary", sent("heartbeat", "replica-1", true)],
      ["primary", { kind: "host-paused" }],
      ["primary", { kind: "applied", lsn: 20 }],
      ...[1, 2, 3, 4, 5].map((step): [string, TraceRecord["data"]] => ["primary", { kind: "mine", step }]),
    ];
    const shown = timeline(
      events.map(([host, data], index) => record(index, host, data)),
      { hosts: HOSTS },
    );
    expect(shown.rows).toHaveLength(events.length);
    expect(
      printed(shown)
        .slice(1)
        .map((line) => line.trim()),
    ).toEqual([
      "0.000 ms  sends WAL 5 to replica-1, replica-2",
      "3.000 ms  applies entries 5 to 19",
      "4.000 ms  sends heartbeat to replica-1 (2 times until 6.000 ms)",
      "7.000 ms  paused",
      "8.000 ms  applies up to entry 20",
      "9.000 ms  mine step=1 (and 3 more like it)",
      "13.000 ms  mine step=5",
    ]);
  });

  test("continues a text in the last column on a second line", () => {
    const answer = { kind: "client-answered", op: "read", key: "k00", value: "register-2-8", node: "node-3" };
    const lines = printed(timeline([...RECORDS, record(8, "disk", answer)], { hosts: HOSTS, disks: DISKS }));
    expect(lines.slice(-2).map((line) => line.split(/ {2,}/).at(-1))).toEqual([
      "read k00 → register-2-8 from",
      "node-3",
    ]);
  });

  test("counts wide characters as two columns", () => {
    expect(displayWidth("版本 9")).toBe(6);
    expect(fit("版本变更", 6)).toBe("版本… ");
    expect(fit("ab", 4)).toBe("ab  ");
  });
});
