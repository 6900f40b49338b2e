// @module-tag slow
import { h } from "preact";
import { beforeAll, describe, expect, test, vi } from "vitest";
import type { Recording } from "../../../explain/recording/run-outcome.ts";
import type { GapRow } from "../../../explain/timeline/sequence.ts";
import { say } from "../../../messages/render.ts";
import { Inspector } from "../../../report-ui/timeline/inspector/inspector.tsx";
import { onKey } from "../../../report-ui/timeline/keys.ts";
import { findLifetimeSpans, findMarkSpans } from "../../../report-ui/timeline/overview-spans.ts";
import { Overview } from "../../../report-ui/timeline/overview.tsx";
import type { TimelineView } from "../../../report-ui/timeline/timeline-view.ts";
import { findSeed } from "../../support/find-seed.ts";
import { saying } from "../../support/saying.ts";
import { draw, type Drawn } from "../support/drawn.ts";
import { openTimeline, record } from "./open-timeline.ts";

// The elements of these tests have no layout.
vi.mock("../../../report-ui/shell/use-size.ts", () => ({ useSize: () => 420 }));

let lostWrite: Recording;

beforeAll(async () => {
  const run = (seed: number) => record("primary-crash", "wal-stream:async", seed);
  lostWrite = await findSeed(run, ({ story }) => story?.harm?.harm === "lost-writes" && story.copies !== undefined);
}, 120_000);

const rowsOf = (view: TimelineView) => view.sequence.value.rows;
const recordsOf = (view: TimelineView) => rowsOf(view).flatMap((row) => (row.kind === "event" ? row.record : []));
const gapOf = (view: TimelineView) => rowsOf(view).find((row) => row.kind === "gap") as GapRow;
const inspect = (view: TimelineView): Drawn => draw(h(Inspector, { view, storyAddress: "#story" }));
const stateOf = (view: TimelineView, host: string): Drawn =>
  inspect(view)
    .all(".state")
    .find(({ attributes }) => attributes.get("data-host") === host) as Drawn;

/** @returns whether the timeline has used the key */
function press(view: TimelineView, key: string, altKey = false): boolean {
  const preventDefault = vi.fn();
  onKey({ key, altKey, preventDefault } as never, view, 10);
  return preventDefault.mock.calls.length > 0;
}

describe("the rows", () => {
  test("of a period are all its events without repeats, and the first of them is selected", () => {
    const view = openTimeline(lostWrite);
    const [from, to] = [0, 2].map((step) => lostWrite.story.steps[step].time);
    const atFirst = recordsOf(view).filter((record) => lostWrite.records[record].time <= to);
    view.setPeriod([from, to]);
    const times = recordsOf(view).map((record) => lostWrite.records[record].time);
    expect(times.filter((time) => time < from || time > to)).toEqual([]);
    expect(times.length).toBeGreaterThan(atFirst.length);
    expect(view.run.cursor.value).toBe(recordsOf(view)[0]);
    view.setPeriod(undefined);
    expect(recordsOf(view).length).toBeGreaterThan(times.length);
  });

  test("keep their period during a search, and after it", () => {
    const view = openTimeline(lostWrite);
    const period = [0, lostWrite.story.steps[0].time] as const;
    view.setPeriod(period);
    const before = recordsOf(view);
    view.follow("kind:host-lost-power");
    expect([view.run.choice.value.period, view.showsMatch]).toEqual([period, false]);
    view.follow(undefined);
    expect(recordsOf(view)).toEqual(before);
  });

  test("open at the harm, and follow the lost write", () => {
    const view = openTimeline(lostWrite);
    expect(view.selectedRow?.tone).toBe("harm");
    expect(view.subject).toEqual({ key: lostWrite.story?.copies?.key, value: lostWrite.story?.copies?.value });
  });

  test("are all visited by the arrow keys, without being selected anew", () => {
    const view = openTimeline(lostWrite);
    const rows = rowsOf(view);
    press(view, "Home");
    for (const index of rows.keys()) {
      expect(view.activeRow.value).toBe(index);
      press(view, "ArrowDown");
    }
    expect(view.activeRow.value).toBe(rows.length - 1);
    expect(rowsOf(view)).toBe(rows);
  });

  test("leave the browser its own keys", () => {
    const view = openTimeline(lostWrite);
    expect([press(view, "Tab"), press(view, "Escape"), press(view, "ArrowLeft", true)]).not.toContain(true);
  });

  test("include every event of an opened gap, until it is folded again", () => {
    const view = openTimeline(lostWrite);
    const before = recordsOf(view);
    const gap = gapOf(view);
    view.activate(gap);
    expect(recordsOf(view).filter((each) => each >= gap.first && each <= gap.last)).toHaveLength(
      gap.last - gap.first + 1,
    );
    view.fold();
    expect(recordsOf(view)).toEqual(before);
  });

  test("keep the causes that the reader has walked through", () => {
    const view = openTimeline(lostWrite);
    const chain = Array.from({ length: 8 }, () => {
      press(view, "ArrowLeft");
      return view.run.cursor.value;
    });
    expect(view.isUnfolded).toBe(true);
    expect(recordsOf(view).filter((each) => chain.includes(each))).toEqual(chain.reverse());
  });

  test("include a hidden event of an address only while it is selected", () => {
    const view = openTimeline(lostWrite);
    const before = recordsOf(view);
    const hidden = gapOf(view).first + 1;
    view.run.moveTo(hidden);
    expect(view.selectedRow?.record).toBe(hidden);
    press(view, "v");
    expect(recordsOf(view)).toEqual(before);
  });

  test("of an event's causal past stay the same when another of them is selected", () => {
    const view = openTimeline(lostWrite);
    view.follow("status:past");
    const past = recordsOf(view);
    view.goToRow(3);
    view.setLevel("all");
    view.setLevel("related");
    expect(past.length).toBeGreaterThan(20);
    expect(recordsOf(view)).toEqual(past);
  });
});

describe("the inspector", () => {
  test("shows the write in its node's log at the acknowledgement, and nowhere before the request", () => {
    const view = openTimeline(lostWrite);
    const [invoked, answered] = lostWrite.records.filter(
      ({ data }) => data.kind.startsWith("client-") && data["value"] === view.subject.value,
    );
    const earlier = openTimeline(lostWrite);
    earlier.select(invoked?.index);
    expect(inspect(earlier).all(".is-followed")).toEqual([]);
    view.select(answered?.index);
    const [log] = stateOf(view, String(answered?.data["node"])).all(".state-log");
    expect(log?.all(".is-followed").map(({ text }) => text)).toEqual([expect.stringMatching(/^\d+: x = \d$/)]);
  });

  test.each(["en", "zh-CN"] as const)("says in %s that a node without power has no memtable", (language) => {
    const view = openTimeline(lostWrite, language);
    const fall = lostWrite.records.find(({ data }) => data.kind === "host-lost-power");
    view.select(fall?.index);
    expect(stateOf(view, fall?.host ?? "").text).toContain(say(language, "inspector-memory-gone"));
  });

  test("says so if a recording has no contents, as one of an older version", () => {
    const view = openTimeline({ ...lostWrite, contents: undefined });
    view.select(view.sequence.value.arrows[0]?.sent);
    expect(inspect(view).text).toMatch(saying("inspector-no-content"));
  });

  test("shows a user's content as text, with its call and with what was cut off", () => {
    const sent = openTimeline(lostWrite).sequence.value.arrows[0]?.sent ?? 0;
    const body = { "<b>\u202e": "<img src=x>\n" };
    const contents = [{ record: sent, body, gaps: ["cut" as const], calledAt: [{ file: "src/store.ts", line: 7 }] }];
    const view = openTimeline({ ...lostWrite, contents });
    view.select(sent);
    const { text } = inspect(view);
    for (const part of [String.raw`<b>\u202e"<img src=x>\n"`, "src/store.ts:7", "cut off"])
      expect(text).toContain(part);
  });
});

test("the overview has a span for each flush, fault and power loss of the trace", () => {
  const spans = [
    ...findLifetimeSpans(lostWrite.records, openTimeline(lostWrite).model.lifetimes),
    ...findMarkSpans(lostWrite),
  ];
  for (const [event, kind] of Object.entries({
    "flush-started": "flush",
    "fault-began": "fault",
    "host-lost-power": "down",
  })) {
    const begun = lostWrite.records.filter(({ data }) => data.kind === event);
    expect(begun).not.toEqual([]);
    for (const { host, time } of begun)
      expect(spans).toContainEqual(expect.objectContaining({ kind, host, from: time }));
  }
});

test("the overview and the lanes show the same leaders of a sharded cluster", async () => {
  const view = openTimeline(await record("primary-partition", "sharded:as-written", 1));
  const leadAtEnd = (lifetimes: typeof view.model.lifetimes) =>
    lifetimes.filter(({ kind, last }) => kind === "primary" && last === undefined);
  const drawn = draw(h(Overview, { view })).all(".overview-primary").slice(0, 3);
  // A lane of the overview ends 14 pixels before the edge.
  const reachEnd = drawn.flatMap(({ attributes }, lane) =>
    attributes.get("d").endsWith("H406") ? `node-${lane + 1}` : [],
  );
  expect(reachEnd).toEqual(leadAtEnd(view.sequence.value.bars).map(({ host }) => host));
  expect(leadAtEnd(view.model.lifetimes).length).toBeGreaterThan(reachEnd.length);
});

test("the overview does not show a partitioned node as down", () => {
  const spans = findLifetimeSpans(lostWrite.records, [{ kind: "cut", host: "node-1", first: 0, last: undefined }]);
  expect(spans.map(({ kind }) => kind)).not.toContain("down");
});
