import { availableParallelism } from "node:os";
import { parseArgs, type ParseArgsConfig } from "node:util";
import { guessNames, similarNames } from "../host/similar-names.ts";
import { SYNONYMS } from "./synonyms.ts";
import { allOptions, GENERAL_OPTIONS, type Arguments, type Syntax } from "./syntax.ts";
import { text, UsageError, type Sentence } from "./usage-error.ts";

/** More suggestions would be no help. */
const MAX_SUGGESTIONS = 4;
/** A longer list of scenarios would push the error itself off the screen. */
const LISTED_SCENARIOS = 12;

/**
 * Parses the arguments of a command.
 *
 * @throws UsageError for an unknown option, a missing value, a surplus argument, or a repeated option that takes one
 *   value
 */
export function parseArguments(syntax: Syntax, words: readonly string[]): Arguments {
  const { name: command, maxWords } = syntax;
  const declared = allOptions(syntax);
  const options: ParseArgsConfig["options"] = {};
  const lists: Record<string, string[]> = {};
  for (const [name, { value, multiple }] of declared) {
    options[name] = { type: value === undefined ? "boolean" : "string" };
    if (multiple === true) lists[name] = [];
  }
  let parsed;
  try {
    parsed = parseArgs({ args: [...words], options, allowPositionals: true, strict: true, tokens: true });
  } catch (error) {
    const shown = [...declared].flatMap(([name, { hidden }]) => (hidden === true ? [] : name));
    const names = [...shown, ...Object.keys(GENERAL_OPTIONS)].map((name) => `--${name}`);
    const { code, message } = error as NodeJS.ErrnoException;
    const [option = ""] = /--?[\w-]+/.exec(message) ?? [];
    const meant = code === "ERR_PARSE_ARGS_UNKNOWN_OPTION" ? suggestOption(option, names, syntax) : [];
    const valid = text("error-valid-options", { names: names.join(", ") });
    throw new UsageError(mistakeOf(command, option, error), ...meant, valid);
  }
  const extra = parsed.positionals[maxWords];
  if (extra !== undefined) throw new UsageError(text("error-extra-word", { command, word: extra }));
  const values: Record<string, string | boolean | undefined> = {};
  for (const token of parsed.tokens) {
    if (token.kind !== "option") continue;
    const { name: option } = token;
    const [name, value = token.value] = declared.get(option)?.aliasOf ?? [option];
    const [list, earlier] = [lists[name], values[name]];
    if (typeof earlier === "string") {
      // Either value could be the intended one.
      const repeated = text("error-repeated-option", { command, option, values: [earlier, value].join(", ") });
      throw new UsageError(repeated, text("error-once", { option }));
    }
    if (list !== undefined && value !== undefined) list.push(value);
    else values[name] = value ?? true;
  }
  return { values, lists, words: parsed.positionals };
}

/**
 * Suggests an option for a typo. For a typo of a hidden alias, such as `--topolgy`, it suggests the documented name.
 */
function suggestOption(typed: string, shown: readonly string[], syntax: Syntax): Sentence[] {
  const declared = allOptions(syntax);
  const targetOf = (name: string): string => declared.get(name)?.aliasOf?.[0] ?? name;
  const [similar = ""] = similarNames(typed.slice(2), [...declared.keys()]);
  const taught = declared.get(similar)?.hidden && shown.find((name) => targetOf(name.slice(2)) === targetOf(similar));
  return taught ? [text("error-did-you-mean", { names: `'${taught}'` })] : didYouMean(typed, shown);
}

/** Returns the names of the options that were given. */
export function givenOptions({ values, lists }: Arguments): string[] {
  const repeated = Object.entries<readonly string[]>(lists).filter(([, list]) => list.length > 0);
  return [...Object.keys(values), ...repeated.map(([name]) => name)];
}

/** Translates an error of Node's argument parser. */
function mistakeOf(command: string, option: string, error: unknown): Sentence {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === "ERR_PARSE_ARGS_UNKNOWN_OPTION") return text("error-unknown-option", { command, option });
  if (code !== "ERR_PARSE_ARGS_INVALID_OPTION_VALUE") return text("error-of-command", { command, reason: message });
  const id = message.includes("does not take an argument") ? "error-option-flag" : "error-option-value";
  return text(id, { command, option });
}

/** Parses an option's value as a whole number. @throws UsageError if it is not one, or is outside [min, max] */
export function wholeNumber(option: string, given: string, min: number, max: number = Number.MAX_SAFE_INTEGER): number {
  const value = /^\d{1,16}$/.test(given) ? Number(given) : NaN;
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    const id = max === Number.MAX_SAFE_INTEGER ? "error-whole-number-from" : "error-whole-number-between";
    throw new UsageError(text(id, { option, text: given, min, max }));
  }
  return value;
}

/** Parses the number of worker threads. Without one, every processor gets a thread. @throws UsageError */
export function numberOfWorkers(given: string | undefined): number {
  return given === undefined ? availableParallelism() : wholeNumber("workers", given, 1, 256);
}

/** Looks up a name. @throws UsageError that suggests the nearest known name and lists all of them */
export function oneOf<T>(what: string, name: string, known: ReadonlyMap<string, T>): T {
  const found = known.get(name);
  if (found !== undefined) return found;
  const names = [...known.keys()];
  throw new UsageError(
    text("error-unknown-name", { what, name }),
    ...didYouMean(name, names),
    text("error-valid", { names: what === "scenario" ? someScenarios(names) : names.join(", ") }),
  );
}

/** Lists the first scenarios, and the command that lists all. */
export function someScenarios(names: Iterable<string>): string {
  return `${[...names].slice(0, LISTED_SCENARIOS).join(", ")}, … (faultline list)`;
}

/** Suggests the names that a mistyped one may stand for. */
export function didYouMean(name: string, known: readonly string[]): Sentence[] {
  return suggest(guess(name, known));
}

/** Returns the names that an unknown one may stand for, the most likely first. */
export function guess(name: string, known: readonly string[]): string[] {
  return guessNames(name, known, SYNONYMS);
}

/** Asks whether the user meant one of some names or commands. */
export function suggest(meant: readonly string[]): Sentence[] {
  const names = meant.slice(0, MAX_SUGGESTIONS).map((each) => `'${each}'`);
  return names.length === 0 ? [] : [text("error-did-you-mean", { names: names.join(", ") })];
}
