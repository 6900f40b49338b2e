/** A design meets a need about data only if tests with its settings say so. Its promises alone are no evidence. */

import { propertiesOf } from "../../runs/judge/finding-table.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Measurements } from "../saved/measurements.ts";
import { SHIPPED_VERDICTS, type Verdict } from "../saved/verdicts.ts";
import { nameDeployed } from "../variants/deployed.ts";
import { isGuarantee, type Deployed, type Need, type NeedJudgement } from "./judgements.ts";

/** The need on which a finding bears, by its severity. */
const NEED_OF = {
  loss: "lost",
  safety: "consistency",
  crash: "writesBackWithin",
  progress: "writesBackWithin",
} as const satisfies Readonly<Record<string, Need>>;

/** Returns the verdict of a design on a system. A built-in mode that lacks one has the verdict for other settings. */
export function findVerdict(topology: Topology, { system, verdicts = [] }: Measurements): Verdict | undefined {
  const isOfDesign = ({ design }: Verdict): boolean => design === topology.id;
  const shipped = SHIPPED_VERDICTS.filter(isOfDesign);
  return verdicts.find(isOfDesign) ?? shipped.find((each) => isExact(each, { topology, system })) ?? shipped[0];
}

/** Whether a verdict is about the very settings of a system. Only a built-in mode may have another one. */
export function isExact(verdict: Verdict, { topology, system }: Deployed): boolean {
  return isOwnOrVariant(topology.id) || verdict.variant === nameDeployed(topology, system);
}

/** Lets a finding rule a design out, whatever the needs are, and lets no need about data be met without a test. */
export function applyVerdict(judgements: readonly NeedJudgement[], verdict: Verdict | undefined): NeedJudgement[] {
  if (verdict?.is === "held") return [...judgements];
  const { finding } = verdict ?? {};
  const need = finding && NEED_OF[propertiesOf(finding.kind).severity];
  // A system without failures has only the need for consistency.
  const refuted =
    finding &&
    (judgements.find((each) => each.need === need) ?? judgements.find((each) => each.need === "consistency"));
  return judgements.map((each) => {
    if (each === refuted) return { ...each, is: "missed", finding, witness: undefined, proven: true };
    return isGuarantee(each) && each.is === "met" ? { ...each, is: "unsure", isUntested: true } : each;
  });
}
