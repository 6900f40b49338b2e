import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { SECOND } from "../../../host/time.ts";
import { buildHazardTable, type HazardFigure, type HazardRow } from "../../../report/hazard-table.ts";
import { rowFigure } from "../../../report/hazard-text.ts";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-why-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Explains the recovery of runs of which each took one more second than the last. @returns the line about the seeds */
async function aboutSeeds(count: number): Promise<string | undefined> {
  const runs = Array.from({ length: count }, (_, index) => {
    const values = new Distribution();
    values.add((index + 1) * SECOND);
    return { ...holding(index + 1), metrics: [{ name: "failover-time", values: values.data }] };
  });
  const path = join(folder, `${count}.json`);
  writeFileSync(path, JSON.stringify(reportOf([[{ ...single, listed: true }, runs]])));
  const { out } = await answer(`why recovery --design single --report ${path}`);
  return out.split("\n").find((line) => saying("why-each-seed").test(line));
}

test("faultline why names the median of the seeds only if there are enough of them", { tags: ["slow"] }, async () => {
  expect(await aboutSeeds(1)).toBeUndefined();
  const label = saying("why-each-seed");
  expect(await aboutSeeds(2)).toMatch(
    pattern`${label} +${saying("why-range", { least: "1.0 s", greatest: "2.0 s" })}$`,
  );
  const spread = saying("why-spread", {
    median: "5.0 s",
    from: "2.0 s",
    to: "8.0 s",
    least: "1.0 s",
    greatest: "9.0 s",
  });
  expect(await aboutSeeds(9)).toMatch(pattern`${label} +${spread}$`);
});

const start = join(folder, "start.json");
writeFileSync(start, JSON.stringify({ ...reportOf([]), suite: "comparison" }));

/** Returns a figure of one rack as the table shows it. */
function inTable(design: string, id: HazardFigure): string {
  const { rows } = buildHazardTable(undefined, SHIPPED["one-rack"]);
  return rowFigure(rows.find(({ topology }) => topology === design) as HazardRow, id, "en");
}

test.each([
  ["raft:read-index write-p50", "write-under-load"],
  ["9 rto", "writes-back"],
  ["raft:read-index throughput", "highest-rate"],
] as const)(
  "faultline why %s explains the figure of the table, with each of its runs",
  { tags: ["slow"] },
  async (words, id) => {
    const { code, out } = await answer(`why ${words} --report ${start}`);
    expect([code, pattern`${saying("why-value")} +([^;\n]+)`.exec(out)?.[1]]).toEqual([
      0,
      inTable("raft:read-index", id),
    ]);
    expect(out).toMatch(saying("why-by-seed", { first: 1, last: 6 }));
  },
);

test("the run that faultline why offers for a loss does lose writes", { tags: ["long"] }, async () => {
  const { out } = await answer(`why wal-stream:async rpo --system three-zones --report ${start}`);
  const { out: replayed } = await answer(/npx faultline (replay .*)/.exec(out)?.[1] ?? "");
  expect(replayed).toMatch(saying("harm-lost-writes-many"));
});

test.each([
  ["wal-stream:standby", "two-sites"],
  ["raft:read-index", "twelve-machines"],
])(
  "a figure of %s that %s takes from three zones offers the run that was made there",
  { tags: ["slow"] },
  async (design, system) => {
    const explain = async (name: string) => {
      const { out } = await answer(`why ${design} throughput --system ${name} --report ${start}`);
      const plan = readFileSync(/npx faultline replay (\S+)/.exec(out)?.[1] ?? "", "utf8");
      return {
        plan,
        namesSource: pattern`${saying("why-measured-on")} +.*${saying("system-zones", { zones: 3 })}`.test(out),
      };
    };
    const original = await explain("three-zones");
    expect(original.namesSource).toBe(false);
    expect(await explain(system)).toEqual({ plan: original.plan, namesSource: true });
  },
);

test("without a design, faultline why lists the figure of each, with its cause", { tags: ["slow"] }, async () => {
  const { out } = await answer(`why rto --report ${start}`);
  const assumed = saying("why-assumed-in", { field: "repair.person" });
  expect(out).toMatch(pattern`wal-stream:standby +15 min; ${saying("measured-assumes-person")}; ${assumed}\n`);
  expect(out).toMatch(pattern`raft:read-index +.* ${saying("setting-timeout", { value: "1 s" })}\n`);
});

test("a cell is explained by its hazard, its runs and the story of the worst", { tags: ["slow"] }, async () => {
  const { code, out } = await answer(`why D5 --report ${start}`);
  expect(code).toBe(0);
  const result = pattern`${saying("hazard-cell-lost-writes")}, ${saying("hazard-in-runs", { showing: /\d/, runs: 5 })}`;
  expect(out).toMatch(pattern`^D5 .* crash\n[^]*${result}[^]*${saying("story-title-lost-write")}`);
});

const unfit = (option: string, subject: string): RegExp => saying("error-why-option", { option, subject });

test.each([
  ["", saying("error-why-what")],
  ["D4 rto", /rto/],
  ["99 rto", saying("error-unknown-name", { what: "row", name: "99" })],
  ["raft:leas rto", saying("error-unknown-name", { what: "topology", name: "raft:leas" })],
  ["raft:leader rto", saying("error-unmeasured", { design: "raft:leader" })],
  ["single rot", saying("error-unknown-name", { what: "metric", name: "rot" })],
  ["9 rto --scenario primary-crash", unfit("--scenario", "rto")],
  ["rto --scenario primary-crash", unfit("--scenario", "rto")],
  ["write-p50 --scenario primary-crash", saying("error-why-design")],
  ["single recovery --system three-zones", unfit("--system", "recovery")],
  ["D4 --system three-zones", unfit("--system", "D4")],
  ["D4 --scenario primary-crash", unfit("--scenario", "D4")],
  ["single rto --system four-racks", /four-racks/],
])("faultline why %s is refused with its reason", async (words, reason) => {
  const { code, err } = await answer(`why --report ${start} ${words}`.trim());
  expect([code, err]).toEqual([254, expect.stringMatching(reason)]);
});
