import { expect, test } from "vitest";
import type { Sequence } from "../../../../explain/timeline/sequence.ts";
import { layOutDiagram } from "../../../../report-ui/timeline/rows/diagram-shapes.ts";
import { labelWidth } from "../../../../report-ui/timeline/rows/fit-label.ts";
import { LanePositions } from "../../../../report-ui/timeline/rows/lane-positions.ts";
import { RowPositions } from "../../../../report-ui/timeline/rows/row-positions.ts";

const CALL = { from: "node", to: "disk", sent: 0, fate: "delivered", tone: "plain" };
const FILE = { kind: "file", host: "disk", file: "6.sst", start: 0, end: 3 };

/** Lays out ten of a hundred rows, each 30 pixels tall. */
function layOut(parts: object, first = 0, label = "") {
  const rows = Array.from({ length: 100 }, (_, record) => ({ kind: "event", record, host: "node", tone: "plain" }));
  const sequence = { rows, lanes: ["node", "disk"], arrows: [], bars: [], ...parts } as unknown as Sequence;
  const lanes = new LanePositions(sequence, 900, { machines: { nodes: ["node"], disks: ["disk"], clients: [] } });
  const positions = new RowPositions(rows.length, () => 30);
  const texts = { lost: "lost", deleted: "deleted", ofRecord: () => label, ofBar: () => "" };
  return { lanes, positions, ...layOutDiagram({ sequence, lanes, positions, first, end: first + 10 }, texts) };
}

test("an arrow is level within one row, and slopes past the events that happen while it travels", () => {
  const { arrows, marks, lanes, positions } = layOut({
    arrows: [
      { ...CALL, start: 0, end: 0 },
      { ...CALL, start: 1, end: 2.5 },
    ],
  });
  expect(arrows[0]).toMatchObject({ angle: 0, from: { x: lanes.find("node")?.x }, to: { x: lanes.find("disk")?.x } });
  expect(arrows[1]?.to.y).toBe(positions.top(3));
  expect(marks[0]?.record).toBe(2);
});

test("arrows and bars that cross the window are drawn, although both of their ends are out of view", () => {
  const spans = [
    { start: 1, end: 90 },
    { start: 1, end: 20 },
  ];
  const { arrows, bars, height } = layOut(
    {
      arrows: spans.map((span) => ({ ...CALL, ...span })),
      bars: spans.map((span) => ({ kind: "down", host: "node", ...span })),
    },
    50,
  );
  expect(arrows).toHaveLength(1);
  expect(bars.map(({ top, bottom }) => top < 0 && bottom > height)).toEqual([true]);
});

test("a file is drawn as deleted only if a call for it arrives after its end, and it does not come back", () => {
  const labelsOf = (row: number, bars: object[]) =>
    layOut({ bars, arrows: [{ ...CALL, file: FILE.file, start: row, end: row }] }).labels.map(({ text }) => text);
  expect(labelsOf(6, [FILE])).toEqual(["deleted"]);
  expect(labelsOf(2, [FILE])).toEqual([]);
  expect(labelsOf(6, [FILE, { ...FILE, start: 5, end: 9 }])).toEqual([]);
});

test.each(["a long name of a message ".repeat(9), "很长的消息名称".repeat(9)])(
  "long label %# stays inside the diagram",
  (label) => {
    const { labels, lanes } = layOut({ arrows: [{ ...CALL, start: 0, end: 0 }] }, 0, label);
    expect(labels[0]?.text).toMatch(/…$/);
    for (const { x, text } of labels) expect(Math.min(x, lanes.width - x)).toBeGreaterThanOrEqual(labelWidth(text) / 2);
  },
);
