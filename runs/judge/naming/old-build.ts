/** Tells the bugs of a server's old build from those of its upgrade. Users often upgrade because of such a bug. */
import type { Topology } from "../../../topologies/definition/topology.ts";
import { definitionOf } from "../../faults/fault-table.ts";
import { findStopTimeout } from "../../faults/graceful-stop.ts";
import type { Plan } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";
import { identityOf, isSameFinding } from "./finding-identity.ts";

/**
 * Returns the plan in which every node keeps the old build; undefined if the given plan is one. A change of the build
 * becomes a plain restart, because that alone may be what the old build cannot bear.
 */
export function withoutUpgrades(plan: Plan, design: Topology): Plan | undefined {
  const steps = plan.faults.filter(({ fault }) => definitionOf(fault.kind).startsBuild !== undefined);
  if (steps.length === 0) return undefined;
  const kind = findStopTimeout(design) === undefined ? "kill" : "graceful-stop";
  const faults = plan.faults.map((each) => (steps.includes(each) ? { ...each, fault: { kind } as const } : each));
  return { ...plan, faults };
}

/** Marks the findings that the run of the old build alone has too. */
export function markOldBuild(findings: readonly Finding[], ofOldBuild: readonly Finding[]): Finding[] {
  return findings.map((finding) =>
    ofOldBuild.some((old) => isSameFinding(identityOf(old), identityOf(finding)))
      ? { ...finding, build: "old" }
      : finding,
  );
}
