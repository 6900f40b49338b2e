import { describe, expect, test } from "vitest";
import { scenarios } from "../../scenarios/catalogue.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { FindingKind, Scenario } from "../../runs/scenario.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runOn } from "../runs/support/scripted.ts";
import { valid, unsound } from "../runs/support/unsound.ts";

const ORDINARY = ["register", "counter", "set", "bank", "list-append"] as const;

type Within = number | "unseen";

/**
 * The number of seeds within which each ordinary scenario must find each bug. Most bugs show in two of three seeds.
 * Lost locks hardly ever show in registers, because few changes there depend on the current value. A missing sync needs
 * a power loss at the right time, which one in fifteen seeds has. Bank accounts are checked by their total and their
 * final balances, so a consistent but old read does not show. Changes that are applied key by key show only if there
 * are several keys.
 */
const WITHIN: Readonly<Record<keyof typeof unsound, readonly [Within, Within, Within, Within, Within]>> = {
  "acknowledging-early": [10, 10, 10, 20, 10],
  "reading-stale": [10, 10, 10, "unseen", 10],
  "replacing-in-two": [10, 10, 10, 10, 10],
  lockless: [30, 10, 10, 10, 10],
  splitting: ["unseen", "unseen", "unseen", 30, 30],
  forgetful: [60, 10, 10, 20, 20],
  unsynced: [60, 60, 60, 60, 60],
};

/** The findings that report wrong data. */
const WRONG_DATA: readonly FindingKind[] = [
  "nonlinearizable",
  "lost-write",
  "resurrected-value",
  "lost-element",
  "lost-transfer",
  "wrong-total",
  "transaction-anomaly",
];

async function run(topology: Topology, scenario: string, seed: number) {
  const report = await runOn(topology, drawPlan(scenarios.get(scenario) as Scenario, "single", seed));
  return { seed, verdict: report.verdict, kinds: [...new Set(report.findings.map(({ kind }) => kind))] };
}

describe.each(Object.entries(unsound))("a design with a bug: %s", (name, topology) => {
  const seen = ORDINARY.flatMap((scenario, index) => {
    const within = WITHIN[name as keyof typeof unsound][index];
    return typeof within === "number" ? [[scenario, within] as const] : [];
  });

  test.each(seen)(
    "is found by %s within %i seeds, through wrong data",
    { tags: ["slow"] },
    async (scenario, within) => {
      for (let seed = 1; seed <= within; seed++) {
        const { verdict, kinds } = await run(topology, scenario, seed);
        if (verdict === "holds") continue;
        expect(verdict).toBe("violated");
        expect(kinds.filter((kind) => !WRONG_DATA.includes(kind))).toEqual([]);
        return;
      }
      expect.fail(`not caught within ${within} seeds`);
    },
  );
});

test("the design without the bugs holds on the first of these seeds", { tags: ["slow"] }, async () => {
  for (const scenario of ORDINARY) {
    for (let seed = 1; seed <= 4; seed++) {
      expect(await run(valid, scenario, seed)).toEqual({ seed, verdict: "holds", kinds: [] });
    }
  }
});
