import type { SuiteReport } from "../../report/suite-report.ts";
import type { Suite } from "../../runs/suite.ts";
import { SWEEP } from "../../scenarios/procedures/sweep.ts";
import { loadScenario } from "../../loading/load-scenario.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { fitWatched } from "../workers/watched-profile.ts";
import { requestWholePass } from "./own-suite.ts";
import type { RequestedMode } from "./suite-request.ts";

/**
 * Returns the modes of a suite's sweep. If the suite gives their number of seeds, the profiles are left to the worker
 * threads.
 *
 * @param chosen the topologies to run on; none for all of the suite
 * @throws UsageError
 */
export async function sweepModes({ sweep, entries }: Suite, chosen: readonly string[]): Promise<RequestedMode[]> {
  if (sweep === undefined) return [];
  const isSwept = (topology: string): boolean =>
    entries.length === 0 || isOwnDesign(topology) || sweep.topologies.includes(topology);
  const modes: RequestedMode[] = [];
  for (const topology of chosen.length === 0 ? sweep.topologies : chosen.filter(isSwept)) {
    await loadTopology(topology);
    const choice = { scenario: await loadScenario(SWEEP), word: SWEEP, topology };
    modes.push(await requestWholePass({ ...choice, expectation: { kind: "holds" } }, sweep.seeds));
  }
  return modes;
}

/** Returns the modes that had unexpected runs, after the profiles that this thread needs to draw their plans. */
export async function profileFailedModes(
  { entries }: SuiteReport,
  modes: readonly RequestedMode[],
): Promise<RequestedMode[]> {
  const failed = entries.filter((entry) => entry.case === null && entry.unexpected.length > 0);
  const profiled: RequestedMode[] = [];
  for (const mode of modes) {
    const { scenario, topology } = mode;
    if (!failed.some((entry) => entry.scenario === scenario.name && entry.topology === topology)) continue;
    profiled.push({ ...mode, scenario: await fitWatched(scenario, topology) });
  }
  return profiled;
}
