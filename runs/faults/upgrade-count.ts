/** Counts what runs have tested of a server's two builds. */
import type { Cleanup } from "../watches/cleanup-watch.ts";
import type { FaultReport } from "./fault-report.ts";

/** How often a node changed its build. Only changes count after which the other build served or crashed. */
export interface UpgradeCount {
  readonly upgrades: number;
  readonly rollbacks: number;
  /** The upgrades after which the new build replaced or removed a file on that node while it served. */
  readonly upgradesWithCleanup: number;
  /** The rollbacks of a node whose new build had done so. The others may have met no file in a new format. */
  readonly rollbacksAfterCleanup: number;
}

interface BuildChange {
  readonly host: string;
  readonly time: number;
}

export function countUpgrades(faults: readonly FaultReport[], cleanups: readonly Cleanup[]): UpgradeCount {
  const [upgrades, rollbacks] = [listChanges(faults, "upgrade"), listChanges(faults, "rollback")];
  const findUpgradeBefore = ({ host, time }: BuildChange): BuildChange | undefined =>
    upgrades.findLast((upgrade) => upgrade.host === host && upgrade.time <= time);
  const withCleanup = new Set(cleanups.map(findUpgradeBefore));
  withCleanup.delete(undefined);
  return {
    upgrades: upgrades.length,
    rollbacks: rollbacks.length,
    upgradesWithCleanup: withCleanup.size,
    rollbacksAfterCleanup: rollbacks.filter((rollback) => withCleanup.has(findUpgradeBefore(rollback))).length,
  };
}

/** Adds the counts of other runs. Runs of a design without an old build have none. */
export function addUpgradeCounts(one?: UpgradeCount, other?: UpgradeCount): UpgradeCount | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return {
    upgrades: one.upgrades + other.upgrades,
    rollbacks: one.rollbacks + other.rollbacks,
    upgradesWithCleanup: one.upgradesWithCleanup + other.upgradesWithCleanup,
    rollbacksAfterCleanup: one.rollbacksAfterCleanup + other.rollbacksAfterCleanup,
  };
}

/** Returns one change for each node that such a fault hit, in the order of time. */
function listChanges(faults: readonly FaultReport[], kind: "upgrade" | "rollback"): BuildChange[] {
  return faults
    .flatMap(({ planned, fate, injection }) =>
      planned.fault.kind === kind && fate === "fired" && injection !== undefined
        ? injection.hosts.map((host) => ({ host, time: injection.from }))
        : [],
    )
    .sort((a, b) => a.time - b.time);
}
