import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { TAKES } from "../../../runs/metrics/measure.ts";
import { metricNames } from "../../../runs/metrics/catalogue.ts";

const read = (page: string): string => readFileSync(join(import.meta.dirname, "../../../docs", page), "utf8");
const DOCUMENT = read("claims.md");

test("docs/metrics.md names exactly the existing metrics and ratios", () => {
  const tables = read("metrics.md");
  const rows = tables.split("\n").filter((line) => line.startsWith("| `"));
  const named = rows.flatMap((row) => [...row.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name));
  expect(named.sort()).toEqual([...metricNames].sort());
});

test("docs/claims.md shows an existing claim, and every way to summarise a metric", () => {
  const [first] = ledger.get("SD-2")?.observations ?? [];
  for (const text of [first?.condition.id.replace("condition-", ""), first?.scenario, first?.topology]) {
    expect(DOCUMENT).toContain(`"${text ?? ""}"`);
  }
  for (const take of TAKES) expect(DOCUMENT).toContain(`\`${take}\``);
});
