// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import { absentWriter } from "../../../scenarios/failures/absent-writer.ts";
import { restoredBackup } from "../../../scenarios/failures/restored-backup.ts";
import { BACKUP_MARKS, WRITER_MARKS } from "../../../topologies/object-store/marks.ts";
import { objectStoreBackup, objectStoreWriter } from "../../../topologies/object-store/object-store.ts";
import { clientDoing, planOf, runOn, write } from "../../runs/support/scripted.ts";
import { findSeed } from "../../support/find-seed.ts";

const { fileVanished, ...commonInWriter } = WRITER_MARKS;

function expectHoldsWithinModel({ verdict, faults }: RunReport): void {
  expect(verdict).toBe("holds");
  expect(faults.filter(({ beyond }) => beyond)).toEqual([]);
}

test.each([
  { mode: objectStoreBackup, scenario: restoredBackup, wanted: BACKUP_MARKS, all: BACKUP_MARKS },
  { mode: objectStoreWriter, scenario: absentWriter, wanted: commonInWriter, all: WRITER_MARKS },
])("one run of $scenario.name reaches the marks of $mode.id, and none of the other mode", async (given) => {
  const { mode, scenario, wanted, all } = given;
  const report = await findSeed(
    (seed) => runOn(mode, drawPlan(scenario, mode.id, seed)),
    ({ marks }) => Object.values(wanted).every(({ name }) => marks.includes(name)),
    3,
  );
  expectHoldsWithinModel(report);
  const foreign = Object.entries({ ...BACKUP_MARKS, ...WRITER_MARKS }).filter(([key]) => !(key in all));
  expect(foreign.filter(([, { name }]) => report.marks.includes(name))).toEqual([]);
});

test("the files of a checkpoint vanish if the standby is paused as it begins to restore them", async () => {
  const standby = { on: { role: "replica", choice: 0 }, at: 2 * SECOND, duringWrite: false } as const;
  const step = { event: "mark-reached", with: { mark: WRITER_MARKS.restoreFromCheckpoint.name } };
  const wipe: PlannedFault = { ...standby, lasts: 10 * MILLISECOND, fault: { kind: "wipe" } };
  const trigger = { step, nth: 1, by: { role: "node", choice: 0, count: 2 }, there: true } as const;
  const pause: PlannedFault = { ...standby, lasts: 4 * SECOND, fault: { kind: "pause" }, trigger };
  const marksWith = async (...faults: PlannedFault[]): Promise<readonly string[]> => {
    const plan = planOf([clientDoing("client", [write("a", "1"), write("b", "2")], { wait: 4 * SECOND })], {
      // Each heartbeat of the primary makes a checkpoint due.
      cluster: { replicas: 1, engine: {}, settings: { checkpointBytes: 1 } },
      faults,
      healing: { after: 8 * SECOND, core: 0 },
    });
    const report = await runOn(objectStoreWriter, plan);
    expectHoldsWithinModel(report);
    return report.marks;
  };
  expect(await marksWith(wipe)).not.toContain(fileVanished.name);
  expect(await marksWith(wipe, pause)).toContain(fileVanished.name);
});
