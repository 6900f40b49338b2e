/** Finds the entries of a history in a value that holds all of them. */
import { HISTORY_NAMES } from "./syntax/lines-within.ts";
import { fieldFor, isOperation, plainName, roleOf, type Fields } from "./common-fields.ts";

const LIST_NAME = new RegExp(`^(?:${HISTORY_NAMES})$`, "i");

/** Returns the entries of a list, or of a map that holds one, such as Jepsen's test map; undefined for an entry. */
export function historyWithin(data: unknown): readonly unknown[] | undefined {
  if (Array.isArray(data)) return data as readonly unknown[];
  if (typeof data !== "object" || data === null || "process" in data) return undefined;
  if ("type" in data && typeof data.type !== "object") return undefined;
  // Most entries hold no list.
  if (!Object.values(data).some((value) => typeof value === "object" && value !== null)) return undefined;
  if ("history" in data) return Array.isArray(data.history) ? data.history : undefined;
  const lists = Object.entries(data).filter(
    ([name, value]) => LIST_NAME.test(name) && isHistory(value, !isOperation(data)),
  );
  return lists.length === 1 ? (lists[0]?.[1] as readonly unknown[]) : rowsOf(data as Fields);
}

/**
 * Returns whether a value lists entries, rather than the steps of a transaction.
 *
 * @param alone whether the map around it cannot be a transaction
 */
function isHistory(value: unknown, alone: boolean): boolean {
  const first: unknown = Array.isArray(value) ? value[0] : undefined;
  if (typeof first !== "object" || first === null || Array.isArray(first)) return false;
  if ("Call" in first || "call" in first || ("type" in first && (first.type === "invoke" || first.type === "ok")))
    return true;
  return alone && typeof fieldFor(first, "function") === "string" && isOperation(first);
}

/** Returns the rows of a table of operations that is written by columns, as pandas does; undefined if it is none. */
function rowsOf(table: Fields): readonly Fields[] | undefined {
  const { columns: names, data: rows } = table;
  if (Array.isArray(names) && Array.isArray(rows)) {
    return (rows as Fields[]).map((row) => Object.fromEntries(names.map((name, at) => [String(name), row[at]])));
  }
  const columns = Object.entries(table);
  const isTable =
    columns.length > 1 &&
    columns.every(([, column]) => typeof column === "object" && column !== null) &&
    columns.some(([name]) => plainName(name) === "type" || roleOf(name) === "function");
  if (!isTable) return undefined;
  return Object.keys(columns[0]?.[1] as object).map((row) =>
    Object.fromEntries(columns.map(([name, column]) => [name, (column as Fields)[row]])),
  );
}
