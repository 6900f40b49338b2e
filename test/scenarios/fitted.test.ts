// @module-tag slow
import { expect, test } from "vitest";
import smallStore from "../../bench/flaws/small-store.ts";
import failover from "../../cli/project/templates/designs/failover.ts";
import { ENGINE_MARKS } from "../../engine/marks.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../host/time.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import type { RunReport } from "../../runs/run.ts";
import { isBeyondModel } from "../../runs/plans/scenario-fit.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import { completeTopology, type Design } from "../../topologies/definition/design.ts";
import { defineDesign, Mutex, onLocalDisks, OpenFlag, openLog, tolerates } from "../../topologies/index.ts";
import { runOn } from "../runs/support/scripted.ts";

/** Runs seeds until a run is wanted, and returns the reports of all runs. */
async function runUntil(name: string, given: Design, seeds: number, isWanted: (report: RunReport) => boolean) {
  const design = completeTopology(given);
  const scenario = await fitScenario(scenarios.get(name), design, () =>
    profileDesign(design, { drain: new NodeDrain() }),
  );
  const reports: RunReport[] = [];
  for (let seed = 1; seed <= seeds && !reports.some(isWanted); seed++)
    reports.push(await runOn(design, parsePlan(drawPlan(scenario, design.id, seed))));
  return reports;
}

const isViolated = ({ verdict }: RunReport): boolean => verdict === "violated";
const listFired = ({ faults }: RunReport) => faults.filter(({ fate }) => fate === "fired");

function logStore(mistake: "ignores-errors" | "awaits-creation"): Design {
  return defineDesign({
    operations: ["read", "write"],
    place: () => onLocalDisks(["node-1"]),
    async serve(host) {
      const fs = host.fs("local");
      const names = await fs.readdir("/");
      const isHalfCreated = names.length > 0 && !names.includes("CREATED");
      if (mistake === "awaits-creation" && isHalfCreated) await new Promise(() => undefined);
      const log = await openLog(host);
      await fs.open("/CREATED", OpenFlag.WRITE | OpenFlag.CREATE);
      await fs.syncDirectory("/");
      const lock = new Mutex();
      return (operation) =>
        lock.run(async () => {
          if (operation.op === "read") return { ok: true, value: log.read(operation.key) };
          const { key, value } = operation as { key: string; value: string };
          const appending = log.append([{ key, value }], { sync: true });
          await (mistake === "ignores-errors" ? appending.catch(() => undefined) : appending);
          return { ok: true };
        });
    },
  });
}

test("a correct store keeps its data while every kind of storage fault hits it", async () => {
  const reports = await runUntil("storage-faults", smallStore, 25, isViolated);
  expect(new Set(reports.map(({ verdict }) => verdict))).toEqual(new Set(["holds"]));
  expect(new Set(reports.flatMap(listFired).map(({ planned }) => planned.fault.kind))).toEqual(
    new Set(["kill", "power-loss", "disk-full", "disk-error", "sync-failure", "short-transfer", "clock-step"]),
  );
});

test.each(["wal-stream:semi", "shared-disk:careful"])("a crash tears a manifest of %s, which recovers", async (id) => {
  const isTorn = ({ marks }: RunReport) => marks.includes(ENGINE_MARKS.tornManifest.name);
  const reports = await runUntil("storage-faults", topologies.get(id), 30, isTorn);
  expect(reports.find(isTorn)?.verdict).toBe("holds");
});

test("a design on a shared disk that tolerates only kills is never planned a power loss to tear its writes", async () => {
  const design = { ...topologies.get("shared-disk:careful"), faultModel: tolerates("kill", "short-transfer") };
  const scenario = await fitScenario(scenarios.get("storage-faults"), design, () =>
    profileDesign(design, { drain: new NodeDrain() }),
  );
  const plans = Array.from({ length: 20 }, (_, seed) => drawPlan(scenario, design.id, seed + 1));
  const kinds = plans.flatMap(({ faults }) => faults.map(({ fault }) => fault.kind));
  expect(kinds).toContain("kill");
  expect(kinds).not.toContain("power-loss");
});

test("a store that ignores disk errors loses a write, although it does not claim to tolerate them", async () => {
  const reports = await runUntil("storage-faults", logStore("ignores-errors"), 100, isViolated);
  expect(reports.at(-1).data.state).toBe("broken");
});

test("a store that hangs after a crash in its first start is healed and judged", async () => {
  const reports = await runUntil("storage-faults", logStore("awaits-creation"), 100, isViolated);
  expect(reports.at(-1).findings.map(({ kind }) => kind)).toContain("no-recovery");
});

test("storage faults cannot test a design that tolerates no crash", async () => {
  const design = completeTopology({ ...smallStore, faultModel: tolerates("pause", "short-transfer") });
  const scenario = await fitScenario(scenarios.get("storage-faults"), design, () =>
    profileDesign(design, { drain: new NodeDrain() }),
  );
  expect(isBeyondModel(scenario, design)).toBe(true);
});

test.each(["partition", "held-messages"])("a reacting node fails while a fault '%s' is on it", async (kind) => {
  const isInterrupted = (report: RunReport): boolean => {
    const [, first, second] = listFired(report);
    return first?.planned.fault.kind === kind && first.injection.hosts.join() === second?.injection.hosts.join();
  };
  const reports = await runUntil("interrupted-reactions", failover, 30, isInterrupted);
  expect(reports.filter(isInterrupted).map(({ verdict }) => verdict)).toEqual(["holds"]);
});

test("a node on a shared disk does not restart before its last call has reached the server", async () => {
  const nodes = [{ name: "node-1", mounts: ["local", "shared"] }] as const;
  const design = { ...smallStore, place: () => ({ nodes, sharedDisk: "disk" }) };
  const reports = await runUntil("storage-faults", design, 1, isViolated);
  const crashes = reports
    .flatMap(listFired)
    .filter(({ planned }) => ["kill", "power-loss"].includes(planned.fault.kind));
  expect(new Set(crashes.map(({ planned }) => planned.lasts))).toEqual(new Set([100 * MILLISECOND]));
});
