/** The rule of every ledger: a test may pass only if all that it owes has happened at least once. */

/** One thing that a test owes. The ledger of runs has further kinds. */
export interface Row<Kind extends string = "control" | "final-read" | "setting"> {
  readonly kind: Kind;
  readonly name: string;
  /** Tells rows of one name apart. */
  readonly of?: string;
  /** Whether it has happened. */
  readonly done: boolean;
}

/** Joins the rows that are about the same thing, which is done if one of them says so. */
export function joinRows<Some extends Row<string>>(rows: readonly Some[]): Some[] {
  const joined = new Map<string, Some>();
  for (const row of rows) {
    const key = JSON.stringify([row.kind, row.name, row.of]);
    if (joined.get(key)?.done !== true) joined.set(key, row);
  }
  return [...joined.values()];
}

/** Returns what a test still owes. It may pass only if nothing is left. */
export function findOpenRows<Some extends Row<string>>(rows: readonly Some[] = []): Some[] {
  return joinRows(rows).filter(({ done }) => !done);
}
