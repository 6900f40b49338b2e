import type { Operation } from "../../../checkers/history.ts";
import type { FaultReport } from "../../faults/fault-report.ts";
import { listKinds } from "../../faults/fault-table.ts";
import type { Gap } from "../../results/gaps.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { UntestedReason } from "../data-outcome.ts";
import type { Evidence } from "../evidence.ts";
import { hasUnprovenLoss } from "./healed-cluster.ts";
import { accessesOf } from "../../plans/operation-table.ts";

/**
 * Returns why the history of a run could not have shown harm; undefined if it could.
 *
 * @param registers the register history of all operations
 */
export function blindSpotOf(
  { operations, healing }: Evidence,
  registers: readonly Operation[],
): UntestedReason | undefined {
  if (!readsAfterChange(operations, registers)) return "no-reads";
  if (healing === undefined) return undefined;
  const isRead = operations.some(({ by, readOnly, outcome }) => by === "verifier" && readOnly && outcome === "ok");
  return isRead && healing.unread === undefined && !hasUnprovenLoss(operations, healing.at)
    ? undefined
    : "no-final-reads";
}

/** What each gap in the test of the promises means for the data. A run that is undecided must not be called safe. */
export const REASON_OF_GAP: Readonly<Record<Gap["kind"], UntestedReason>> = {
  "nothing-succeeded": "no-reads",
  "nothing-judged": "undecided",
  "data-untested": "undecided",
  "never-verified": "no-final-reads",
  "never-stored": "undecided",
  "outside-disk": "undecided",
  "fault-never-fired": "no-fault",
  "not-done": "undecided",
};

/**
 * Whether a crash that takes data from a disk was due, but no crash of its kind hit. That happens if an earlier fault
 * has taken the machine down, or if no node has the role.
 */
export function missesCrash(faults: readonly FaultReport[]): boolean {
  return listKinds(({ takesDiskData }) => takesDiskData).some((kind) => {
    const owed = faults.filter(({ planned }) => planned.fault.kind === kind && planned.optional !== true);
    const fates = owed.map(({ fate }) => fate);
    return fates.includes("vain") && !fates.includes("fired");
  });
}

/**
 * Whether a read could have been stale: it began after a client's change of its key had been acknowledged. Deletes
 * alone leave nothing that could be lost.
 */
function readsAfterChange(operations: readonly RecordedOperation[], registers: readonly Operation[]): boolean {
  const changed = new Map<string, number>();
  const follows = ({ index, start, end, outcome }: Operation, key: string, isRead: boolean): boolean => {
    if (outcome !== "ok") return false;
    const first = changed.get(key) ?? Infinity;
    if (!isRead && operations[index]?.by === "client") changed.set(key, Math.min(first, end));
    return isRead && first < start;
  };
  const hasValues = registers.some(
    ({ index, f }) => f !== "read" && operations[index]?.op !== "delete" && operations[index]?.by !== "verifier",
  );
  return (
    (hasValues && registers.some((each) => follows(each, each.key ?? "", each.f === "read"))) ||
    operations
      .filter(({ workload }) => workload !== "register")
      .some((each) => accessesOf(each).some(({ key, does }) => follows(each, key, does === "reads")))
  );
}
