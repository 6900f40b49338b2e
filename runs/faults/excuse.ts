import type { FaultModel } from "../../topologies/definition/fault-model.ts";
import type { FaultReport } from "./fault-report.ts";
import { definitionOf } from "./fault-table.ts";

/**
 * What faults beyond a mode's fault model excuse.
 *
 * - `outage`: nodes may stop on a disk error, refuse or be late. They must lose nothing, give no wrong answer, and work
 *   again after the healing.
 * - `progress`: also any crash, and a cluster that never works again.
 * - `harm`: also lost writes and wrong answers, apart from values that nobody wrote.
 */
export type Excuse = "nothing" | "outage" | "progress" | "harm";

/** Whether a fault went beyond the fault model, and a node could not have protected the data by stopping. */
export function excusesHarm(report: FaultReport): boolean {
  const { fault } = report.planned;
  if (report.testsOnlyData === true) return false;
  return excusesAnything(report) && !definitionOf(fault.kind).isCleanFailure(fault);
}

export function excuseOf(faults: readonly FaultReport[], model: FaultModel): Excuse {
  const beyond = faults.filter(excusesAnything);
  if (beyond.length === 0) return "nothing";
  if (beyond.some(excusesHarm)) return "harm";
  // Dropped pages leave a hole in a file, on which a careful server refuses to start.
  if (beyond.some(({ testsOnlyData }) => testsOnlyData)) return "progress";
  return beyond.every(failsDiskCalls) && toleratesRestarts(model) ? "outage" : "progress";
}

/** Whether the cluster, or one of its nodes, may never work again. */
export function excusesStall(excuse: Excuse): boolean {
  return excuse === "progress" || excuse === "harm";
}

export function hasFailedDiskCalls(report: FaultReport): boolean {
  return report.fate === "fired" && failsDiskCalls(report);
}

function failsDiskCalls({ planned }: FaultReport): boolean {
  return definitionOf(planned.fault.kind).failsCalls === true;
}

/** Whether all nodes may be restarted at once, which a recovery from disk errors can require. */
export function toleratesRestarts({ within }: FaultModel): boolean {
  return within.get("kill") === "any";
}

/** A fault that damages data through the calls that it hits has done nothing if it hit none. */
function excusesAnything({ beyond, fate, planned }: FaultReport): boolean {
  return beyond && !(fate === "vain" && definitionOf(planned.fault.kind).damage === "possible");
}
