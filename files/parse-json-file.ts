import { isTooDeep, TOO_DEEP } from "../checkers/text/nesting.ts";
import { msg } from "../host/text/translatable.ts";
import { text, type Sentence, type Text } from "../terminal/usage-error.ts";
import { fileError, type FileKind } from "./read-text-file.ts";
import { findRepeatedKey } from "./repeated-key.ts";

/** Files that people write or edit. */
const SETTINGS: ReadonlySet<FileKind> = new Set(["case", "suite", "system"]);

interface JsonOptions {
  /** The parser, if the file may be JSON5. The caller passes it, so that the bundles of other callers do not need it. */
  readonly json5?: { parse(content: string): unknown };
  /** What to do if the file cannot be parsed. */
  readonly hints?: readonly Sentence[];
}

/** Parses the text of a user's JSON or JSON5 file. @throws UsageError that names the file, and the mistake in it */
export function parseJsonFile(
  what: FileKind,
  path: string,
  content: string,
  { json5, hints = [] }: JsonOptions = {},
): unknown {
  if (content.trim() === "") throw fileError(what, path, msg`the file is empty`, ...hints);
  let value: unknown;
  try {
    value = (json5 ?? JSON).parse(content);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw fileError(what, path, describeSyntaxError(error), ...hints);
  }
  if (isTooDeep(value)) throw fileError(what, path, TOO_DEEP, ...hints);
  // In parentheses, JSON and JSON5 are JavaScript. The line break ends a last comment.
  const repeated = SETTINGS.has(what) ? findRepeatedKey(`(${content}\n)`) : undefined;
  if (repeated !== undefined) throw fileError(what, path, repeated, ...hints);
  return value;
}

/** Only the errors of JSON5 have a line and a column. */
function describeSyntaxError(error: SyntaxError & { lineNumber?: number; columnNumber?: number }): Text {
  const { lineNumber: line, columnNumber: column, message: reason } = error;
  if (line === undefined || column === undefined) return text("file-not-json", { reason });
  return text("system-file-syntax", { line, column });
}
