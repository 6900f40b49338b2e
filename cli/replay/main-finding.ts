import {
  findAddedHarm,
  HAZARD_TOPIC,
  hazardOf,
  findingNamed,
  measureNamed,
  nameOfFinding,
} from "../../explain/story/topic.ts";
import type { StoryTopic } from "../../explain/story/story-of-run.ts";
import type { RunReport } from "../../runs/run.ts";
import { selectFinding, type Finding } from "../../runs/scenario.ts";
import type { Subject } from "./replay-plan.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { findShown } from "../../runs/plans/case.ts";

/**
 * Returns the finding to explain: one of the requested kind, else the one that a link names or a saved case shows, else
 * the most important one. For the name of a harm, it is the evidence of that harm.
 *
 * @throws UsageError if the run has no finding or harm of the requested kind
 */
export function mainFinding(
  report: Pick<RunReport, "findings" | "data">,
  { expectation, shows, named }: Pick<Subject, "expectation" | "shows" | "named">,
  kind: string | undefined,
): Finding | undefined {
  const { findings, data } = report;
  if (kind === undefined) {
    const saved = shows && findShown(findings, shows);
    return findingNamed(report, named) ?? saved ?? selectFinding(findings, expectation);
  }
  const asked = findingNamed(report, kind);
  if (asked !== undefined) return asked;
  const names = [
    ...findings.flatMap((found) => [found.kind, nameOfFinding(found)]),
    ...data.harms.map(({ harm }) => harm),
  ];
  const known = [...new Set(names)];
  throw new UsageError(
    text("error-no-finding", { kind }),
    ...didYouMean(kind, known),
    text("error-findings", { kinds: known.join(", ") || "–" }),
  );
}

/**
 * Returns what the story of a replay is about, and the finding that it shows. A metric has none, and neither has a
 * hazard that added no harm.
 *
 * @throws UsageError as {@link mainFinding} does
 */
export function chooseTopic(
  report: RunReport,
  subject: Subject,
  kind: string | undefined,
): { readonly topic: StoryTopic; readonly finding: Finding | undefined } {
  const name = kind ?? subject.named;
  const measure = measureNamed(report, name);
  if (measure !== undefined) return { topic: measure, finding: undefined };
  const hazard = name === HAZARD_TOPIC ? hazardOf(subject.plan) : undefined;
  if (hazard !== undefined) return { topic: HAZARD_TOPIC, finding: findAddedHarm(report, hazard) };
  const finding = mainFinding(report, subject, kind);
  return { topic: finding, finding };
}
