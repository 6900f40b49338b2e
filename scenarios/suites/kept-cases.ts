import { expectationOf, parseCase, type Case } from "../../runs/plans/case.ts";
import { scenarios } from "../catalogue.ts";
import lostWrite from "../cases/lost-acknowledged-write.json" with { type: "json" };
import staleHandle from "../cases/stale-handle.json" with { type: "json" };
import staleLocalRead from "../cases/stale-local-read.json" with { type: "json" };
import staleManifest from "../cases/stale-manifest.json" with { type: "json" };
import vanishingTable from "../cases/vanishing-table.json" with { type: "json" };
import missedEntry from "../cases/missed-entry.json" with { type: "json" };
import lateReplica from "../cases/late-replica.json" with { type: "json" };
import uncommittedWrite from "../cases/uncommitted-write.json" with { type: "json" };
import staleShardRead from "../cases/stale-shard-read.json" with { type: "json" };
import type { SuiteCase } from "../../runs/suite.ts";

/**
 * The saved cases in `scenarios/cases/`, by file path. Each is a short run that violates a promise. If a mode has
 * several cases, the user is offered the first.
 */
const KEPT: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ["scenarios/cases/vanishing-table.json", vanishingTable],
  ["scenarios/cases/stale-handle.json", staleHandle],
  ["scenarios/cases/stale-manifest.json", staleManifest],
  ["scenarios/cases/uncommitted-write.json", uncommittedWrite],
  ["scenarios/cases/stale-local-read.json", staleLocalRead],
  ["scenarios/cases/lost-acknowledged-write.json", lostWrite],
  ["scenarios/cases/missed-entry.json", missedEntry],
  ["scenarios/cases/late-replica.json", lateReplica],
  ["scenarios/cases/stale-shard-read.json", staleShardRead],
]);

/** Returns every saved case, by file path. @throws PlanShapeError if this build cannot read a file */
export function keptCases(): Map<string, Case> {
  return new Map([...KEPT].map(([source, content]) => [source, parseCase(content)]));
}

/** Returns the saved cases in the form that suites use. */
export function suiteCases(): SuiteCase[] {
  return [...keptCases()].map(([source, found]) => ({
    source,
    plan: found.plan,
    expectation: expectationOf(found, scenarios),
  }));
}
