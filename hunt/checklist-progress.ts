/** Compares the runs of a hunt with its checklist. */
import { mergeProcedures, type ProcedureCoverage } from "../report/hunt/broken-steps.ts";
import type { ChecklistResult } from "../report/hunt/checklist-result.ts";
import { timingOf } from "../runs/faults/timing.ts";
import { gapsOf } from "../runs/results/gaps.ts";
import { total } from "../runs/results/tested.ts";
import { nameItem, type ProcedureItem } from "../scenarios/procedures/items.ts";
import { nameProcedure, nameStep } from "../scenarios/procedures/procedure.ts";
import { BROKEN_PROCEDURES } from "../scenarios/procedures/scenario.ts";
import type { ItemResult } from "./hunt-state.ts";
import type { PlannedChecklist } from "./schedule.ts";
import type { Search, TriedPlan } from "./search.ts";

export interface ChecklistProgress {
  readonly checklist?: ChecklistResult;
  /** Present if the hunt of a model has come to its procedures. */
  readonly procedures?: readonly ProcedureCoverage[];
  /** The number of runs with which this hunt has tried, or would have tried, an item of each basic kind. */
  readonly basicRuns?: number;
  /** For a hunt that has ended within its checklist: the real seconds of its search, and an estimate for the rest. */
  readonly checklistSeconds?: { readonly spent: number; readonly left: number };
  /** For such a hunt of a cluster: the part of the items' work in which the servers only wait, and the time of a failover. */
  readonly waiting?: { readonly share: number; readonly failover: number };
}

/** A fault that never hit leaves the question of its plan open, even if the other faults have put the data at risk. */
function hasHeldAndBeenTested({ plan, run }: TriedPlan): boolean {
  const { verdict, data, faults, tested, idleFaults = [] } = run;
  const hasHeld = verdict === "holds" && data?.state !== "untested";
  // The other faults of such a plan only set the scene, and the design may refuse an action after the break.
  if (plan.scenario === BROKEN_PROCEDURES) return verdict === "holds" && !idleFaults.includes(0);
  // An action cannot succeed if the next fault is there to interrupt it.
  const isInterrupted = (place: number): boolean => {
    const next = plan.faults[place + 1];
    return plan.faults[place]?.fault.kind === "operator" && next !== undefined && timingOf(next).awaits === "step";
  };
  return hasHeld && idleFaults.every(isInterrupted) && tested !== undefined && gapsOf({ faults, tested }).length === 0;
}

export function judgeItem(tried: TriedPlan): ItemResult {
  if (tried.run.verdict === "violated") return "failed";
  if (tried.run.verdict === "failed") return "unjudged";
  if (!hasHeldAndBeenTested(tried)) return "undecided";
  return tried.plan.cluster.isLone === true ? "passed-alone" : "passed";
}

/** @param repeatedRuns the number of earlier plans that the hunt runs again */
export function measureChecklist(
  { items, works, basicRuns }: PlannedChecklist,
  search: Search,
  repeatedRuns: number,
): ChecklistProgress {
  if (items.length === 0) return {};
  const kinds = [...new Set(items.map(({ kind }) => kind))].map((kind) => {
    const results = items.filter((item) => item.kind === kind).map(({ id }) => search.items.get(id)?.result);
    const count = (wanted?: ItemResult): number => results.filter((result) => result === wanted).length;
    const [notReached, passedAlone] = [count(undefined), count("passed-alone")];
    const [tried, passed] = [results.length - notReached, count("passed") + passedAlone];
    const failed = count("failed") + count("unjudged");
    return { kind, tried, passed, ...(passedAlone > 0 && { passedAlone }), failed, notReached };
  });
  const checklist = { kinds, runsNeeded: works.length + repeatedRuns };
  const progress = { checklist, basicRuns: basicRuns + repeatedRuns };
  if (search.runs === 0 || search.runs >= checklist.runsNeeded || works.length === 0) return progress;
  const made = Math.max(1, search.runs - repeatedRuns);
  const sum = (some: readonly number[]): number => total(some, (work) => work);
  const left = (search.seconds * sum(works.slice(made))) / sum(works.slice(0, made));
  return { ...progress, checklistSeconds: { spent: search.seconds, left } };
}

export function measureProcedures(items: readonly ProcedureItem[], search: Search): ChecklistProgress {
  const ofItems = items.map((item) => {
    const result = search.items.get(nameItem(item))?.result;
    const steps = [nameStep(item.step.step)];
    const broken = result === "passed" || result === "failed" ? steps : [];
    return { name: nameProcedure(item.procedure), steps, broken, items: 1, tried: result === undefined ? 0 : 1 };
  });
  return items.length === 0 ? {} : { procedures: mergeProcedures(ofItems) };
}
