import { stripVTControlCharacters } from "node:util";
import { printable } from "../../../messages/printable.ts";

/** GitHub takes a line that begins with "::" for a command, and test runners may wrap a line anywhere. */
const COMMAND = /(?<=^\s*)::|::(?=(warning|error|notice|debug|(end)?group|add-|set-|stop-commands)[^:]*::)/g;

/** Makes a program's text one line that neither a terminal nor a CI service acts on. */
export function plainLine(text: string): string {
  return printable(stripVTControlCharacters(text)).replaceAll(COMMAND, ":\\:");
}

/** Like {@link plainLine}, but keeps the lines. */
export function plainText(text: string): string {
  return text.split("\n").map(plainLine).join("\n");
}

/** Test runners print an error's `cause` too. Returns the error itself unless its text needs a plain copy. */
export function plainError(error: unknown): unknown {
  if (typeof error === "string") return plainText(error);
  if (!(error instanceof Error) || plainText(error.message) === error.message) return error;
  const copy = Object.assign(new Error(plainText(error.message)), error, { stack: plainText(error.stack ?? "") });
  return Object.defineProperties(copy, { name: { value: error.name }, message: { value: plainText(error.message) } });
}
