import { COLUMN_IDS } from "../report/comparison/columns.ts";
import { scenarioSummary, suiteSummary, topologySummary } from "../report/messages/catalogue.ts";
import { languages, type Language } from "../report/messages/render.ts";
import { FINDING_KINDS } from "../runs/scenario.ts";
import { scenarios, topologies } from "../scenarios/catalogue.ts";
import { suites } from "../scenarios/suites.ts";
import type { Command, CommandTable } from "./terminal/command.ts";
import { descriptionOf, GENERAL_OPTIONS, summaryOf } from "./print-help.ts";
import { REPORTER_NAMES } from "./reporters/reporter-set.ts";
import type { Terminal } from "./terminal/terminal.ts";

/** A word that may come next, and what it means. */
export interface Candidate {
  readonly word: string;
  readonly meaning: string;
}

/** An option or an argument, as the help of a command shows it. */
interface Usage {
  readonly options: readonly Option[];
  /** The placeholders of the arguments at each place, such as SCENARIO. */
  readonly places: readonly ReadonlySet<string>[];
}

interface Option {
  readonly name: string;
  /** The placeholder of its value; undefined for an option without one. */
  readonly value: string | undefined;
  readonly meaning: string;
}

/** The known values of the placeholders in help texts. All others, such as FILE, are left to the shell. */
const VALUES: ReadonlyMap<string, (language: Language) => readonly Candidate[]> = new Map<
  string,
  (language: Language) => readonly Candidate[]
>([
  ["SCENARIO", (language) => named(scenarios, (name, summary) => scenarioSummary(name, summary, language))],
  ["SUITE", (language) => named(suites, (name, summary) => suiteSummary(name, summary, language))],
  ["T", (language) => named(topologies, (name, summary) => topologySummary(name, summary, language))],
  ["MODE", (language) => named(topologies, (name, summary) => topologySummary(name, summary, language))],
  ["METRIC", () => plain(["consistency", ...COLUMN_IDS])],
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

/**
 * Returns what the last of the words may become. The words follow `faultline`, and the last one may be empty. Everything comes
 * from the help texts, so a new option is completed as soon as the help shows it.
 */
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
  const { options, places } = usageOf(command, out);
  const valuesOf = (placeholder: string): readonly Candidate[] => VALUES.get(placeholder)?.(out.language) ?? [];
  const optionOf = (word = ""): Option | undefined => options.find((option) => option.name === word);
  const last = words.at(-1) ?? "";
  const before = words.slice(0, -1);
  const awaiting = optionOf(before.at(-1))?.value;
  if (awaiting !== undefined) return valuesOf(awaiting);
  const [, option, equals] = /^(--[\w-]+)(=)/.exec(last) ?? [];
  if (equals !== undefined) {
    return valuesOf(optionOf(option)?.value ?? "").map(({ word, meaning }) => ({ word: `${option}=${word}`, meaning }));
  }
  if (last.startsWith("-")) return options.map(({ name: word, meaning }) => ({ word, meaning }));
  const place = before.filter(
    (word, at) => !word.startsWith("-") && optionOf(before[at - 1])?.value === undefined,
  ).length;
  return [...(places[place] ?? [])].flatMap(valuesOf);
}

/** Reads the options and arguments of a command from its help. */
function usageOf({ name, help }: Command, out: Terminal): Usage {
  const options = new Map<string, Option>();
  const places: Set<string>[] = [];
  for (const line of [...help, ...GENERAL_OPTIONS]) {
    const [words] = line;
    const ownLine = words.startsWith("  --");
    for (const [, option = "", value] of words.matchAll(/(--[a-z][\w-]*)(?:\[?[ =]([A-Z\d][^\s\]]*))?/g)) {
      // Its own line says what the option does; the first line only shows where it stands.
      if (ownLine || !options.has(option)) {
        options.set(option, {
          name: option,
          value: value?.replace(/\[.*/, ""),
          meaning: ownLine ? descriptionOf(out, line) : "",
        });
      }
    }
    if (!words.startsWith(`faultline ${name} `)) continue;
    const given = words
      .slice(`faultline ${name} `.length)
      .replaceAll(/\[?--[\w-]+(?:[ =][A-Z][^\s\]]*)?\]?/g, "")
      .split(" ")
      .filter((word) => word !== "");
    for (const [place, word] of given.entries()) (places[place] ??= new Set()).add(word.replaceAll(/[[\].]/g, ""));
  }
  return { options: [...options.values()], places };
}
