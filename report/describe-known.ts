import { counted, findingTitle } from "../explain/describe-problem.ts";
import { say, type Language } from "../messages/render.ts";
import { compareNeeds, type FindingNeed } from "../runs/faults/needs.ts";
import { namesPlace } from "../runs/judge/naming/crash-stack.ts";
import type { FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import type { NamedFinding } from "./hunt/hunt-schema.ts";
import type { SuiteReport } from "./suite-report.ts";

type KnownResult = NonNullable<SuiteReport["known"]>[number];

/** Returns the part of an identity that reports have. */
export function nameFinding(identity: FindingIdentity): NamedFinding {
  const { kind, name, rule, claim, detail, stack, line, needs, mayNeedLess } = identity;
  return {
    kind,
    ...(name && { name }),
    ...(rule && { rule }),
    ...(claim !== undefined && { claim }),
    ...(detail !== undefined && { detail }),
    ...(stack && { stack }),
    ...(line !== undefined && { line }),
    ...(needs && { needs }),
    ...(mayNeedLess && { mayNeedLess }),
  };
}

/** The identity of an error has "#" in place of each value, which a reader would take for the program's own text. */
export function describeDetail(kind: NamedFinding["kind"], detail: string): string {
  return propertiesOf(kind).distinguishedBy === "error" ? detail.replaceAll("#", "…") : detail;
}

/** Says what a finding needs: "Requires a full disk". */
export function describeNeed({ needs, mayNeedLess }: FindingNeed, language: Language): string {
  const params = { need: say(language, `hunt-need-${needs}`) };
  return say(language, mayNeedLess ? "hunt-needs-at-most" : "hunt-needs", params);
}

/** Sorts findings by their needs. Those without a known need keep their order. */
export function compareFindingNeeds(one: NamedFinding | undefined, other: NamedFinding | undefined): number {
  return compareNeeds(one?.needs ?? "no-fault", other?.needs ?? "no-fault");
}

/** Names a finding by what tells it from the others of its hunt: "node crashed in recover ← main · Requires no fault". */
export function describeFinding(finding: NamedFinding, language: Language): string {
  const { needs } = finding;
  const title = describeTitle(finding, language);
  return needs === undefined ? title : `${title} · ${describeNeed({ ...finding, needs }, language)}`;
}

function describeTitle(
  { kind, name = kind, rule, claim, detail, stack, line }: NamedFinding,
  language: Language,
): string {
  if (rule !== undefined) return rule.sentence;
  const what = findingTitle(name, claim, language);
  const title = stack ? say(language, "hunt-finding-in", { title: what, stack: stack.join(" ← ") }) : what;
  if (detail === undefined || (stack && namesPlace({ stack, line }))) return title;
  return say(language, "hunt-known-detail", { title, detail: describeDetail(kind, detail) });
}

/** Says how many runs met the finding of a known case, or that none did. */
export function describeKnown({ case: file, runs, passes, ...named }: KnownResult, language: Language): string {
  const finding = describeFinding(named, language);
  if (passes) return say(language, "hunt-known-passes", { file, finding });
  if (runs === 0) return say(language, "hunt-known-never", { file, finding });
  return say(language, "hunt-known-met", { file, finding, runs: counted("run", runs, language) });
}

/** Adds up the runs that the parts of a run or of a hunt have counted for each known case. */
export function sumKnown(reports: readonly SuiteReport[]): KnownResult[] {
  const sums = new Map<string, KnownResult>();
  for (const each of reports.flatMap(({ known }) => known ?? []))
    sums.set(each.case, { ...each, runs: each.runs + (sums.get(each.case)?.runs ?? 0) });
  return [...sums.values()];
}
