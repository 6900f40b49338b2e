import { HistoryFormatError } from "./format-error.ts";
import { msg } from "../../host/text/translatable.ts";
import type { Fields } from "./common-fields.ts";

/**
 * Matches a process and a type in brackets, perhaps within an outer list. Its groups are that list and the type's
 * colon.
 */
const FIRST_ROW = /^([[(]\s*)?\[\s*(?:-?\d+|:[\w-]+|["'][\w-]+["'])[\s,]+(?:(:)|["']:?)(?:invoke|ok|fail|info)\b/;

const TYPE = /^:?(?:invoke|ok|fail|info)$/;

/** Tells whether a history lists its entries as rows, such as [0 :invoke :write 1] in Knossos's older files. */
export function rowSyntaxOf(text: string): { readonly isEdn: boolean; readonly isListed: boolean } | undefined {
  const match = FIRST_ROW.exec(text);
  return match === null ? undefined : { isEdn: match[2] !== undefined, isListed: match[1] !== undefined };
}

/** Returns whether data is a row, rather than a list of entries. */
export function isRow(data: unknown): data is readonly unknown[] {
  return Array.isArray(data) && typeof data[1] === "string" && TYPE.test(data[1]);
}

/**
 * Converts a row to an entry.
 *
 * @throws HistoryFormatError if the row has extra elements, which might be a key or a time
 */
export function entryOfRow(row: readonly unknown[], line: number): Fields {
  const [process, type, f, value, error] = row;
  const mayHaveError = /fail|info/.test(String(type));
  if (row.length <= (mayHaveError ? 5 : 4)) return { process, type, f, value, error };
  throw new HistoryFormatError(
    line,
    msg`the operations are lists, whose parts have no names: write each as a map with process, type, f and value`,
  );
}
