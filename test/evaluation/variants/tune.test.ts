// @module-tag slow
import { expect, test } from "vitest";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import type { Verdict } from "../../../evaluation/saved/verdicts.ts";
import { FAILURE_KINDS } from "../../../evaluation/system.ts";
import { listDeployed } from "../../../evaluation/variants/deployed.ts";
import { tuneDesign, type Miss, type VariantRunner } from "../../../evaluation/variants/tune.ts";
import { SECOND } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { measured, named } from "../support/measured.ts";

/**
 * Tunes the lease of a stand-in for runs. Its outage is the lease and 3 s, and it fails over in each disturbance that
 * outlasts the lease.
 */
async function tuneLease(
  within: string,
  { breaksFrom = Infinity, interruptAfter = Infinity, unluckyFrom = Infinity } = {},
) {
  const { system, defaults } = readSystem({ needs: { lost: 0, writesBackWithin: within } });
  const leaseOf = (variant: Topology) =>
    Number(listDeployed(variant, system).find(({ name }) => name === "leaseTerm").value);
  const [done, verdicts] = [new Set<string>(), new Map<string, Verdict[]>()];
  const isInterrupted = () => done.size >= interruptAfter;
  const everythingOf = (variant: Topology) => {
    const isUnlucky = leaseOf(variant) >= unluckyFrom && done.has(`${variant.id} all seeds`);
    const down = isUnlucky ? 11 * SECOND : leaseOf(variant) + 3 * SECOND;
    const outages = FAILURE_KINDS.map((kind) => [kind, { down }] as const);
    const pause = [0.5, 1, 2, 4, 8].filter((seconds) => seconds * SECOND > leaseOf(variant)).length;
    const disturbances = { pause, "disk-slow": pause, "packet-loss": pause };
    return measured({ [variant.id]: { ...Object.fromEntries(outages), disturbances } }, system, 2);
  };
  const measure: VariantRunner["measure"] = async ({ id }, experiment, seeds) => {
    if (isInterrupted()) return;
    done.add(`${id} ${experiment}`);
    if (seeds === undefined) done.add(`${id} all seeds`);
  };
  const runner: VariantRunner = {
    isInterrupted,
    measure,
    measurementsOf(variant) {
      const all = everythingOf(variant);
      const batches = all.batches.filter(({ design, experiment }) => done.has(`${design} ${experiment}`));
      return { ...all, batches, verdicts: verdicts.get(variant.id) };
    },
    async measureNeeds(variant) {
      for (const { experiment } of everythingOf(variant).batches) await measure(variant, experiment, 1);
    },
    async test({ id }, extent) {
      const common = { design: id, variant: id, hazardRuns: 30, huntRuns: 40, seed: 1 };
      const finding: Verdict["finding"] = { kind: "lost-write", replay: ["case.json"] };
      if (leaseOf(named(id)) >= breaksFrom) verdicts.set(id, [{ ...common, is: "broken", finding }]);
      else if (extent === "whole" && !isInterrupted()) verdicts.set(id, [{ ...common, is: "held" }]);
    },
  };
  const design = named("wal-stream:semi:supervised");
  const varied = new Map([["leaseTerm", undefined]]);
  const { is, variant, miss, rejected } = await tuneDesign(
    { design, system, unstated: unstatedNeeds(defaults), varied },
    runner,
  );
  const reasonOf = (each?: Miss) => each && ("need" in each ? each.need : each.finding.kind);
  return {
    is,
    seconds: leaseOf(variant) / SECOND,
    miss: reasonOf(miss),
    rejected: rejected.map((each) => [Number(each.setting.value) / SECOND, reasonOf(each.miss)]),
  };
}

test("lengthens a lease while that saves failovers and the outage stays within its limit", async () => {
  expect(await tuneLease("10s")).toEqual({ is: "meets", seconds: 5, rejected: [[10, "writesBackWithin"]] });
});

test("keeps a margin, so a lease that only just meets the limit is rejected", async () => {
  expect(await tuneLease("8s")).toMatchObject({ is: "meets", seconds: 2, rejected: [[5, "writesBackWithin"]] });
});

test("shortens a lease if the system's own is too long", async () => {
  const { is, seconds } = await tuneLease("4s");
  expect([is, seconds]).toEqual(["meets", 0.5]);
});

test("gives up the best settings if their hunt finds a loss", async () => {
  const { is, seconds, rejected } = await tuneLease("10s", { breaksFrom: 5 * SECOND });
  expect(is).toBe("meets");
  expect(seconds).toBeLessThan(5);
  expect(rejected).toEqual([[5, "lost-write"]]);
});

test("goes back step by step if further seeds have longer outages than the first", async () => {
  expect(await tuneLease("10s", { unluckyFrom: 2 * SECOND })).toMatchObject({ is: "meets", seconds: 1 });
});

test("says which need is missed if no value helps", async () => {
  expect(await tuneLease("2s")).toMatchObject({ is: "misses", miss: "writesBackWithin", rejected: [] });
  expect(await tuneLease("10s", { breaksFrom: 0 })).toMatchObject({ is: "misses", miss: "lost-write" });
});

test("has a best answer after an interruption, and does not call it tested", async () => {
  expect(await tuneLease("10s", { interruptAfter: 14 })).toMatchObject({ is: "open" });
});
