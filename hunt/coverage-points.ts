import { ENGINE_MARKS } from "../engine/marks.ts";
import { suites } from "../scenarios/suites/suites.ts";
import { modeOf } from "../topologies/definition/family.ts";
import { findFamily, topologies } from "../topologies/families.ts";

/** A design that can reach this point declares it among its own. */
const { incompleteManifest: _, ...OF_EVERY_ENGINE } = ENGINE_MARKS;

/** Lists the coverage points of a built-in design, without those that suite `nightly` knows to be out of every run's reach. */
export function listCoveragePoints(design: string): string[] {
  const exempt = suites.get("nightly")?.marks?.exempt ?? {};
  const mode = topologies.get(modeOf(design));
  const own = (mode && findFamily(design)?.coveragePoints?.(mode)) ?? {};
  const marks = [...Object.values(own), ...Object.values(OF_EVERY_ENGINE)];
  return marks.map(({ name }) => name).filter((name) => !Object.hasOwn(exempt, name));
}
