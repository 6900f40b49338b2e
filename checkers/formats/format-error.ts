import { inEnglish, type Translatable } from "../../host/text/translatable.ts";

/** Thrown if text is in no known format, or describes a history that clients cannot have produced. */
export class HistoryFormatError extends Error {
  override readonly name = "HistoryFormatError";
  /** The line number, counted from 1. */
  readonly line: number;
  /** What is wrong, without the line number. */
  readonly reason: string;
  /** `reason` as a sentence that can be translated. */
  readonly said: string | Translatable;

  constructor(line: number, reason: string | Translatable) {
    super(`line ${line}: ${inEnglish(reason)}`);
    this.line = line;
    this.reason = inEnglish(reason);
    this.said = reason;
  }
}

const EXCERPT_LENGTH = 40;

/** Returns the start of a text for an error message, on one line and without terminal control characters. */
export function excerpt(text: string): string {
  const visible = text
    .slice(0, 4 * EXCERPT_LENGTH)
    .replaceAll(/\s+/g, " ")
    .replaceAll(/[\p{Cc}\p{Cf}\p{Cs}]/gu, "\ufffd")
    .trim();
  if (visible.length <= EXCERPT_LENGTH) return visible;
  // Do not cut a surrogate pair in half.
  return `${visible.slice(0, EXCERPT_LENGTH).replace(/[\ud800-\udbff]$/, "")}…`;
}
