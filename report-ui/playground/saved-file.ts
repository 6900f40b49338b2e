import { CASE_SCHEMA, type Case } from "../../runs/plans/case.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";

/** The name and content of a file to download. */
export interface SavedFile {
  readonly name: string;
  readonly text: string;
}

/** Saves a run in a file for `faultline replay`: as a case of the finding that its story tells, otherwise as a plan. */
export function savedFile({ plan, build, fingerprint, verdict, findings, recording }: RunOutcome): SavedFile {
  const name = `${fileStem(plan)}.json`;
  const story = recording?.story;
  const finding = story === undefined ? findings[0] : findings.find(({ kind }) => kind === story.finding);
  if (verdict !== "violated" || finding === undefined) return { name, text: toJson(plan) };
  const { kind, claim } = finding;
  const found: Case = {
    schema: CASE_SCHEMA,
    build,
    shows: { finding: kind, ...(finding.name && { name: finding.name }), ...(claim === undefined ? {} : { claim }) },
    fingerprint,
    plan,
  };
  return { name, text: toJson(found) };
}

/** Returns the name of a run for a file, without an extension. */
export function fileStem({ scenario, topology, seed }: Pick<Plan, "scenario" | "topology" | "seed">): string {
  return `${scenario}-${topology}-${seed}`.replaceAll(/[^\w.-]+/g, "-");
}

export function toJson(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
