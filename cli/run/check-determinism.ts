import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { completeScenario, type ScenarioFile } from "../../scenarios/definition/complete-scenario.ts";
import { importModule } from "../../loading/import-module.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";

/** A user's scenario or design does not repeat itself, so its runs could not be replayed. Exit code 255. */
export class NondeterminismError extends MessageError {
  override readonly name = "NondeterminismError";
}

const SEEDS = [1, 2, 3, 4, 5] as const;

/** The empty path, which means that the values differ as a whole and not in one of their fields. */
const WHOLE = "";

/**
 * Checks that a user's module draws the same plan from the same seed each time. The second pass loads the module again
 * and draws the seeds in reverse order, which also reveals values drawn while loading and state kept between calls.
 *
 * @throws NondeterminismError that names the seed and the first place where its two plans differ
 */
export async function checkDeterminism(path: string, scenario: Scenario): Promise<void> {
  const [topology = ""] = scenario.expectations.keys();
  const first = new Map(SEEDS.map((seed) => [seed, outcomeOf(() => drawPlan(scenario, topology, seed))]));
  const { default: loaded } = await importModule(path, "?loaded-again");
  const again = completeScenario(loaded as ScenarioFile, scenario.name);
  for (const seed of [...SEEDS].reverse()) {
    const place = firstDifference(
      first.get(seed),
      outcomeOf(() => drawPlan(again, topology, seed)),
    );
    if (place === undefined) continue;
    throw new NondeterminismError(
      text(
        "scenario-file",
        { path },
        { reason: text("scenario-drifts", { seed }, { place: place === WHOLE ? text("scenario-whole-plan") : place }) },
      ),
    );
  }
}

function outcomeOf(draw: () => unknown): unknown {
  try {
    return draw();
  } catch (error) {
    return String(error);
  }
}

/** Returns the path of the first difference between two values, such as "clients.0.steps.3.wait", or undefined. */
function firstDifference(a: unknown, b: unknown): string | undefined {
  if (Object.is(a, b)) return undefined;
  if (!isObject(a) || !isObject(b)) return WHOLE;
  for (const key of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const place = firstDifference(a[key], b[key]);
    if (place !== undefined) return place === WHOLE ? key : `${key}.${place}`;
  }
  return undefined;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
