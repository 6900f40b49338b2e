// @module-tag slow
import { expect, test } from "vitest";
import smallStore from "../../bench/flaws/small-store.ts";
import failover from "../../cli/project/templates/designs/failover.ts";
import { runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { isBeyondModel } from "../../runs/plans/scenario-fit.ts";
import type { RunPlanOptions } from "../../runs/run.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import { completeTopology, type Design } from "../../topologies/definition/design.ts";
import { defineDesign, MILLISECOND, Mutex, onLocalDisks, openLog, tolerates } from "../../topologies/index.ts";

async function runFirstSeed(name: string, given: Design, options: Partial<RunPlanOptions> = {}) {
  const design = completeTopology(given);
  const scenario = await fitScenario(scenarios.get(name), design, () => profileDesign(design, thisThread));
  return runQuickly(design, parsePlan(drawPlan(scenario, design.id, 1)), options);
}

/** A store that waits for its disk only so long, which is always enough for a healthy disk. */
function impatientStore(timeout: number): Design {
  return defineDesign({
    operations: ["read", "write"],
    place: () => onLocalDisks(["node-1"]),
    async serve(host) {
      const log = await openLog(host);
      const lock = new Mutex();
      return async (operation) => {
        if (operation.op === "read") return lock.run(async () => ({ ok: true, value: log.read(operation.key) }));
        const { key, value } = operation as { key: string; value: string };
        const appending = lock.run(() => log.append([{ key, value }], { sync: true }));
        await Promise.race([appending, host.clock.sleep(timeout)]);
        return { ok: true };
      };
    },
  });
}

test("a stalled disk shows a store that answers before its sync has ended", async () => {
  const { findings } = await runFirstSeed("stalled-disk", impatientStore(5 * MILLISECOND));
  expect(findings.map(({ kind }) => kind)).toContain("lost-write");
  expect((await runFirstSeed("stalled-disk", impatientStore(60_000 * MILLISECOND))).verdict).toBe("holds");
});

test.each([
  [false, "posix", "violated"],
  [false, "ext4", "violated"],
  [true, "posix", "holds"],
] as const)("with sync: %s on %s, each of ten seeds of stalled-disk is %s", async (sync, fileSystem, verdict) => {
  const design = completeTopology({
    operations: ["read", "write"],
    fileSystem,
    place: () => onLocalDisks(["node-1"]),
    async serve(host) {
      const log = await openLog(host);
      const lock = new Mutex();
      return ({ op, key, value }) =>
        lock.run(async () => {
          if (op === "write") await log.append([{ key, value }], { sync });
          return { ok: true, value: op === "read" ? log.read(key) : null };
        });
    },
  });
  const scenario = await fitScenario(scenarios.get("stalled-disk"), design, () => profileDesign(design, thisThread));
  for (let seed = 1; seed <= 10; seed++)
    expect((await runQuickly(design, drawPlan(scenario, design.id, seed))).verdict).toBe(verdict);
});

test("a stalled disk cannot test a design that tolerates no power loss", async () => {
  const design = completeTopology({ ...smallStore, faultModel: tolerates("disk-stall") });
  expect(
    isBeyondModel(
      await fitScenario(scenarios.get("stalled-disk"), design, () => profileDesign(design, thisThread)),
      design,
    ),
  ).toBe(true);
});

test("busy clients have reads under way while the store removes a dozen files", async () => {
  const removals: number[] = [];
  const { verdict, operations, faultsFrom } = await runFirstSeed("busy-clients", smallStore, {
    onStepTaken(step, _host, at) {
      if ("call" in step && step.call === "unlink" && step.edge === "ends") removals.push(at);
    },
  });
  const isDuringRead = (at: number): boolean =>
    operations.some(({ op, invoked, completed }) => op === "read" && invoked < at && at < completed);
  expect(removals.filter((at) => isDuringRead(faultsFrom! + at)).length).toBeGreaterThanOrEqual(12);
  expect(verdict).toBe("holds");
});

test("a paused node is asked for a value that was replaced during its pause", async () => {
  const { verdict, operations, faults } = await runFirstSeed("paused-reads", failover);
  const dangerous = faults.filter(({ injection: { from, to } }) => {
    const write = operations.find(({ op, outcome, invoked }) => op === "write" && outcome === "ok" && invoked > from);
    return operations.some(
      ({ op, invoked, completed }) => op === "read" && invoked > write?.completed && invoked < to && completed > to,
    );
  });
  expect(dangerous).not.toEqual([]);
  expect(verdict).toBe("holds");
});
