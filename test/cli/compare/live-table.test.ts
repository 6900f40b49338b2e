import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LiveTable } from "../../../cli/compare/live-table.ts";
import type { EntrySubject } from "../../../report/entry-record.ts";
import type { CountedData } from "../../../runs/results/data-tally.ts";
import { optionsWithSeeds, requestSuite } from "../../../cli/run/run-options.ts";
import { subjectsOf } from "../../../cli/run/suite-request.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { languages } from "../../../messages/render.ts";
import { comparison } from "../../../scenarios/suites/comparison-suite.ts";
import { CLEAR_LINE, displayWidth, terminal } from "../../../terminal/terminal.ts";
import { saying } from "../../support/saying.ts";
import { RECORDED_ENTRIES } from "../../../report/hazard-table.ts";

const subjects = subjectsOf({ ...requestSuite(comparison, optionsWithSeeds(undefined), undefined), workers: 1 });
const ofRow9 = (scenario: string): EntrySubject =>
  subjects.find((each) => each.case === null && each.scenario === scenario && each.topology === "raft:read-index")!;
const D9 = ofRow9("primary-crash");
/** A tick needs the evidence that the primary was lost. */
const { lastWrites } = RECORDED_ENTRIES.find((each) => each.scenario === D9.scenario && each.topology === D9.topology)!;
const run = (seed: number, data: CountedData) => ({ seed, fingerprint: "", metrics: [], data, lastWrites });
const SAFE = { state: "safe", harms: [] } as const;
const STALE = { state: "allowed", harms: [{ harm: "stale-reads", allowed: true, beyondModel: false }] } as const;

beforeEach(() => {
  vi.stubEnv("CI", undefined).stubEnv("TERM", "xterm").stubEnv("FORCE_COLOR", "0");
});
afterEach(() => {
  vi.unstubAllEnvs();
});

function open(size = {}, language = languages[0]) {
  const writes: string[] = [];
  const stream = { isTTY: true, columns: 80, rows: 24, write: (text: string) => writes.push(text), ...size };
  const table = new LiveTable(terminal(stream as never, language), subjects, comparedBy({}), "main");
  table.draw();
  return {
    table,
    stream,
    writes,
    marksOfRow9: () =>
      /  ReadIndex .*/
        .exec(writes.at(-1)!)![0]
        .match(/[·✔=~!✘]/g)
        ?.join(""),
  };
}

const SIZES = [
  [100, 30],
  [80, 24],
  [80, 14],
  [50, 24],
];

test.each(languages.flatMap((language) => SIZES.map(([columns, rows]) => ({ language, columns, rows }))))(
  "the table appears before any run, without results, in $columns by $rows, in $language",
  ({ language, columns, rows }) => {
    const [drawn = ""] = open({ columns, rows }, language).writes;
    const lines = drawn.slice(1).replaceAll(CLEAR_LINE, "").split("\n");
    expect(drawn.match(/·/g)).toHaveLength(8 * 6);
    expect(drawn).not.toMatch(/[✔✘~!]/);
    expect(lines.length).toBeLessThanOrEqual(rows!);
    expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(columns!);
  },
);

test(
  "after one seed of each shown cell, the table is whole, provisional, and as wide as before",
  { tags: ["slow"] },
  () => {
    const { table, writes } = open();
    const shown = subjects.filter((subject) => table.shows(subject));
    for (const subject of shown) table.add(subject, run(1, SAFE));
    expect(shown).toHaveLength(8 * 6);
    expect(writes.at(-1)).not.toContain("·");
    expect(writes.at(-1)).toMatch(saying("hazard-provisional", { runs: 1, planned: 5 }));
    expect(new Set(writes.map((drawn) => drawn.split("\n")[1])).size).toBe(1);
  },
);

test("a harm replaces the tick with the run that finds it, and stays", () => {
  const { table, marksOfRow9 } = open();
  const marks = [SAFE, STALE, SAFE].map((data, at) => {
    table.add(D9, run(at + 1, data));
    return marksOfRow9();
  });
  expect(marks).toEqual(["····✔·", "····~·", "····~·"]);
});

test("stale reads are not blamed on a compaction before lag has had a run", () => {
  const { table, marksOfRow9 } = open();
  table.add(ofRow9("hazard-compaction"), run(1, STALE));
  expect(marksOfRow9()).toBe("······");
  table.add(ofRow9("hazard-lag"), run(1, STALE));
  expect(marksOfRow9()).toBe("~·~···");
});

test("erasing goes up by exactly the lines that were drawn", () => {
  const { table, writes } = open();
  table.erase();
  expect(writes[1]).toBe(`\r\u001b[${writes[0]!.split("\n").length - 1}A\u001b[J`);
});

test.each([{ isTTY: false }, { columns: 20 }, { rows: 10 }])("nothing is drawn with %o", (size) => {
  const { table, writes } = open(size);
  table.add(D9, run(1, STALE));
  table.erase();
  expect(writes).toEqual([]);
});

test.each([
  ["CI", "true"],
  ["TERM", "dumb"],
])("nothing is drawn with %s=%s", (name, value) => {
  vi.stubEnv(name, value);
  expect(open().writes).toEqual([]);
});

test("a window that becomes too narrow is left alone, because its lines may have wrapped", () => {
  const { table, stream, writes } = open();
  stream.columns = 60;
  table.add(D9, run(1, STALE));
  table.erase();
  expect(writes).toHaveLength(1);
});
