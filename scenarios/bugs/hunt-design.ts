import type { Drain } from "../../host/drain.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { scenarios } from "../catalogue.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import type { FindingKind } from "../../runs/scenario.ts";
import type { PlantedDesignBug } from "./planted-bug.ts";

/** The first run that reveals a bug. */
export interface DesignCatch {
  readonly seed: number;
  /** The kinds of findings, without duplicates. */
  readonly findings: readonly FindingKind[];
}

export interface DesignHunt {
  /** Undefined if no run revealed the bug. */
  readonly found: DesignCatch | undefined;
  /** The number of seeds tried, including the last one. */
  readonly tried: number;
}

/**
 * Runs seeds one after the other until the bug is found.
 *
 * @param topology the topology to run instead, such as the design without the bug, which must not raise an alarm
 * @param onProgress called after each seed; return true to stop
 */
export async function huntInDesign(
  { topology: planted, hunt }: Pick<PlantedDesignBug, "topology" | "hunt">,
  drain: Drain,
  topology: Topology = planted,
  onProgress: (tried: number) => boolean = () => false,
): Promise<DesignHunt> {
  const listed = scenarios.get(hunt.scenario);
  if (listed === undefined) throw new TypeError(`no scenario '${hunt.scenario}'`);
  const scenario = fitToDesign(listed, topology);
  for (let seed = 1; seed <= hunt.seeds; seed++) {
    const report = await runPlanOn(topology, drawPlan(scenario, topology.id, seed), {
      drain,
      unmeasured: true,
      untilBroken: true,
    });
    if (report.verdict === "violated" || report.verdict === "failed") {
      const kinds = report.findings.map(({ kind }) => kind);
      return { found: { seed, findings: [...new Set(kinds)] }, tried: seed };
    }
    if (onProgress(seed)) return { found: undefined, tried: seed };
  }
  return { found: undefined, tried: hunt.seeds };
}
