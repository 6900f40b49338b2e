/** Control characters, characters that change the direction of text, and lone surrogates. */
export const INVISIBLE = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu;

/**
 * Makes a user's text safe to print: characters that would move the cursor or end the line are escaped as in JSON.
 * "##[" is escaped too, because CI runners treat it as the start of a command anywhere in a line.
 */
export function printable(text: string): string {
  return text.replaceAll(INVISIBLE, escaped).replaceAll("##[", "#\\#[");
}

/** Writes a character as an escape sequence of JSON. */
export function escaped(character: string): string {
  const inJson = JSON.stringify(character).slice(1, -1);
  return inJson.length > 1 ? inJson : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
