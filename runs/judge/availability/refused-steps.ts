import { SECOND, type Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { isEvent, type TraceKind, type EventOf } from "../../events.ts";
import type { FaultReport } from "../../faults/fault-report.ts";
import { OPERATOR } from "../../plans/machine-names.ts";
import type { Plan } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt } from "../findings.ts";

/** The events by which the operator on call reports each step. */
const STEPS = ["operator-begins", "operator-step"] as const;
/** These, and the events by which other operators report their results. */
export const OPERATORS_EVENTS: readonly TraceKind[] = ["operator-done", "operator-refused", ...STEPS];

/** A step counts as undisturbed only this long after the previous one, when an election, for example, is over. */
const REST: Duration = 2 * SECOND;

/** The time in which a sound cluster completes a step that it has begun. */
const COMPLETION: Duration = SECOND;

/** An operator's step during which nothing else happened to the cluster. Times are true times. */
export interface UndisturbedStep {
  readonly action: string;
  readonly from: number;
  readonly until: number;
  readonly subject: string;
  /** When the next fault was injected or the next step began; Infinity if none did. */
  readonly next: number;
}

/**
 * Returns the operator's steps before the first fault that act on one node, overlap no other step, and begin at least
 * {@link REST} after the previous one.
 */
export function undisturbedSteps(faults: readonly FaultReport[]): UndisturbedStep[] {
  const injected = faults
    .flatMap(({ planned: { fault }, injection }) => (injection === undefined ? [] : [{ fault, ...injection }]))
    .sort((a, b) => a.from - b.from);
  const steps: UndisturbedStep[] = [];
  let quietSince = -Infinity;
  for (const [at, { fault, hosts, from, to }] of injected.entries()) {
    if (fault.kind !== "operator") break;
    const next = injected[at + 1]?.from ?? Infinity;
    const [subject, ...others] = hosts;
    const isAlone = from - quietSince >= REST && next >= to && others.length === 0;
    if (isAlone && subject !== undefined) steps.push({ action: fault.action, from, until: to, subject, next });
    quietSince = Math.max(quietSince, to);
  }
  return steps;
}

/**
 * Finds steps that a sound cluster refused, or did not carry out in time, for a reason that the action does not
 * foresee. If the operator on call acts too, their steps may exclude each other.
 */
export function refusedSteps({ topology, observed, steps = [] }: Evidence): Finding[] {
  const onCall = observed.find(({ host, data }) => host === OPERATOR && isEvent(data, ...STEPS))?.time ?? Infinity;
  return steps.flatMap(({ action, from, until }) => {
    const refusals = topology.actions.find(({ name }) => name === action)?.refusals;
    const refused = observed.find(
      ({ time, data }) => isEvent(data, "operator-refused") && time >= from && time <= Math.min(until, onCall),
    );
    if (refusals === undefined || refused === undefined) return [];
    const { subject, code, reason } = refused.data as EventOf<"operator-refused">;
    if (refusals.includes(code)) return [];
    return [findingAt("step-refused-when-calm", subject, refused.time, { action, subject, code, reason })];
  });
}

/**
 * Returns the actions that must be complete soon in a plan, with the kind of event that shows it. There are none under
 * a measuring load, with priorities, or with hardware that the plan describes by its own numbers: each of them may be
 * arbitrarily slow.
 */
export function completionsOf({ actions }: Topology, plan: Plan): ReadonlyMap<string, string> {
  const { cluster, disks, network, processors, load, priorities } = plan;
  const isOrdinary = typeof disks.local === "string" && typeof network === "string" && processors === undefined;
  const completions = new Map<string, string>();
  if (!isOrdinary || load !== undefined || priorities === true) return completions;
  for (const { name, completedBy } of actions) {
    const kind = completedBy?.(cluster);
    if (kind !== undefined) completions.set(name, kind);
  }
  return completions;
}

/**
 * Finds steps that a sound cluster began but did not complete, although nothing disturbed it; see
 * `OperatorAction.completedBy`.
 */
export function incompleteSteps({ completions, observed, steps = [], time: end }: Evidence): Finding[] {
  return steps.flatMap(({ action, from, until, subject, next }) => {
    const completedBy = completions?.get(action);
    const due = until + COMPLETION;
    if (completedBy === undefined || Math.min(next, end) < due) return [];
    const meanwhile = observed.filter(({ time }) => time >= from && time <= due);
    const isBegun = meanwhile.some(({ data }) => isEvent(data, "operator-done"));
    if (!isBegun || meanwhile.some(({ host, data }) => host === subject && data.kind === completedBy)) return [];
    const message = { id: "finding-step-incomplete", params: { action, subject, within: COMPLETION } };
    return [{ ...findingAt("step-refused-when-calm", subject, due, {}), message }];
  });
}
