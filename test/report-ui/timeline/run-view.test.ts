import { signal } from "@preact/signals";
import { describe, expect, test } from "vitest";
import { causalGraph } from "../../../explain/timeline/causality.ts";
import type { Language } from "../../../messages/render.ts";
import { lengthOf } from "../../../report-ui/timeline/range.ts";
import { runSourceOf } from "../../../report-ui/timeline/run-source.ts";
import { RunView } from "../../../report-ui/timeline/run-view.ts";
import { Flag } from "../../../report-ui/timeline/timeline-model.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { traceOf, type Told } from "../../explain/support/trace-of.ts";

const events = Array.from({ length: 400 }, (_none, index): Told =>
  index % 10 === 3 ? ["n1", "flush-finished", { file: index }] : ["n2", "node-ready", {}],
);

function viewOf(
  language: Language = "en",
  others: readonly string[] = [],
  change = (record: TraceRecord): TraceRecord => record,
): RunView {
  const records = traceOf(events).map(change);
  const source = runSourceOf({
    records,
    causes: causalGraph(records.length, (event) => (event === 0 ? [] : [event - 1])),
    machines: { nodes: ["n1", "n2", ...others], disks: [], clients: [] },
    states: [],
    operations: [],
    summary: { outage: undefined, oldest: undefined },
    metrics: [],
    story: {
      finding: "no-progress",
      title: { id: "title-no-progress", params: {} },
      why: { id: "title-no-progress", params: {} },
      steps: [13, 200, 210].map((record) => ({ record, wrong: record === 200 })),
    },
  });
  return new RunView(source, signal(language));
}

/** Waits until the search has checked all records. */
async function found(view: RunView, text: string): Promise<number> {
  view.search.value = text;
  while (view.searching.value) await new Promise((resolve) => setTimeout(resolve, 1));
  return view.matches.value;
}

describe("the view of a run", () => {
  test("starts at the violation, and has the records that its sentence mentions in order", () => {
    const view = viewOf();
    expect(view.cursor.value).toBe(200);
    expect(view.source.violation?.index).toBe(200);
    expect(view.selected.value).toBe(200);
    expect(view.source.story?.context.map(({ index }) => index)).toEqual([13, 210]);
    expect(view.weightOf(200)).toBeGreaterThan(view.weightOf(201));
  });

  test("of many nodes, opens only the LSM trees that the explanation is about", () => {
    expect([...viewOf().folded.value]).toEqual([]);
    const view = viewOf("en", ["n3", "n4", "n5"]);
    expect([...view.folded.value]).toEqual(["n3", "n4", "n5"]);
    view.fold("n3");
    expect([...view.folded.value]).toEqual(["n4", "n5"]);
  });

  test("opens with the steps of the explanation, not with the whole run", () => {
    const { range, whole, model } = viewOf();
    const [first, last] = [13, 210].map((rank) => model.scales.placeOf(rank, "time"));
    expect(range.value.from).toBeLessThanOrEqual(first ?? 0);
    expect(range.value.to).toBeGreaterThanOrEqual(last ?? Infinity);
    expect(lengthOf(range.value)).toBeLessThan(lengthOf(whole) * 0.7);
  });

  test("selects a record, and moves the window only as far as necessary", () => {
    const view = viewOf();
    view.setRange({ from: 0, to: 20e6 });
    view.select(10);
    expect(view.range.value.from).toBe(0);
    view.select(300);
    expect(view.range.value.to).toBeGreaterThan(300e6);
    expect(lengthOf(view.range.value)).toBeCloseTo(20e6);
    expect(view.cursor.value).toBe(300);
    // A click on a long mark selects its record, which can be far away.
    const { value: range } = view.range;
    view.pick(10);
    expect([view.selected.value, view.cursor.value, view.range.value]).toEqual([10, 10, range]);
    view.clear();
    expect(view.selected.value).toBeUndefined();
    view.select(4000);
    expect(view.selected.value).toBeUndefined();
  });

  test("keeps the same range when the scale changes", () => {
    const view = viewOf();
    view.setRange({ from: 100e6, to: 200e6 });
    view.setScale("rank");
    expect(view.range.value).toEqual({ from: 100, to: 200 });
    view.setScale("time");
    expect(view.range.value).toEqual({ from: 100e6, to: 200e6 });
  });

  test("shows the same records on both scales even if all of them have the same time", () => {
    const view = viewOf("en", [], (record) => ({ ...record, time: Math.floor(record.index / 50) * 1e6 }));
    view.setScale("rank");
    view.setRange({ from: 110, to: 120 });
    view.setScale("time");
    expect(view.range.value.from).toBeLessThan(2e6);
    expect(view.range.value.to).toBeGreaterThan(2e6);
    // Behind the last record there are only moments without one.
    view.setRange({ from: 7.01e6, to: 7.02e6 });
    view.setScale("rank");
    expect(view.range.value.from).toBeLessThan(399);
    expect(view.range.value.to).toBeGreaterThan(399);
  });

  test("keeps playing from the same moment when the scale changes", () => {
    const view = viewOf();
    view.playTo(150e6);
    view.setScale("rank");
    expect(view.playhead.value).toBe(150);
  });

  test("zooms in on a record", () => {
    const view = viewOf();
    view.focus(100);
    const { from, to } = view.range.value;
    expect(from).toBeLessThan(100e6);
    expect(to).toBeGreaterThan(100e6);
    expect(to - from).toBeLessThan(lengthOf(view.whole) / 20);
  });

  test("searches all records, and moves between the matches with wrap-around", async () => {
    const view = viewOf();
    expect(await found(view, "flush t<100ms")).toBe(10);
    expect((view.flags.value[3] ?? 0) & Flag.FOUND).toBe(Flag.FOUND);
    view.select(3);
    expect(view.nextMatch(1)).toBe(13);
    expect(view.nextMatch(-1)).toBe(93);
    expect(await found(view, "")).toBe(0);
    expect(view.nextMatch(1)).toBeUndefined();
    view.dispose();
  });

  test("searches in the language of the page, and in the past and future of the selection", async () => {
    const view = viewOf("zh-CN");
    expect(await found(view, "Flush")).toBe(40);
    view.select(9);
    expect(await found(view, "s:past")).toBe(10);
    expect(await found(view, "s:future k:flush")).toBe(39);
    expect(await found(view, "s:violation")).toBe(1);
    view.dispose();
  });
});
