import { scenarioSummary, topologySummary } from "../messages/catalogue.ts";
import { languages, type Language } from "../messages/render.ts";
import { suiteSummary } from "../messages/suites.ts";
import { FINDING_KINDS } from "../runs/scenario.ts";
import { scenarios } from "../scenarios/catalogue.ts";
import { topologies } from "../topologies/families.ts";
import { suites } from "../scenarios/suites/suites.ts";
import type { Command, CommandTable } from "./shell/command.ts";
import { descriptionOf, summaryOf } from "./print-help.ts";
import { REPORTER_NAMES } from "./reporters/reporter-set.ts";
import { METRIC_NAMES } from "./why/metric-names.ts";
import { allOptions, GENERAL_OPTIONS, type Option, type Syntax } from "../terminal/syntax.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** A word that may come next, and what it means. */
export interface Candidate {
  readonly word: string;
  readonly meaning: string;
}

/** The known values of the placeholders. All others, such as FILE, are left to the shell. */
const VALUES: ReadonlyMap<string, (language: Language) => readonly Candidate[]> = new Map<
  string,
  (language: Language) => readonly Candidate[]
>([
  ["SCENARIO", (language) => named(scenarios, (name, summary) => scenarioSummary(name, summary, language))],
  ["SUITE", (language) => named(suites, (name, summary) => suiteSummary(name, summary, language))],
  ["DESIGN", (language) => named(topologies, (name, summary) => topologySummary(name, summary, language))],
  ["METRIC", () => plain(METRIC_NAMES)],
  ["KIND", () => plain(FINDING_KINDS)],
  ["REPORTER", () => plain(REPORTER_NAMES)],
  ["LANG", () => plain(languages)],
]);

function named(
  known: ReadonlyMap<string, { readonly summary: string }>,
  meaningOf: (name: string, summary: string) => string,
): Candidate[] {
  return [...known].map(([word, { summary }]) => ({ word, meaning: meaningOf(word, summary) }));
}

function plain(words: readonly string[]): Candidate[] {
  return words.map((word) => ({ word, meaning: "" }));
}

/** Returns the completions of the last word. The words follow `faultline`, and the last word may be empty. */
export async function complete(
  words: readonly string[],
  out: Terminal,
  commands: CommandTable,
): Promise<readonly Candidate[]> {
  const [name, ...rest] = words;
  const last = words.at(-1) ?? "";
  const found =
    rest.length === 0 || name === "help"
      ? await commandNames(out, commands)
      : nextWords(await commands.get(name ?? "")?.(), rest, out);
  return found.filter(({ word }) => word.startsWith(last));
}

async function commandNames(out: Terminal, commands: CommandTable): Promise<Candidate[]> {
  const all = await Promise.all([...commands.values()].map((load) => load()));
  return [
    ...all.map((command) => ({ word: command.name, meaning: summaryOf(out, command) })),
    { word: "help", meaning: out.say("help-of-commands") },
  ];
}

function nextWords(command: Command | undefined, words: readonly string[], out: Terminal): readonly Candidate[] {
  if (command === undefined) return [];
  const options = new Map<string, Option>(
    [...allOptions(command), ...Object.entries(GENERAL_OPTIONS)].map(([name, option]) => [`--${name}`, option]),
  );
  // Of "[SCENARIO...]" and "REPORTER[=FILE]", the first name counts. "DESIGN.mjs" is a file.
  const valuesOf = (placeholder: string): readonly Candidate[] =>
    VALUES.get(/\w+(\.\w+)?/.exec(placeholder)?.[0] ?? "")?.(out.language) ?? [];
  const optionOf = (word = ""): Option | undefined => options.get(word);
  const last = words.at(-1) ?? "";
  const before = words.slice(0, -1);
  const awaiting = optionOf(before.at(-1))?.value;
  if (awaiting !== undefined) return valuesOf(awaiting);
  const [, option, equals] = /^(--[\w-]+)(=)/.exec(last) ?? [];
  if (equals !== undefined) {
    return valuesOf(optionOf(option)?.value ?? "").map(({ word, meaning }) => ({ word: `${option}=${word}`, meaning }));
  }
  if (last.startsWith("-")) {
    return [...options]
      .filter(([, { hidden }]) => hidden !== true)
      .map(([word, each]) => ({ word, meaning: descriptionOf(out, each) }));
  }
  const place = before.filter(
    (word, at) => !word.startsWith("-") && optionOf(before[at - 1])?.value === undefined,
  ).length;
  return placeholdersAt(command, place).flatMap(valuesOf);
}

/** Returns what the forms of a command expect as the argument with this index. */
function placeholdersAt({ forms }: Syntax, index: number): string[] {
  const found = forms.flatMap(({ usage }) => usage.split(" ").filter((word) => !word.includes("--"))[index] ?? []);
  return [...new Set(found)];
}
