import { MomentCodeError } from "../../explain/timeline/moment-code.ts";
import { packPlan, unpackPlan } from "../../explain/timeline/plan-code.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { formatRowChoice, parseRowChoice, type RowChoice } from "./row-choice.ts";

/** A run with a plan of its own, as an address contains it. */
export interface PlanAddress extends RowChoice {
  readonly plan: Plan;
  /** The name of the file that the plan comes from. */
  readonly file?: string | undefined;
  /** True time in nanoseconds, and the index of the selected trace record. */
  readonly time?: number | undefined;
  readonly selected?: number | undefined;
  /** The kind of finding that the story is about. */
  readonly finding?: string | undefined;
}

/** The longest code of a plan in an address. Browsers shorten or refuse much longer ones. */
const LONGEST = 60_000;

const codes = new WeakMap<Plan, string>();

/** Returns the code of a plan. A plan is packed only once, because links to the open run are drawn often. */
export function codeOf(plan: Plan): string {
  const known = codes.get(plan) ?? packPlan(plan);
  codes.set(plan, known);
  return known;
}

/** Returns the settings of an address; "" if the plan is too long for one. */
export function formatPlanAddress({ plan, file, time, selected, finding, ...choice }: PlanAddress): string {
  if (codeOf(plan).length > LONGEST) return "";
  const settings = formatRowChoice(choice);
  const add = (name: string, value: string | number | undefined): void => {
    if (value !== undefined) settings.set(name, String(value));
  };
  add("file", file);
  add("time", time);
  add("selected", selected);
  add("finding", finding);
  add("plan", codeOf(plan));
  return settings.toString();
}

/**
 * Returns undefined if the settings name no plan: the run is then known only to the page that opened it.
 *
 * @throws MomentCodeError
 */
export function parsePlanAddress(settings: string): PlanAddress | undefined {
  const given = new URLSearchParams(settings);
  const code = given.get("plan");
  if (code === null) return undefined;
  const plan = unpackPlan(code);
  codes.set(plan, code);
  return {
    plan,
    file: given.get("file") ?? undefined,
    time: natural(given.get("time")),
    selected: natural(given.get("selected")),
    finding: given.get("finding") ?? undefined,
    ...parseRowChoice(given),
  };
}

function natural(text: string | null): number | undefined {
  if (text === null) return undefined;
  if (!/^\d{1,15}$/.test(text)) throw new MomentCodeError("code-part", text.slice(0, 60));
  return Number(text);
}
