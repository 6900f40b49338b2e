import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { MetricsTally } from "../../../runs/metrics/metrics-tally.ts";
import type { Scenario } from "../../../runs/scenario.ts";

const AS_WRITTEN = "shared-disk:as-written";
const CAREFUL = "shared-disk:careful";

/** Returns the metrics of some seeds of a scenario, and the outcome of their faults. */
async function outcomeOf(name: string, topology: string, seeds: readonly number[]) {
  const tally = new MetricsTally();
  const fates = new Set<string>();
  for (const seed of seeds) {
    const plan = drawPlan(scenarios.get(name) as Scenario, topology, seed);
    const { findings, metrics, faults } = await runPlan(plan, { drain: new NodeDrain() });
    // Another claim covers that replicas do not see the memtable.
    expect(findings.filter(({ kind }) => kind !== "unflushed-read")).toEqual([]);
    for (const { fate } of faults) fates.add(fate);
    tally.add(seed, metrics);
  }
  const values = new Map<string, number>([
    ...tally.metrics.map(({ name: metric, mean }) => [metric, mean] as const),
    ...tally.ratios.map(({ name: ratio, value }) => [ratio, value] as const),
  ]);
  return { fates: [...fates], of: (metric: string) => values.get(metric) };
}

describe("availability after failures", () => {
  test.each(["disk-lost", "disk-server-down", "disk-cut-off"])(
    "%s makes reads and writes unavailable",
    { tags: ["slow"] },
    async (name) => {
      const outcome = await outcomeOf(name, AS_WRITTEN, [1, 2]);
      expect(outcome.fates).toEqual(["fired"]);
      expect(outcome.of("reads-in-faults")).toBeGreaterThan(20);
      expect(outcome.of("read-availability-in-faults")).toBe(0);
      expect(outcome.of("write-availability-in-faults")).toBe(0);
    },
  );

  test("without the disk, the primary answers reads only from memory", { tags: ["slow"] }, async () => {
    const recent = await outcomeOf("disk-lost-primary-read", AS_WRITTEN, [1, 2]);
    expect(recent.of("read-availability-in-faults")).toBeGreaterThan(0);
    expect(recent.of("write-availability-in-faults")).toBe(0);
    const old = await outcomeOf("disk-lost-primary-old-read", AS_WRITTEN, [1, 2]);
    expect(old.of("reads-in-faults")).toBeGreaterThan(20);
    expect(old.of("read-availability-in-faults")).toBeLessThan(0.05);
  });

  test(
    "without the primary, reads continue, and writes only after an operator promotes a replica",
    { tags: ["slow"] },
    async () => {
      const drawn = await outcomeOf("primary-down-on-call", AS_WRITTEN, [1, 2]);
      expect(drawn.of("read-availability-in-faults")).toBe(1);
      expect(drawn.of("write-availability-in-faults")).toBe(0);
      const alone = await outcomeOf("primary-down", CAREFUL, [1, 2]);
      expect(alone.of("write-availability-in-faults")).toBe(0);
      const attended = await outcomeOf("primary-down-on-call", CAREFUL, [1, 2]);
      expect(attended.of("write-availability-in-faults")).toBeGreaterThan(0.3);
      expect(attended.of("operator-steps")).toBe(1);
    },
  );

  test("a replica that is cut off serves nothing, and the primary serves everything", { tags: ["slow"] }, async () => {
    const outcome = await outcomeOf("disk-partition", AS_WRITTEN, [1, 2]);
    expect(outcome.of("read-availability-in-faults")).toBe(0);
    expect(outcome.of("write-availability-in-faults")).toBe(1);
    expect((await outcomeOf("disk-partition", "single", [1])).fates).toEqual(["inapplicable"]);
  });

  test("attribute caches and earlier checks do not help a replica that is cut off", { tags: ["slow"] }, async () => {
    for (const [name, topology] of [
      ["disk-partition-believing", AS_WRITTEN] as const,
      ["disk-partition-later", CAREFUL] as const,
    ]) {
      const outcome = await outcomeOf(name, topology, [1, 2]);
      expect(outcome.of("reads-in-faults"), name).toBeGreaterThan(20);
      expect(outcome.of("read-availability-in-faults"), name).toBe(0);
    }
  });
});

test("clients send as many requests during an outage as at other times", { tags: ["slow"] }, async () => {
  const [alone, injected] = [
    await outcomeOf("disk-partition", "single", [4, 5]),
    await outcomeOf("disk-cut-off", AS_WRITTEN, [4, 5]),
  ];
  expect(alone.of("read-availability")).toBe(1);
  // There are eight reads per second for eight seconds, and the failure lasts for about three quarters of that time.
  const share = (injected.of("reads-in-faults") ?? 0) / (injected.of("reads") ?? 1);
  expect(share).toBeGreaterThan(0.6);
  expect(injected.of("reads")).toBe(alone.of("reads"));
});
