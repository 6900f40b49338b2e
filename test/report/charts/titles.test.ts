import { describe, expect, test } from "vitest";
import type { GrowthPoint } from "../../../evaluation/figures/growth.ts";
import type { Batch, Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { fullName } from "../../../messages/design-names.ts";
import { say } from "../../../messages/render.ts";
import { MAIN_MODES } from "../../../report/charts/charted-designs.ts";
import {
  fateReason,
  fateRows,
  fateSummary,
  fateTitle,
  totalLossText,
  type FateRow,
} from "../../../report/charts/fates.ts";
import { isSharded } from "../../../evaluation/deployment.ts";
import { chooseForForm } from "../../../report-ui/decision/choose-for-form.ts";
import { findShardingLoad, growthLines, growthTitle, type GrowthLine } from "../../../report/charts/growth.ts";
import { ignoresDistance, latencyReason, latencyRows, latencyTitle } from "../../../report/charts/latency.ts";
import { formatLosses, outageRows, outageTitle } from "../../../report/charts/outage.ts";
import { throughputReason, throughputRows, throughputTitle } from "../../../report/charts/throughput.ts";
import { RECORDED_ENTRIES } from "../../../report/hazard-table.ts";
import { saying } from "../../support/saying.ts";
import { RACK, withValues } from "../support/changed-measurements.ts";

const RAFT = "raft:read-index";
const SHARDED = "sharded:read-index";
const ASYNC = "wal-stream:async";

type Changes = Record<string, Partial<Record<Batch["experiment"], Record<string, number | null>>>>;

/** Keeps only the named designs, and replaces values of their experiments. */
function only(designs: Changes, measurements = RACK): Measurements {
  const batches = measurements.batches
    .filter(({ design }) => design in designs)
    .map((batch) => withValues(batch, designs[batch.design]?.[batch.experiment] ?? {}));
  return { ...measurements, batches };
}

const formatRange = (low: string, high: string): string => say("en", "chart-range", { low, high });

describe("the chart of writes", () => {
  const rows = fateRows([], "crash", MAIN_MODES);
  const raft = rows.find(({ design }) => design === RAFT) as FateRow;
  const changing = (design: string, change: Partial<FateRow>): FateRow[] =>
    rows.map((row) => (row.design === design ? { ...row, ...change } : row));
  const titleOf = (shown: FateRow[]): string => fateTitle(shown, "crash", "en");
  const reasonOf = (shown: FateRow[]): string => fateReason(shown, "crash", "en").join(" ");

  test("blames one design only if every other is known to have lost nothing", () => {
    const when = say("en", "chart-when-crash");
    expect(titleOf(rows)).toBe(say("en", "chart-fates-only", { when, design: fullName(ASYNC, "en") }));
    expect(titleOf(changing(RAFT, { lost: 1 }))).toMatch(saying("chart-fates-several", { count: 2, of: rows.length }));
    expect(titleOf(changing(RAFT, { lost: null }))).toMatch(
      saying("chart-fates-unknown", { count: 1, of: rows.length, unknown: 1 }),
    );
    expect(titleOf(changing(ASYNC, { lost: 0 }))).toMatch(saying("chart-fates-none"));
  });

  test("names the designs that lose everything with a disk", () => {
    const wiped = fateRows([], "disk-lost", MAIN_MODES);
    expect(fateTitle(wiped, "disk-lost", "en")).toMatch(saying("chart-fates-all", { all: 3 }));
    const designs = ["single", "shared-disk:as-written", "shared-disk:careful"].map((id) => fullName(id, "en"));
    expect(totalLossText(wiped, "en")).toBe(say("en", "chart-fates-everything", { designs: designs.join("; ") }));
    expect(totalLossText(rows, "en")).toBeUndefined();
  });

  test("credits waiting only if Raft acknowledged nothing without its replicas", () => {
    expect(reasonOf(rows)).toMatch(saying("chart-fates-majority", { keeper: "Raft" }));
    expect(reasonOf(changing(RAFT, { sent: { ...raft.sent, kept: [MILLISECOND] } }))).toBe("");
    expect(reasonOf(changing(RAFT, { lost: 1 }))).toBe("");
    expect(reasonOf(changing(ASYNC, { sent: raft.sent }))).toBe("");
  });

  test("blames a promotion only if an operator failed over and the disks survived", () => {
    const unpromoted = `${say("en", "chart-fates-reason")} ${say("en", "chart-fates-majority", { keeper: "Raft" })}`;
    expect(reasonOf(rows)).toMatch(saying("chart-fates-promoted"));
    expect(reasonOf(changing(ASYNC, { resumed: "no" }))).toBe(unpromoted);
    expect(fateReason(rows, "disk-lost", "en").join(" ")).toBe(unpromoted);
  });

  test("says so if the run lost more writes than the chart has crosses", () => {
    expect(fateSummary({ ...raft, lost: 4, sent: { ...raft.sent, lost: [1] } }, "en")).toBe(
      say("en", "chart-outcome-lost-more", { lost: 4, shown: 1 }),
    );
  });

  test("shows no recorded run that denies the loss in an older report", () => {
    const losing = RECORDED_ENTRIES.filter(({ topology }) => topology === ASYNC);
    const older = losing.map(({ lastWrites: _, ...entry }) => ({ ...entry, topology: RAFT }));
    expect(fateRows(older, "crash", [RAFT])).toEqual([]);
  });

  test("prefers the report's runs, puts a user's design first, and has recorded runs for an older report", () => {
    const older = { scenario: "primary-crash", topology: ASYNC, case: null, counts: { seeds: 1 } };
    const newer = [RAFT, "./mine.mjs"].map((topology) => ({ ...older, topology, lastWrites: { ...raft, seed: 9 } }));
    expect(fateRows([older, ...newer], "crash", [ASYNC, RAFT])).toMatchObject([
      { design: "./mine.mjs", recorded: false },
      { design: ASYNC, recorded: true },
      { design: RAFT, recorded: false, seed: 9 },
    ]);
  });
});

describe("the chart of outages", () => {
  const titleOf = (designs: Changes): string => outageTitle(outageRows(only(designs), "all"), "en");

  test("keeps assumed times out of its title, and speaks of people only if a design needs one", () => {
    const quick = { machine: { down: 2 * SECOND } };
    const unattended = { machine: { down: 9 * SECOND, person: 0 } };
    expect(titleOf({ [RAFT]: quick, [ASYNC]: {} })).toBe(say("en", "chart-outage-mixed", { range: "2 s" }));
    expect(titleOf({ [RAFT]: quick, [ASYNC]: unattended })).toBe(
      say("en", "chart-outage-automatic", { range: formatRange("2 s", "9 s") }),
    );
    expect(titleOf({ [RAFT]: { machine: { assumed: 1 } }, [ASYNC]: {} })).toBe(say("en", "chart-outage-assumed"));
  });

  test("does not count an unknown loss as none", () => {
    const rows = outageRows(only({ [RAFT]: { machine: { lost: null } } }), "all");
    expect(rows.map((row) => formatLosses(row, "en"))).toEqual([say("en", "measured-untested")]);
  });
});

describe("the chart of latencies", () => {
  const rowsOf = (...milliseconds: number[]) =>
    latencyRows(
      (["one-rack", "three-zones", "three-regions"] as const).slice(0, milliseconds.length).map((system, at) => {
        const load = { writeP50: (milliseconds[at] ?? 0) * MILLISECOND };
        return { system, measurements: only({ [RAFT]: { load }, [SHARDED]: { load } }, SHIPPED[system]) };
      }),
      "all",
    );

  test("says that a Raft write includes a round trip only if it includes neither none nor two", () => {
    expect(latencyTitle(rowsOf(1, 2, 80), "en")).toMatch(
      saying("chart-latency-round-trip", { near: "1 ms", far: "80 ms" }),
    );
    expect(latencyTitle(rowsOf(1, 2, 3), "en")).toBe(
      say("en", "chart-latency-range", { range: formatRange("1 ms", "3 ms") }),
    );
    expect(latencyTitle(rowsOf(1, 2, 150), "en")).toBe(
      say("en", "chart-latency-range", { range: formatRange("1 ms", "150 ms") }),
    );
  });

  test("explains the latency of shards only if it includes two round trips", () => {
    expect(latencyReason(rowsOf(1, 2, 150), "en")).toBe(say("en", "chart-latency-shards", { far: "150 ms" }));
    expect(latencyReason(rowsOf(1, 2, 80), "en")).toBeUndefined();
  });

  test("calls a design equally fast at each distance only if it was measured at each", () => {
    const rows = [rowsOf(1, 1, 1), rowsOf(1, 1), rowsOf(1, 1, 2)].map(([raft]) => raft);
    expect(rows.map(ignoresDistance)).toEqual([true, false, false]);
  });
});

test("the chart of throughput names the gain from replica reads only if there is one", () => {
  const titleOf = (stale: number, fresh: number): string => {
    const gaining = (factor: number) => ({ rate: { rate: 50_000 }, replicaRate: { rate: factor * 50_000 } });
    return throughputTitle(throughputRows(only({ [ASYNC]: gaining(stale), [RAFT]: gaining(fresh) }), "all"), "en");
  };
  expect(titleOf(2, 1.5)).toMatch(saying("chart-throughput-gain", { stale: "2.0", fresh: "1.5" }));
  expect(titleOf(1.5, 3)).toMatch(saying("chart-throughput-gain", { stale: "1.5", fresh: "3.0" }));
  expect(titleOf(1, 0.5)).toMatch(saying("chart-throughput-range", { range: "50,000" }));
});

test("the chart of throughput explains slower replica reads of shards only if they are slower", () => {
  const reasonOf = (rate: number) =>
    throughputReason(
      throughputRows(only({ [SHARDED]: { rate: { rate: 50_000 }, replicaRate: { rate } } }), "all"),
      "en",
    );
  expect(reasonOf(40_000)).toBe(say("en", "chart-throughput-shards"));
  expect(reasonOf(60_000)).toBeUndefined();
});

describe("the chart of growth", () => {
  const shipped = growthLines(SHIPPED["three-zones"]);
  const point = shipped.flatMap(({ points }) => points)[0] as GrowthPoint;
  const linesOf = (sharded: number[], raft: number[]): GrowthLine[] =>
    shipped.map(({ design }) => ({
      design,
      points: [3, 6, 12].map((machines, at) => {
        const value = (design === RAFT ? raft : sharded)[at] ?? 0;
        return { ...point, machines, figure: { ...point.figure, value } };
      }),
    }));

  test("compares the largest sharded cluster with the best single group", () => {
    expect(growthTitle(linesOf([10, 20, 36], [5, 4, 3]), "en")).toBe(
      say("en", "chart-growth-gain", { machines: 12, factor: "7.2", members: 3 }),
    );
    expect(growthTitle(linesOf([10, 20, 36], [5, 9, 5]), "en")).toBe(
      say("en", "chart-growth-gain", { machines: 12, factor: "4.0", members: 6 }),
    );
    expect(growthTitle([], "en")).toBe(say("en", "chart-growth-plain"));
  });

  test.each(["one-rack", "three-zones"] as const)(
    "names the load from which the form chooses shards: %s",
    { tags: ["slow"] },
    (name) => {
      const load = findShardingLoad(SHIPPED[name]);
      const choose = (share: number) =>
        chooseForForm(SHIPPED[name], { load: String(Math.round(load * share)) }).choice.fitting[0].topology;
      expect([0.98, 1].map((share) => isSharded(choose(share)))).toEqual([false, true]);
    },
  );

  test.each(["one-machine", "twelve-machines"] as const)("names no such load for %s", { tags: ["slow"] }, (name) => {
    expect(findShardingLoad(SHIPPED[name])).toBeUndefined();
  });
});
