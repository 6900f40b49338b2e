/**
 * Finds which kinds of messages a design sends during each operator action or failure (an "occasion"). The sweep later
 * delays ("holds") each kind in a separate run.
 */

import { SECOND, type Duration } from "../../host/time.ts";
import type { FaultSubject } from "../../runs/faults/fault.ts";
import { PLAN_SCHEMA, type Plan } from "../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions } from "../../runs/run.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { WARM_UP } from "./probes.ts";
import { calmEnd, sweepPlan, type Occasion, type SeenKind } from "./sweep-plan.ts";

/** The `base` of the runs of a survey. */
export const SURVEY_BASE = 1;

export type SurveyOptions = Pick<RunPlanOptions, "drain" | "onEvent" | "onPrepare">;

/** One run of a sweep. */
export interface Pair {
  readonly occasion: Occasion;
  /**
   * The kind of message to hold. Undefined if the occasion fails even without a hold, or if the design sends no
   * messages.
   */
  readonly held: SeenKind | undefined;
}

/**
 * An action may take another path on a primary, on a replica and on the last node, which is a spare if the design has
 * any.
 */
const SUBJECTS: readonly FaultSubject[] = [
  { role: "primary", choice: 0 },
  { role: "replica", choice: 0 },
  { role: "node", choice: 3 },
];
/** The nodes to try if an action was refused on all of SUBJECTS. */
const FURTHER_SUBJECTS: readonly FaultSubject[] = [0, 1, 2].map((choice) => ({ role: "node", choice }));

/** Failures are surveyed too, because elections and catching up use messages that no operator action sends. */
const FAILURES: readonly Occasion[] = SUBJECTS.slice(0, 2).map((on) => ({
  on,
  lasts: 8 * SECOND,
  fault: { kind: "power-loss" },
}));

interface Surveyed {
  readonly kinds: readonly SeenKind[];
  /** Whether the action was carried out. */
  readonly fired: boolean;
  readonly isAlarm: boolean;
}

/**
 * Pairs each operator action, and the run without an action, with every kind of message that is sent after the action
 * begins. The same action on another node, a refused action and a failure are paired only with kinds that are not
 * covered yet.
 */
export async function surveyPairs(topology: Topology, options: SurveyOptions): Promise<Pair[]> {
  const pairs: Pair[] = [];
  const add = (occasion: Occasion, { kinds, isAlarm }: Surveyed, known: readonly Pair[]): void => {
    if (isAlarm) pairs.push({ occasion, held: undefined });
    const fresh = kinds.filter(({ kind }) => !known.some(({ held }) => held?.kind === kind));
    pairs.push(...fresh.map((held) => ({ occasion, held })));
  };
  add(undefined, await survey(topology, undefined, options), []);
  const others: [Occasion, Surveyed][] = [];
  for (const action of listSafeActions(topology)) {
    const first = pairs.length;
    for (const on of [...SUBJECTS, ...FURTHER_SUBJECTS]) {
      if (pairs.length > first && FURTHER_SUBJECTS.includes(on)) break;
      const occasion: Occasion = { on, lasts: 0, fault: { kind: "operator", action } };
      const surveyed = await survey(topology, occasion, options);
      if (surveyed.fired) add(occasion, surveyed, pairs.slice(first));
      else others.push([occasion, surveyed]);
    }
  }
  for (const occasion of FAILURES) others.push([occasion, await survey(topology, occasion, options)]);
  for (const [occasion, surveyed] of others) add(occasion, surveyed, pairs);
  return pairs.length > 0 ? pairs : [{ occasion: undefined, held: undefined }];
}

async function survey(topology: Topology, occasion: Occasion, options: SurveyOptions): Promise<Surveyed> {
  const drawn = sweepPlan(topology, SURVEY_BASE, occasion);
  const plan: Plan = { schema: PLAN_SCHEMA, scenario: "sweep", topology: topology.id, seed: 0, faults: [], ...drawn };
  const nodes = topology.place(plan.cluster).nodes.map(({ name }) => name);
  // What clients do first, such as opening a session, is held only in the runs without an occasion.
  const [from, until] = [occasion === undefined ? 1 : WARM_UP, calmEnd(occasion)];
  const times = new Map<string, Duration[]>();
  const firstNodes = new Map<string, number>();
  const { verdict, faults } = await runPlanOn(topology, plan, {
    ...options,
    unmeasured: true,
    onStepTaken(step, host, at) {
      if (!("message" in step) || at < from || at >= until) return;
      const kind = step.message;
      if (!firstNodes.has(kind) && nodes.includes(host)) firstNodes.set(kind, nodes.indexOf(host));
      if (step.edge === "sent" && times.get(kind)?.push(at) === undefined) times.set(kind, [at]);
    },
  });
  const kinds = [...times].map(([kind, sent]) => ({ kind, times: sent, node: firstNodes.get(kind) ?? 0 }));
  return { kinds, fired: faults[0]?.fate === "fired", isAlarm: verdict === "violated" || verdict === "failed" };
}
