/**
 * Compares an excerpt with the whole text. Spaces and line breaks do not count, because they depend on the width of a
 * terminal. An ellipsis stands for any text.
 */

const squeeze = (/** @type {string} */ text) => text.replaceAll(/\s+/g, " ").trim();

/**
 * Returns the first line of an excerpt that does not occur in the whole text, after the lines before it.
 *
 * @param {string} excerpt
 * @param {string} whole
 * @returns {string | undefined}
 */
export function findMissingLine(excerpt, whole) {
  const text = squeeze(whole);
  let position = 0;
  return excerpt.split("\n").find((line) =>
    line
      .replace(/^\s*(\/\/|#) …$/, "")
      .split("…")
      .map(squeeze)
      .some((part) => {
        const found = text.indexOf(part, position);
        position = found + part.length;
        return found < 0;
      }),
  );
}

/**
 * Replaces each part of an excerpt that no longer occurs with the passage of the output that is most like it. A part stays
 * if no passage has at least half of its words, because the output may then tell something else.
 *
 * @param {string} excerpt
 * @param {string} output
 */
export function renewExcerpt(excerpt, output) {
  let rest = output;
  return excerpt.replaceAll(/[^\s…](?:[^\n…]*[^\s…])?/g, (part) => {
    const exact = new RegExp(part.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(/\s+/g, "\\s+")).exec(rest);
    const passage = exact === null ? findSimilar(part, rest) : { text: part, end: exact.index + exact[0].length };
    rest = rest.slice(passage?.end ?? 0);
    return passage?.text ?? part;
  });
}

/**
 * Returns the first of the passages that differ least from a part, and where it ends.
 *
 * @param {string} part
 * @param {string} output
 */
function findSimilar(part, output) {
  const wanted = part.split(/\s+/).map(normalize);
  const matches = [...output.matchAll(/\S+/g)];
  const words = matches.map(([word]) => normalize(word));
  /** @type {{ text: string, end: number, cost: number } | undefined} */
  let best;
  for (const [first, { index: start }] of matches.entries()) {
    for (const [offset, last] of matches.slice(first, first + 2 * wanted.length).entries()) {
      const edits = countEdits(wanted, words.slice(first, first + offset + 1));
      if (edits > wanted.length / 2) continue;
      const end = last.index + last[0].length;
      const text = output.slice(start, end);
      // Where the last word has changed, the passage should include the new one, but no word of the next line.
      const cost = edits + (text.split("\n").length - 1) / 2 + Math.abs(offset + 1 - wanted.length) / 100;
      if (best === undefined || cost < best.cost) best = { text, end, cost };
    }
  }
  return best;
}

/** @param {string} word */
function normalize(word) {
  return word.toLowerCase().replace(/[.,:;]$/, "");
}

/**
 * Returns Levenshtein's distance: how many words must be added, removed or replaced.
 *
 * @param {readonly string[]} from
 * @param {readonly string[]} to
 */
function countEdits(from, to) {
  let above = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (const [line, word] of from.entries()) {
    const row = [line + 1];
    for (const [column, other] of to.entries()) {
      const replaced = (above[column] ?? 0) + (word === other ? 0 : 1);
      row.push(Math.min(replaced, (above[column + 1] ?? 0) + 1, (row[column] ?? 0) + 1));
    }
    above = row;
  }
  return above.at(-1) ?? 0;
}
