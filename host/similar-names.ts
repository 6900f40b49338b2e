/** From this share of common pairs of letters on, a name is taken for another with a word more or less. */
const MIN_OVERLAP = 0.6;
/** Shorter beginnings fit too many names. */
const MIN_PREFIX = 3;

/**
 * Finds the known names that a name may stand for, the most likely first: those with the fewest slips of the finger,
 * those that begin with it, and otherwise the one that shares most of its letters. Case, hyphens and underscores do not
 * count.
 */
export function similarNames(name: string, known: readonly string[]): string[] {
  const typed = lettersOf(name);
  const candidates = known.map((each) => ({ each, letters: lettersOf(each) }));
  const near = candidates
    .map(({ each, letters }) => ({ each, slips: editDistance(typed, letters), length: letters.length }))
    .filter(({ slips, length }) => slips <= Math.max(1, Math.max(typed.length, length) / 3));
  const fewest = Math.min(...near.map(({ slips }) => slips));
  const longer = candidates.filter(({ letters }) => typed.length >= MIN_PREFIX && letters.startsWith(typed));
  const found = [...near.filter(({ slips }) => slips === fewest), ...longer].map(({ each }) => each);
  if (found.length > 0) return [...new Set(found)];
  return candidates
    .map(({ each, letters }) => ({ each, share: overlap(typed, letters) }))
    .filter(({ share }) => share >= MIN_OVERLAP)
    .sort((a, b) => b.share - a.share)
    .slice(0, 1)
    .map(({ each }) => each);
}

/**
 * Like {@link similarNames}, but also finds synonyms and names of which only one word was given. That is too loose to
 * refuse a name for, so use it only for a name that is an error in any case.
 *
 * @param synonyms groups of words that mean the same
 */
export function guessNames(name: string, known: readonly string[], synonyms: readonly (readonly string[])[]): string[] {
  const spelledLike = (word: string): string[] => known.filter((each) => lettersOf(each) === lettersOf(word));
  const group = synonyms.find((words) => words.some((word) => lettersOf(word) === lettersOf(name))) ?? [];
  const guesses = [
    spelledLike(name),
    group.flatMap(spelledLike),
    similarNames(name, known),
    known.filter((each) => differsInTwoLetters(name, each)),
    withSimilarWord(name, known),
  ];
  return guesses.find((names) => names.length > 0) ?? [];
}

function differsInTwoLetters(name: string, other: string): boolean {
  const differing = name.split("").filter((letter, at) => letter !== other[at]);
  return name.length > 3 && name.length === other.length && differing.length === 2;
}

/** Finds "raft:lease" for "lease", and for "leese". */
function withSimilarWord(name: string, known: readonly string[]): string[] {
  if (lettersOf(name).length < MIN_PREFIX) return [];
  const wordsOf = (each: string): string[] => each.split(/[-:.]/);
  const [word] = similarNames(
    name,
    known.flatMap(wordsOf).filter(({ length }) => length >= MIN_PREFIX),
  );
  return word === undefined ? [] : known.filter((each) => wordsOf(each).includes(word));
}

function lettersOf(name: string): string {
  return name.toLowerCase().replaceAll(/[-_ ]/g, "");
}

/** Counts the letters to insert, delete, replace, or swap with their neighbour (optimal string alignment). */
function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? (before[j - 2] ?? Infinity) + 1 : Infinity;
      next.push(Math.min((row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1, replaced, swapped));
    }
    [before, row] = [row, next];
  }
  return row[b.length] ?? 0;
}

/** Returns the share of pairs of neighbouring letters that two names have in common (Dice). */
function overlap(a: string, b: string): number {
  const pairsOf = (letters: string): Set<string> =>
    new Set(`${letters}$`.split("").map((letter, at) => (letters[at - 1] ?? "^") + letter));
  const [first, second] = [pairsOf(a), pairsOf(b)];
  return (2 * [...first].filter((pair) => second.has(pair)).length) / (first.size + second.size);
}
