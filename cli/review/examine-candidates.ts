import type { Choice } from "../../evaluation/choice/choose.ts";
import { judgementOf, missedBy } from "../../evaluation/choice/judgements.ts";
import { findRunsOf } from "../../evaluation/choice/other-copies.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { nameDeployed } from "../../evaluation/variants/deployed.ts";
import { needlessText } from "../../report/choice/evidence.ts";
import { hasRow } from "../../report/hazard-table.ts";
import { listReviewed, type ReviewedCandidate } from "../../report/review/candidate-markdown.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import type { Evaluator } from "../compare/evaluator.ts";

export interface ExaminedCandidate extends ReviewedCandidate {
  /** Its runs under the hazards, with its settings. Undefined if it has a recorded row, or after an interruption. */
  readonly hazards: SuiteReport | undefined;
}

/** Makes the runs that only a review needs. After an interruption, the candidates lack what those would show. */
export async function examineCandidates(
  { choice, measurements }: { readonly choice: Choice; readonly measurements: Measurements },
  named: readonly string[],
  evaluator: Evaluator,
): Promise<ExaminedCandidate[]> {
  const { err, out } = evaluator.context;
  const examined: ExaminedCandidate[] = [];
  for (const candidate of listReviewed(choice, named)) {
    const { topology, system } = candidate;
    const { id: design } = topology;
    const runs = findRunsOf(candidate, measurements);
    const only = [{ design, experiment: "disturbances" }] as const;
    await evaluator.measure(system, {
      designs: [topology],
      only,
      seeds: 1,
      title: err.say("phase-review", { design }),
    });
    const outage = judgementOf(candidate, "writesBackWithin");
    const longest = outage?.figure.assumes === undefined ? outage?.witness : undefined;
    const isRecorded = hasRow(design) && !isOwnDesign(design);
    const hazards = isRecorded ? undefined : await evaluator.runHazards(nameDeployed(topology, system));
    const [miss = {}] = missedBy(candidate);
    examined.push({
      candidate,
      parts: longest && (await evaluator.splitOutage(topology, longest, runs)),
      needless: needlessText(topology, evaluator.measurementsOf([topology], system), out.language),
      replay: evaluator.findReplay(topology, miss, runs),
      hazards: hazards?.ended === "complete" ? hazards : undefined,
    });
  }
  return examined;
}
