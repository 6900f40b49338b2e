import { formatMessage, type Translatable } from "../../host/text/translatable.ts";
import { outcomeInEnglish, type OutcomeLine } from "../../runs/crash/states/outcome-texts.ts";
import { findOpenRows, type Row } from "../../checkers/results/ledger.ts";
import type { Timeline } from "./timeline.ts";

/** Thrown if saved data does not survive, or if the test is set up in a way that allows no verdict. */
export class CrashTestError extends Error {
  override readonly name = "CrashTestError";
  /** The value of the option `only` that repeats the failing case; undefined if no case failed. */
  readonly only: string | undefined;

  constructor(message: string, options: { readonly only?: string; readonly cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.only = options.only;
  }
}

/** A part of a line: a sentence that can be translated, or text that is the same in every language. */
export type Piece = string | Translatable | OutcomeLine;

export type Line = readonly Piece[];

/** What the command line shows of an error. */
interface Explanation {
  readonly lines: readonly Line[];
  readonly timeline: (() => Timeline) | undefined;
  readonly isUndecided: boolean;
}

/** Explanations are not stored on the errors, because test runners print every field of an error. */
const explanations = new WeakMap<CrashTestError, Explanation>();

/** Creates an error whose message can be translated. @param timeline returns how the failure came about */
export function explained(
  lines: readonly Line[],
  options: { readonly only?: string; readonly cause?: unknown } & Partial<Omit<Explanation, "lines">> = {},
): CrashTestError {
  const error = new CrashTestError(joined(lines, inEnglish), options);
  explanations.set(error, { lines, timeline: options.timeline, isUndecided: options.isUndecided ?? false });
  return error;
}

/** A row of a crash test's ledger. */
export interface OwedRow extends Row<"work" | "control"> {
  /** Says what is missing, and how to add it. */
  readonly remedy: readonly Line[];
}

/** @throws CrashTestError that leaves the test undecided, if a row is open */
export function requireRows(rows: readonly OwedRow[]): void {
  const open = findOpenRows(rows);
  if (open.length === 0) return;
  const lines = open.flatMap(({ remedy }) => remedy);
  throw explained(lines, { isUndecided: true });
}

/** Whether a test has found no loss, but still owes something for a pass. */
export function isUndecided(error: CrashTestError): boolean {
  return explanations.get(error)?.isUndecided === true;
}

/** Returns the message of an error in another language. @param say translates a part of it */
export function messageIn(error: CrashTestError, say: (piece: Piece) => string): string {
  return joined(explanations.get(error)?.lines ?? [[error.message]], say);
}

/** Returns how a failure came about; undefined if no case failed. */
export function timelineOf(error: CrashTestError): Timeline | undefined {
  return explanations.get(error)?.timeline?.();
}

function joined(lines: readonly Line[], say: (piece: Piece) => string): string {
  return lines.map((line) => line.map(say).join("").trimEnd()).join("\n");
}

function inEnglish(piece: Piece): string {
  if (typeof piece === "string") return piece;
  return "template" in piece ? formatMessage(piece) : outcomeInEnglish(piece);
}

/** Thrown for an invalid option of `crashTest`. */
export class OptionError extends TypeError {
  readonly said: Translatable;

  constructor(sentence: Translatable) {
    super(`crashTest: ${formatMessage(sentence)}`);
    this.said = sentence;
  }
}
