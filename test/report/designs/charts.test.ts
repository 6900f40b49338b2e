import { describe, expect, test } from "vitest";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { chartsOf, type Chart } from "../../../report/designs/charts.ts";
import { designRows, rowsFor } from "../../../report/designs/design-rows.ts";
import { shortName } from "../../../report/designs/names.ts";
import { languages } from "../../../report/messages/render.ts";
import { changed, withValues } from "../support/changed-measurements.ts";

const DESIGNS = ["single", "wal-stream:async", "wal-stream:semi:supervised", "raft:lease", "sharded:read-index"];

function chart(id: Chart["id"], measurements: Measurements): Chart {
  const own = { ...measurements, batches: measurements.batches.filter(({ design }) => DESIGNS.includes(design)) };
  return chartsOf(rowsFor(DESIGNS, designRows(own)), "en").find((each) => each.id === id) as Chart;
}

describe("the charts of the first screen", () => {
  test.each(Object.entries(SHIPPED))("of %s are sorted, and name the highest throughput", (_, measurements) => {
    const rows = rowsFor(DESIGNS, designRows(measurements));
    for (const language of languages) {
      for (const { id, title, bars } of chartsOf(rows, language)) {
        const values = bars.flatMap(({ figure }) => figure?.value ?? []);
        const ascending = values.toSorted((a, b) => a - b);
        expect(values).toEqual(id === "highest-rate" ? ascending.reverse() : ascending);
        expect(title).not.toMatch(/[{}=]|NaN|Infinity|chart-/);
        if (id === "highest-rate") expect(title).toContain(shortName(bars[0]?.design ?? "", language));
      }
    }
  });

  test("name no winner of a tie, and both winners of a shared first place", () => {
    const level = changed((batch) => withValues(batch, { writeP50: MILLISECOND }));
    expect(chart("write-under-load", level).title).toBe("No design writes clearly faster than the others");
    const times = new Map([
      ["raft:lease", 1],
      ["single", 1.05],
      ["wal-stream:async", 8],
    ]);
    const two = changed((batch) => withValues(batch, { writeP50: (times.get(batch.design) ?? 2) * MILLISECOND }));
    expect(chart("write-under-load", two).title).toBe(
      "Writes are fastest on Raft and single node; WAL async takes 8× as long",
    );
  });

  test("name no winner whose seeds scatter more than it leads", () => {
    const scattered = changed((batch) => {
      const rate = batch.seeds.map((seed) => (batch.design !== "single" ? 50_000 : seed % 2 ? 20_000 : 110_000));
      return { ...batch, values: { ...batch.values, rate } };
    });
    expect(chart("highest-rate", scattered).title).toBe("No design has clearly the highest throughput");
  });

  test.each([
    [1, "When a machine fails, Raft is back in 1 s, WAL streaming in 5 s at best"],
    [5, "When a machine fails, Raft and WAL streaming can be back about equally soon"],
    [9, "When a machine fails, WAL streaming can be back in 5 s, Raft in 9 s"],
  ])("decide between Raft and WAL streaming if Raft takes %i s", (seconds, title) => {
    const downs = changed((batch) =>
      withValues(batch, { down: (batch.design === "raft:lease" ? seconds : 5) * SECOND, person: 0, assumed: 0 }),
    );
    expect(chart("writes-back", downs).title).toBe(title);
  });

  test("rank nothing by few seeds, but report a loss that one run proves", () => {
    const few = changed((batch) => ({ ...batch, seeds: batch.seeds.slice(0, 2) }));
    expect(chart("highest-rate", few).title).toBe("Too few seeds to tell the designs apart");
    expect(chart("lost-time", few).title).toMatch(/^single node can lose all data; WAL async lost up to \d+ ms/);
  });

  test("do not call a design safe that was lucky or could not be read", () => {
    const lucky = changed((batch) => {
      const isUnread = batch.design === "raft:lease" && batch.experiment === "link";
      return withValues(batch, { lost: isUnread ? null : 0, lostTime: 0, everything: 0 });
    });
    const { title, bars } = chart("lost-time", lucky);
    expect(title).toBe("No run showed the loss of an acknowledged write");
    expect(Object.fromEntries(bars.map(({ design, label }) => [design, label]))).toMatchObject({
      "wal-stream:async": "none, but no promise",
      "raft:lease": "not fully tested",
      "sharded:read-index": "none",
    });
  });

  test("say which designs have no figure", () => {
    const { title, bars } = chart(
      "writes-back",
      changed((batch) => (batch.design === "raft:lease" ? undefined : batch)),
    );
    expect(title).toMatch(/^When a machine fails, writes resume first on sharded.*\(of those with a figure\)$/);
    expect(bars.at(-1)).toMatchObject({ design: "raft:lease", label: "not tested" });
    const nothing = changed(() => undefined);
    expect(chart("highest-rate", nothing).title).toBe("Too few designs have a figure to compare");
  });
});
