/** Lists and orders the items of a model's checklist: every combination of a state, a step, a way to break and a sequel. */

import { MOMENT_KINDS, stepsOfMoment } from "../../runs/faults/moment.ts";
import { total } from "../../runs/results/tested.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { WAYS, type WayName } from "./breaks.ts";
import { listStates, nameProcedure, nameStep } from "./procedure.ts";
import type { ClusterState, Procedure, ProcedureStep } from "./procedure.ts";
import { SEQUELS, type SequelName } from "./sequels.ts";

export interface ProcedureItem {
  readonly procedure: Procedure;
  readonly step: ProcedureStep;
  readonly state: ClusterState;
  readonly way: WayName;
  readonly sequel: SequelName;
}

const MOMENTS: ReadonlySet<string> = new Set(MOMENT_KINDS.flatMap(stepsOfMoment).map(nameStep));
/** Other events than the known moments mostly follow each other closely, as those of a start do. */
const WEIGHT_OF_OTHER_EVENT = 0.1;
/** Faults at random times meet the everyday messages too. */
const WEIGHT_OF_EVERYDAY = 0.3;

/** The first items, and the places of all others, stay the same when the profile of the troubled states is added. */
export function listProcedureItems(design: ProfiledDesign, profile: DesignProfile): ProcedureItem[] {
  const { healthy = [], troubled = [] } = profile.procedures ?? {};
  return [
    ...combine(design, profile, healthy, ({ occasion }) => listStates(occasion, profile)),
    ...combine(design, profile, troubled, ({ state }) => [state]),
  ];
}

export function nameItem({ procedure, step, state, way, sequel }: ProcedureItem): string {
  const { subject, hasSmallLimits } = procedure.occasion;
  const limits = hasSmallLimits ? "small" : "default";
  return [nameProcedure(procedure), subject, limits, state, nameStep(step.step), way, sequel].join("/");
}

/** Each step gets its items at its own rate, so any prefix of the list has every step in proportion to its weight. */
function combine(
  design: ProfiledDesign,
  profile: DesignProfile,
  procedures: readonly Procedure[],
  statesOf: (procedure: Procedure) => readonly ClusterState[],
): ProcedureItem[] {
  const tolerated = (Object.keys(WAYS) as WayName[]).filter((way) =>
    WAYS[way].needs.some((kind) => toleratesKind(design.faultModel, kind)),
  );
  const steps = weighSteps(procedures);
  const items = steps.flatMap(({ procedure, step, weight }, place) => {
    const ways = tolerated.filter((way) => WAYS[way].fits(step));
    const sequels = (Object.keys(SEQUELS) as SequelName[]).filter((name) =>
      SEQUELS[name].fits(procedure.occasion, profile),
    );
    // Successive multiples of the golden ratio spread the first items of the steps evenly over their periods.
    const phase = (place * 0.618_034) % 1;
    return listCombinations(ways, sequels, statesOf(procedure), place).map(([way, sequel, state], turn) => ({
      item: { procedure, step, state, way, sequel },
      due: (turn + phase) / weight,
    }));
  });
  return items.sort((a, b) => a.due - b.due).map(({ item }) => item);
}

/**
 * Procedures that have a step in common, such as an election, divide its weight. A procedure with four times the steps of
 * another gets twice its items, because the number of its bugs grows more slowly than its length.
 */
function weighSteps(
  procedures: readonly Procedure[],
): (Pick<ProcedureItem, "procedure" | "step"> & { weight: number })[] {
  const all = procedures.flatMap((procedure) => procedure.steps.map((step) => ({ procedure, step })));
  const weighed = all.map(({ procedure, step }) => {
    const name = nameStep(step.step);
    const own = "message" in step.step || MOMENTS.has(name) ? 1 : WEIGHT_OF_OTHER_EVENT;
    const sharers = all.filter((other) => nameStep(other.step.step) === name).length;
    return { procedure, step, weight: (procedure.occasion.kind === "change" ? WEIGHT_OF_EVERYDAY : own) / sharers };
  });
  return weighed.map((each) => {
    const alike = weighed.filter(({ procedure }) => nameProcedure(procedure) === nameProcedure(each.procedure));
    return { ...each, weight: each.weight / Math.sqrt(total(alike, ({ weight }) => weight)) };
  });
}

/**
 * Lists the product of three lists along its diagonals: each next combination has the next value of all three. So a step
 * meets each value as early as it can, and steps with successive offsets together cover the pairs of values.
 */
export function listCombinations<A, B, C>(
  as: readonly A[],
  bs: readonly B[],
  cs: readonly C[],
  offset: number,
): [A, B, C][] {
  const count = as.length * bs.length * cs.length;
  return Array.from({ length: count }, (_, turn) => {
    const place = (offset + turn) % count;
    const [a, b, c] = [
      place % as.length,
      Math.floor(place / as.length) % bs.length,
      Math.floor(place / as.length / bs.length),
    ];
    return [as[a] as A, bs[(a + b) % bs.length] as B, cs[(a + 2 * b + c) % cs.length] as C];
  });
}
