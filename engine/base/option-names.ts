import { InvalidOptionError } from "./errors.ts";

type OptionNames = Readonly<Record<string, unknown>>;

/** Options of other stores that the engine does not have. Whoever gives one counts on its effect. */
const OF_OTHER_STORES: ReadonlySet<string> = new Set([
  "blockSize",
  "cacheSize",
  "maxFileSize",
  "readOnly",
  "limit",
  "start",
  "end",
  "durable",
]);
/** From this similarity on, a name is taken for a misspelling of another. */
const MIN_SIMILARITY = 0.6;

/**
 * Refuses options that are meant for the engine and would be ignored. Programs in JavaScript have no types to tell them.
 * A name that resembles no option passes, since programs keep settings of their own in the same object.
 *
 * @param known an object with every valid name; where it has a boolean, the option must be one too, so that `sync: 1`
 *   does not mean "no"
 * @param within what errors put before a name, for nested options
 * @throws InvalidOptionError
 */
export function checkOptionNames(given: unknown, known: OptionNames, within = ""): void {
  if (given === undefined || given === null) return;
  if (typeof given !== "object") {
    throw new InvalidOptionError(within.slice(0, -1) || "argument", given, `an object with ${namesOf(known)}`);
  }
  for (const name of Object.keys(given)) {
    const value = (given as OptionNames)[name];
    if (value === undefined) continue;
    if (!Object.hasOwn(known, name)) {
      const meant = meantBy(name, known);
      if (meant !== undefined) throw InvalidOptionError.unknown(within + name, `did you mean ${within}${meant}?`);
      if (OF_OTHER_STORES.has(name))
        throw InvalidOptionError.unknown(within + name, `the options here are ${namesOf(known)}`);
    } else if (typeof known[name] === "boolean" && typeof value !== "boolean") {
      throw new InvalidOptionError(within + name, typeof value === "string" ? `"${value}"` : value, "true or false");
    }
  }
}

/** Finds the known name that a name is, or is a misspelling of. */
export function meantBy(name: string, known: OptionNames): string | undefined {
  const ranked = Object.keys(known).map((each) => ({ each, score: similarity(lettersOf(name), lettersOf(each)) }));
  return ranked.filter(({ score }) => score >= MIN_SIMILARITY).sort((a, b) => b.score - a.score)[0]?.each;
}

function lettersOf(name: string): string[] {
  return name.toLowerCase().replaceAll(/[-_ ]/g, "").split("");
}

/** The share of pairs of neighbouring letters that two names have in common (Dice), or 1 if only their order differs. */
function similarity(a: readonly string[], b: readonly string[]): number {
  if ([...a].sort().join("") === [...b].sort().join("")) return 1;
  const pairsOf = (letters: readonly string[]): Set<string> =>
    new Set([...letters, "$"].map((letter, at) => (letters[at - 1] ?? "^") + letter));
  const [first, second] = [pairsOf(a), pairsOf(b)];
  return (2 * [...first].filter((pair) => second.has(pair)).length) / (first.size + second.size);
}

function namesOf(known: OptionNames): string {
  return Object.keys(known).join(", ");
}
