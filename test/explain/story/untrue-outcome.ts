import { effectsOf, observationsOf } from "../../../explain/facts/observations.ts";
import { listParts } from "../../../explain/story/fact.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { findFact } from "./find-fact.ts";

/** Checks what a story says about the data against its outcome, and returns what is wrong with it. */
export function untrueOutcome(story: Story, run: TracedRun): string[] {
  const { harm, safe, steps } = story;
  const { state, harms } = run.report.data;
  const wrong: string[] = [];
  if (harm !== undefined && !harms.some((each) => each.harm === harm.harm && each.allowed === harm.allowed))
    wrong.push(`the run has no such harm: ${harm.harm}`);
  // A write that has only outlasted a fault owes that to no step of the design.
  const isProtected = safe && !(story.why.kind === "kept" && story.why.how === "outlasted");
  if (steps.filter(({ protects }) => protects).length !== Number(isProtected))
    wrong.push("not one moment of protection");
  const isAsTold = story.isBesideLag ? harms.map((each) => each.harm).join() === "stale-reads" : state === "safe";
  if (safe && (!isAsTold || steps.some((step) => step.wrong))) wrong.push("the run is not safe");
  if (story.cause?.isShownEarly && story.copies && !wasShownEarly(story, run)) wrong.push("nothing was shown early");
  return wrong;
}

/** Whether the node that the cause names answered a read with the followed write before that was acknowledged. */
function wasShownEarly({ why, copies }: Story, { report: { operations } }: TracedRun): boolean {
  const { host, change } = findFact(listParts(why), "holders");
  const writes = operations.filter((each) => effectsOf(each).some(({ key }) => key === change.key));
  return operations.some(
    (read) =>
      read.node === host &&
      // A scan, a transaction or a compare-and-set also shows values, each in a form of its own.
      (read.op !== "read" || (read.key === change.key && (read.value ?? null) === copies.value)) &&
      observationsOf(read).length > 0 &&
      writes.some(
        ({ op, input, invoked, completed }) =>
          (op !== "write" || input === copies.value) && invoked < read.completed && read.completed < completed,
      ),
  );
}
