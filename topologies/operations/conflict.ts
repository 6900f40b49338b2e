/** The code of an operation that a store has aborted because of a concurrent one. The operation had no effect. */
export const CONFLICT = "conflict";

/** The second code is the name of Maelstrom's error 30, which reports keep. */
export const CONFLICT_CODES: readonly string[] = [CONFLICT, "txn-conflict"];

export function isConflict(code = ""): boolean {
  return CONFLICT_CODES.includes(code);
}
