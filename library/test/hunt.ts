import type { HuntResult } from "../../hunt/hunt-result.ts";
import { runOnThisThread } from "../../cases/plan-runner.ts";
import { printHunt, resultOfHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign } from "../../hunt/hunt-design.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { DEFAULT_CASES, DEFAULT_TRIES, UNKNOWN_FILE, type FailureOptions } from "./failure.ts";
import { designNamed, wordFor } from "../../loading/subjects.ts";

/** Hunts on the test's own thread. @returns the result if nothing was found, and otherwise the text of the failure */
export async function huntOnThisThread(
  id: string,
  { seed, runs, tries = DEFAULT_TRIES, cases = DEFAULT_CASES }: FailureOptions & { seed: number; runs: number },
): Promise<HuntResult | string> {
  const design = await designNamed(id);
  const outcome = await huntDesign({
    design,
    word: wordFor(id) ?? UNKNOWN_FILE,
    seed,
    cases,
    workers: 1,
    search: { runs, seconds: Infinity },
    shrinking: { runs: tries, seconds: Infinity },
    run: runOnThisThread(design),
  });
  if (outcome.verdict === "nothing-found") return resultOfHunt(outcome);
  const out = textTerminal();
  printHunt(out, outcome);
  if (wordFor(id) === undefined) out.write(`The design's file is not known, so a case needs --design ${UNKNOWN_FILE}.`);
  return out.text.trim();
}
