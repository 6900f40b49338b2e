import { seedsOf, type Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import type { Plan } from "../../runs/plan.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { calmChangeOf } from "../../scenarios/sharded/calm-moves.ts";
import { familyOf } from "../designs/family.ts";
import { playablePlan } from "../designs/figure-runs.ts";
import type { DesignVerdict } from "./verdicts.ts";

/** A run that is typical of a design. Its invitation is the message `watch-SHOWS`. */
export interface Sight {
  readonly shows: "failed-read" | "shard-move" | "lost-writes" | "failover" | "outage";
  readonly plan: Plan;
  /** The saved case that the plan comes from. */
  readonly file?: string;
}

/** Chooses a run to watch by what is recorded about it. undefined if there is none that this build can repeat. */
export function sightOf({ family, best }: DesignVerdict, measurements: Measurements): Sight | undefined {
  if (family === "shared-disk") {
    const [file, found] = [...keptCases()].find(([, { shows }]) => shows.finding === "table-vanished") ?? [];
    if (file !== undefined && found !== undefined) return { shows: "failed-read", plan: found.plan, file };
  }
  const moves = scenarios.get(calmChangeOf("move-shard"));
  if (family === "sharded" && best !== undefined && moves !== undefined) {
    return { shows: "shard-move", plan: drawPlan(moves, best.topology.id, 1) };
  }
  const runs = MAIN_DESIGNS.filter(({ id }) => familyOf(id) === family).flatMap((topology) =>
    seedsOf(measurements, { design: topology.id, experiment: "machine" }).map((run) => ({ ...run, topology })),
  );
  const lost = (run: (typeof runs)[number]): number => run.values["lost"] ?? 0;
  const [worst] = runs.filter((run) => lost(run) > 0).sort((a, b) => lost(b) - lost(a));
  const run = worst ?? runs.find(({ topology }) => topology === best?.topology);
  const plan = run && playablePlan(run.topology, { experiment: "machine", seed: run.seed }, measurements);
  if (run === undefined || plan === undefined) return undefined;
  const recovers = run.values["assumed"] === 0 && run.values["person"] === 0;
  return { shows: worst !== undefined ? "lost-writes" : recovers ? "failover" : "outage", plan };
}
