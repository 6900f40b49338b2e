/** Turns the unexpected runs of a report into cases. */
import { saveCase } from "../../hunt/case-file.ts";
import { shrinkFailure, toCase, type Shrinking } from "../../hunt/make-case.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import { isSameTopology } from "../../loading/find-topology.ts";
import { scenarioWord, type SuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { identityOf, isSameFinding, type FindingIdentity } from "../../runs/judge/naming/finding-identity.ts";
import { compareSeverity, propertiesOf } from "../../runs/judge/finding-table.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { isForeseen } from "../../runs/scenario.ts";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import { subjectOfEntry } from "../replay/entry-subject.ts";
import type { SuiteRequest } from "./suite-request.ts";
import { profileFailedModes } from "./sweep-modes.ts";

/** A new case, and the entry in which its run has failed. */
export interface SavedFailure {
  readonly path: string;
  readonly entry: SuiteReportEntry;
}

interface SaveOptions extends Shrinking {
  readonly folder: string;
  readonly onSaved: (saved: SavedFailure) => void;
}

/** Saves the failing runs of one entry, until each of its findings has a case. */
class EntryCases {
  private readonly covered: FindingIdentity[] = [];
  private readonly entry: SuiteReportEntry;
  private readonly scenarioWord: string;
  private readonly options: SaveOptions;

  constructor(entry: SuiteReportEntry, word: string, options: SaveOptions) {
    this.entry = entry;
    this.scenarioWord = word;
    this.options = options;
  }

  /** Notes the findings of a case that exists already. */
  async cover(plan: Plan): Promise<void> {
    this.covered.push(...(await runQuickly(topologyOf(plan), plan)).findings.map(identityOf));
  }

  /** A report has only the kinds of findings, so a run must be repeated to learn which invariant or crash it has. */
  mayLack(finding: FindingIdentity): boolean {
    return propertiesOf(finding.kind).distinguishedBy !== undefined || this.lacks(finding);
  }

  async save(plan: Plan): Promise<void> {
    const { folder, onSaved, ...shrinking } = this.options;
    const design = topologyOf(plan);
    const report = await runQuickly(design, plan);
    const run = { design, designWord: plan.topology, scenarioWord: this.scenarioWord, plan, report };
    for (const finding of report.findings.toSorted(compareSeverity)) {
      if (!this.lacks(identityOf(finding))) continue;
      const shrunk = await shrinkFailure({ ...run, finding }, shrinking);
      if ("otherFingerprint" in shrunk) return;
      onSaved({ path: saveCase(toCase(shrunk), { folder }), entry: this.entry });
      this.covered.push(...shrunk.report.findings.map(identityOf));
    }
  }

  private lacks(finding: FindingIdentity): boolean {
    return (
      !isForeseen(this.entry.expectation, finding.kind) && !this.covered.some((each) => isSameFinding(each, finding))
    );
  }
}

/**
 * Saves a case for each finding that a mode should not have shown, unless a failing case of the same scenario and design
 * has it. A seed that fails in place of a case is saved too, because that case no longer shows its bug.
 *
 * @throws OutputError
 */
export async function saveFailures(report: SuiteReport, request: SuiteRequest, options: SaveOptions): Promise<void> {
  const modes = await profileFailedModes(report, request.modes);
  const failed = report.entries.filter(({ unexpected }) => unexpected.some(({ verdict }) => verdict === "violated"));
  const failingCases = request.cases.filter(({ source }) =>
    failed.some((entry) => entry.case === source && !entry.retest),
  );
  const begin = async (entry: SuiteReportEntry, scenario: string, word: string): Promise<EntryCases> => {
    const cases = new EntryCases(entry, word, options);
    for (const { plan } of failingCases) {
      if (plan.scenario === scenario && isSameTopology(plan.topology, entry.topology)) await cases.cover(plan);
    }
    return cases;
  };
  // Save no cases for a mode that is expected to fail, because they would keep failing.
  for (const entry of failed.filter(({ expectation }) => expectation.kind === "holds")) {
    const found = entry.retest?.run;
    if (found !== undefined && "seed" in found) {
      const { plan } = await subjectOfEntry(report, entry, found.seed);
      await (await begin(entry, plan.scenario, found.scenario)).save(plan);
    }
    const mode = modes.find(
      ({ scenario, topology }) => scenario.name === entry.scenario && topology === entry.topology,
    );
    if (mode === undefined || entry.case !== null) continue;
    const cases = await begin(entry, entry.scenario, scenarioWord(report, entry.scenario));
    for (const { verdict, seed, findings } of entry.unexpected) {
      if (verdict !== "violated" || !findings.some((finding) => cases.mayLack(finding))) continue;
      await cases.save(drawPlan(mode.scenario, mode.topology, seed));
    }
  }
}
