// @module-tag slow
import { expect, test } from "vitest";
import { renewSeeds } from "../../../tooling/renew/seeds.ts";
import { firstRun, plansOf } from "../../explain/story/told.ts";

const pageWith = (seed: number): string =>
  `npx faultline replay compaction-race --design shared-disk:as-written --seed ${seed}  # table-vanished; exits with 1\n`;

test("a seed in the manual is replaced only if it does not show its finding", async () => {
  const plans = plansOf("compaction-race", "shared-disk:as-written");
  const harmless = await firstRun(plans, { kind: null, where: ({ report }) => report.findings.length === 0 });
  const first = await firstRun(plans, { kind: "table-vanished" });
  const second = await firstRun(plans, { kind: "table-vanished", from: first.plan.seed + 1 });
  expect(await renewSeeds(pageWith(harmless.plan.seed))).toBe(pageWith(first.plan.seed));
  expect(await renewSeeds(pageWith(second.plan.seed))).toBe(pageWith(second.plan.seed));
});
