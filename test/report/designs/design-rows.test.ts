import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseMeasurements } from "../../../evaluation/saved/measurements.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { promiseText } from "../../../report/designs/design-facts.ts";
import { bestIn, designRows, type DesignRow } from "../../../report/designs/design-rows.ts";
import { cellText } from "../../../report/designs/figure-text.ts";
import { roundValue } from "../../../messages/format-figure.ts";
import { notesOf } from "../../../report/designs/notes.ts";
import { measured, named } from "../../evaluation/support/measured.ts";
import { changed } from "../support/changed-measurements.ts";

test("having lost nothing earns no star without the promise to lose nothing", () => {
  const rows = designRows(measured({ "wal-stream:async": {}, "raft:read-index": {} }));
  expect([...bestIn("lost-time", rows)]).toEqual(["raft:read-index"]);
  expect(cellText(rows[0] as DesignRow, "lost-time", "en")).toEqual({
    value: "0",
    below: say("en", "measured-no-promise"),
  });
});

test("a design far behind the best earns no star, however widely the seeds of the best scatter", () => {
  const rates: Record<string, number[]> = {
    "sharded:read-index": [58, 59, 61, 65, 104, 109],
    "raft:lease": [75, 75, 75, 75, 75, 75],
    "wal-stream:full": [59, 59, 62, 66, 54, 54],
  };
  const scattered = changed((batch) => {
    const rate = rates[batch.design];
    return rate && batch.experiment === "rate" ? { ...batch, values: { rate } } : undefined;
  });
  const best = bestIn("highest-rate", designRows(scattered, ["highest-rate"]));
  expect([...best]).toEqual(["raft:lease", "sharded:read-index"]);
});

test("a cell without a figure says why, and is never zero", () => {
  const [row] = designRows(measured({ single: { rate: { rate: 100 }, rest: { writeP50: null } } })) as [DesignRow];
  const cells = (["rto-replica", "write-p99-under-load", "write-at-rest"] as const).map((id) =>
    cellText(row, id, "en"),
  );
  expect(cells.map(({ value }) => value)).toEqual([
    "–",
    say("en", "measured-overloaded"),
    say("en", "measured-untested"),
  ]);
});

test("figures have two significant digits", () => {
  expect([59_335, 209.9, 0.1437, 24.2].map((value) => roundValue(value, "count"))).toEqual([
    "59,000",
    "210",
    "0.14",
    "24",
  ]);
  const times = [304 * MICROSECOND, 734 * MILLISECOND, 999.7 * MILLISECOND, 903 * SECOND, 240 * MINUTE];
  expect(times.map((time) => roundValue(time, "ns"))).toEqual(["0.30 ms", "730 ms", "1.0 s", "15 min", "4 h"]);
});

test(
  "measurements of version 1 open with all their figures, and say what they did not test",
  { tags: ["slow"] },
  () => {
    const file = new URL("../../evaluation/saved/version-1.json", import.meta.url);
    const old = parseMeasurements(JSON.parse(readFileSync(file, "utf8")));
    const rows = designRows(old);
    const raft = rows.find(({ design }) => design === "raft:read-index") as DesignRow;
    const ids = ["highest-rate", "write-p99-under-load", "writes-back", "minutes-a-year", "rto-zone"] as const;
    expect(ids.map((id) => cellText(raft, id, "en").value)).toEqual([
      "42,000",
      "0.40 ms",
      "730 ms",
      "0.14",
      say("en", "measured-untested"),
    ]);
    const failures = [say("en", "failure-replica"), say("en", "failure-disk")].join(", ");
    expect(notesOf(rows, old, "en")).toContain(
      say("en", "designs-untested", { design: "shared-disk:careful", failures }),
    );
    expect(parseMeasurements(JSON.parse(JSON.stringify(old)))).toEqual(old);
  },
);

test.each(["raft:local-reads", "sharded:as-written"])(
  "%s shows that it breaks its promise, and is never the best",
  (sketch) => {
    const all = measured({ [sketch]: { rate: { rate: 90_000 } }, "raft:read-index": { rate: { rate: 50_000 } } });
    expect([...bestIn("highest-rate", designRows(all, ["highest-rate"]))]).toEqual(["raft:read-index"]);
    const { value, below } = promiseText(named(sketch), "primary", "en");
    expect(`${value}|${below}`).toBe(say("en", "promised-broken"));
  },
);
