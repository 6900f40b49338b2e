/** Control characters, characters that change the direction of text, and halves of characters. */
export const INVISIBLE = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu;

/**
 * Makes users' text safe to print: what would move the terminal's cursor or end the line becomes an escape sequence, as
 * in JSON. Continuous integration takes "##[" for the beginning of a command, wherever it stands in a line.
 */
export function printable(text: string): string {
  return text.replaceAll(INVISIBLE, escaped).replaceAll("##[", "#\\#[");
}

/** Writes a character as an escape sequence of JSON. */
export function escaped(character: string): string {
  const inJson = JSON.stringify(character).slice(1, -1);
  return inJson.length > 1 ? inJson : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
