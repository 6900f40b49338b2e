import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";

/** Checks what a story says about the data against its outcome, and returns what is wrong with it. */
export function untrueOutcome(story: Story, run: TracedRun): string[] {
  const { harm, safe, steps } = story;
  const { state, harms } = run.report.data;
  const wrong: string[] = [];
  if (harm !== undefined && !harms.some((each) => each.harm === harm.harm && each.allowed === harm.allowed))
    wrong.push(`the run has no such harm: ${harm.harm}`);
  if (steps.filter(({ protects }) => protects).length !== Number(safe)) wrong.push("not one moment of protection");
  if (safe && (state !== "safe" || steps.some((step) => step.wrong))) wrong.push("the run is not safe");
  return wrong;
}
