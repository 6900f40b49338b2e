/** Rejects plans that a design cannot carry out. Their runs would test nothing, but seem to pass. */

import { describeSettingProblem } from "../explain/describe-setting.ts";
import { similarNames } from "../host/similar-names.ts";
import { ENGINE_ACTIONS } from "../runs/faults/engine-actions.ts";
import { withoutUndeclaredSettings } from "../runs/plans/drawn-settings.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { shapeProblems } from "../runs/plans/plan-schema.ts";
import type { Scenario } from "../runs/scenario.ts";
import { firstPlans } from "../runs/plans/scenario-fit.ts";
import { missingOperations } from "../runs/plans/supported-operations.ts";
import { topologies } from "../topologies/families.ts";
import { NODES } from "../topologies/definition/placement.ts";
import { findSettingProblem, withPinned } from "../topologies/definition/settings.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { text, UsageError, type Sentence } from "../terminal/usage-error.ts";
import { listDeclaredSettings } from "./open-ledger.ts";
import { planProblemText } from "./plan-problem.ts";
import { fitToOperations } from "../runs/fit-to-design.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/**
 * Checks the first plans of a user's scenario.
 *
 * @param designs those that were chosen, and those that the scenario lists
 * @param chosen those on which it runs. To the others, the name of a setting may mean something else
 * @throws UsageError for an unknown field or value, or an operator's action that none of the designs has
 */
export function checkPlans(path: string, scenario: Scenario, designs: readonly Topology[], chosen = designs): void {
  // A model that declares no settings may read any, and the ledger shows whether it does.
  const settings = designs.length > 0 && designs.every(declaresSettings) ? listDeclaredSettings(designs) : undefined;
  for (const plan of firstPlans(scenario, designs[0]?.id ?? "single")) {
    const [problem] = [
      ...shapeProblems(plan).map(planProblemText),
      ...(settings === undefined ? [] : describeUnknownSettings(plan, settings)),
      ...chosen.flatMap((design) => describeRefusedSetting(plan, design) ?? []),
    ];
    if (problem !== undefined) {
      const reason = text("error-plan-of-seed", { seed: plan.seed }, { reason: problem });
      throw new UsageError(text("scenario-file", { path }, { reason }));
    }
    if (designs.length === 0) continue;
    checkActions(path, plan, designs);
    checkGroups(path, plan, designs);
  }
}

/** @throws UsageError if a fault is aimed at a group of machines that none of the designs has */
function checkGroups(source: string, { faults }: Plan, designs: readonly Topology[]): void {
  const known = new Set(designs.flatMap(({ faultModel }) => [...(faultModel.groups?.keys() ?? [NODES])]));
  const group = faults.find(({ on }) => on.group !== undefined && !known.has(on.group))?.on.group;
  if (group !== undefined)
    throw new UsageError(text("error-unknown-group", { source, group, names: [...known].join(", ") }));
}

/**
 * Checks the operators' steps of a plan. One plan serves several designs, so each action need only exist in one of
 * them.
 *
 * @param others designs whose actions are valid too, but not worth listing
 * @throws UsageError that lists the actions of the designs
 */
export function checkActions(
  source: string,
  { faults }: Plan,
  designs: readonly Topology[],
  others: readonly Topology[] = [],
): void {
  const known = new Set([...ENGINE_ACTIONS, ...[...designs, ...others].flatMap(actionsOf)]);
  for (const { fault } of faults) {
    if (fault.kind !== "operator" || known.has(fault.action)) continue;
    throw new UsageError(
      text("error-unknown-action", { source, action: fault.action }),
      ...didYouMean(fault.action, [...new Set(designs.flatMap(actionsOf))]),
      ...designs.map((design) => {
        const names = actionsOf(design).join(", ");
        return text(names === "" ? "error-no-actions" : "error-actions-of", { topology: design.id, names });
      }),
    );
  }
}

function declaresSettings({ id, settings }: Topology): boolean {
  return settings !== undefined || topologies.has(withoutChanges(id));
}

function describeUnknownSettings({ cluster }: Plan, known: readonly string[]): Sentence[] {
  const unknown = Object.keys(cluster.settings ?? {}).filter((name) => !known.includes(name));
  return unknown.map((name) => {
    const [meant] = similarNames(name, known);
    return meant === undefined ? text("setting-undeclared", { name }) : text("setting-misspelt", { name, meant });
  });
}

/** Says which value of a plan a design does not allow; undefined if it allows all. */
export function describeRefusedSetting(plan: Plan, design: Topology): Sentence | undefined {
  const { id, settings: declared = {} } = design;
  const { settings = {} } = withPinned(withoutUndeclaredSettings(plan, design).cluster, design);
  const problem = findSettingProblem(declared, settings);
  // A design may read a setting with a plain default by itself, and then accept a fraction or another type.
  return problem && typeof declared[problem.name] === "object" ? describeSettingProblem(id, problem) : undefined;
}

function actionsOf({ actions }: Topology): string[] {
  return actions.map(({ name }) => name);
}

/** @throws UsageError if each of the scenario's first plans needs an operation that the design does not declare */
export function checkOperations(word: string, scenario: Scenario, design: Topology): void {
  const { id, operations } = design;
  if (operations === undefined) return;
  const missing = new Set<string>();
  for (const plan of firstPlans(fitToOperations(scenario, design), id)) {
    const lacked = missingOperations(plan, design);
    if (lacked.length === 0) return;
    for (const op of lacked) missing.add(op);
  }
  if (missing.size === 0) return;
  throw new UsageError(
    text("error-cannot-run", { scenario: word, topology: id, missing: [...missing].join(", ") }),
    design.workload === undefined
      ? text("error-declared-operations", { names: operations.join(", ") })
      : text("error-own-workload"),
  );
}
