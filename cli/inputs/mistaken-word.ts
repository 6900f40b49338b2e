/** Recognises a word that was given as a scenario, but names something else. */
import { statSync } from "node:fs";
import { shellWord } from "../../explain/replay-command.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { isScenarioFile } from "../../loading/scenario-word.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { SHORT_NAMES } from "../../scenarios/definition/short-names.ts";
import { didYouMean, guess, someScenarios, suggest } from "../../terminal/arguments.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { loadSuite } from "./load-suite.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";

/** A larger file is a recorded trace, which should not be read once more. */
const MAX_SUITE_BYTES = 100_000;

/** @throws UsageError with the command that the user probably meant, unless the word may be a scenario */
export async function refuseMistakenWord(command: string, word: string): Promise<void> {
  if (isScenarioFile(word)) {
    if (await isSuiteFile(word))
      throw new UsageError(text("error-is-suite", { path: word }), ...suggest([runSuite(word)]));
  } else if (!scenarios.has(word)) {
    throw new UsageError(
      text("error-unknown-name", { what: "scenario", name: word }),
      ...(await suggestFor(command, word)),
      text("error-valid", { names: someScenarios(scenarios.keys()) }),
    );
  }
}

async function suggestFor(command: string, word: string): Promise<Sentence[]> {
  // Only an error needs the suites, so a replay does not wait for them to load.
  const { suites } = await import("../../scenarios/suites/suites.ts");
  if (suites.has(word)) return suggest([runSuite(word)]);
  const base = withoutChanges(word);
  if (topologies.has(base) || SHORT_NAMES.has(base)) return suggest([`faultline ${command} SCENARIO --design ${word}`]);
  // The address of a cell, also with the row first.
  const cell = word.toUpperCase().replace(/^(\d+)([A-Z])$/, "$2$1");
  if (/^[A-Z]\d+$/.test(cell)) return suggest([`faultline replay ${cell}`]);
  const similar = didYouMean(word, [...scenarios.keys()]);
  return similar.length > 0 ? similar : suggest(guess(word, [...suites.keys()]).map(runSuite));
}

function runSuite(word: string): string {
  return `faultline run --suite ${shellWord(word)}`;
}

async function isSuiteFile(path: string): Promise<boolean> {
  try {
    // A pipe can be read only once.
    const file = statSync(path);
    if (!file.isFile() || file.size > MAX_SUITE_BYTES) return false;
    if (!/\bscenarios["']?\s*:\s*\[/.test(readTextFile("suite", path))) return false;
    await loadSuite(path);
    return true;
  } catch {
    // Loading the file as a scenario reports what is wrong with it.
    return false;
  }
}
