/** Decides which of the user's designs in a report can be recommended alongside the built-in designs. */

import type { ExhaustedRun, Measurements } from "../../evaluation/saved/measurements.ts";
import { outlinedDesign } from "../../evaluation/saved/outline.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { ownDesignsOf } from "../../topologies/definition/family.ts";
import { hasUnjudgedRuns } from "../hazard-table.ts";
import type { SuiteReport } from "../suite-report.ts";

type Report = Pick<SuiteReport, "entries">;

/**
 * A user's design. The choice relies on promises, so it excludes a design whose runs break its promises or do not test
 * them, and a design without measurements. A real program has only its outage, which is too little for a choice.
 */
export type OwnDesign = {
  readonly id: string;
  /** The runs whose figures are missing, because they have exhausted their budget. */
  readonly exhausted?: readonly ExhaustedRun[];
} & (
  | { readonly is: "broken" | "untested" | "unmeasured" | "real" }
  | { readonly is: "considered"; readonly topology: Topology }
);

export function ownDesignsIn(report: Report | undefined, measurements: Measurements): OwnDesign[] {
  return ownDesignsOf(report).map((id): OwnDesign => {
    const entries = report?.entries.filter(({ topology }) => topology === id) ?? [];
    if (entries.some(({ counts }) => counts.verdicts.violated > 0)) return { id, is: "broken" };
    const isTested = entries.some(({ data }) => data?.state === "safe" || data?.state === "allowed");
    if (!isTested || entries.some(hasUnjudgedRuns)) return { id, is: "untested" };
    const outline = measurements.designs?.find((each) => each.id === id);
    if (outline?.isRealProgram === true) return { id, is: "real" };
    const topology = outline && outlinedDesign(outline);
    const runs = measurements.exhausted?.filter(({ design }) => design === id) ?? [];
    const exhausted = runs.length === 0 ? {} : { exhausted: runs };
    return topology === undefined || chooseDesign([topology], measurements).unmeasured.length > 0
      ? { id, is: "unmeasured", ...exhausted }
      : { id, is: "considered", topology, ...exhausted };
  });
}

/**
 * Returns the designs to choose from. The built-in designs come first so that they win a tie, because far more runs
 * have tested them.
 */
export function designsToChooseFrom(own: readonly OwnDesign[]): Topology[] {
  return [...MAIN_DESIGNS, ...own.flatMap((design) => (design.is === "considered" ? [design.topology] : []))];
}
