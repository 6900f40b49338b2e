import { DatabaseClosedError, DatabaseFailedError, WriteBatch, type Database } from "../../engine/index.ts";
import { encodeKey } from "./database-content.ts";
import { problemOf, type Problem } from "./problem.ts";

const KEY = encodeKey("refused");

/** Calls that a database takes until it fails or is closed. */
const WORK: readonly ((database: Database) => unknown)[] = [
  (database) => database.put(KEY, KEY),
  (database) => database.delete(KEY),
  (database) => database.deleteRange(KEY, encodeKey("~")),
  (database) => database.write(new WriteBatch().delete(KEY)),
  (database) => database.flush(),
  (database) => database.compactRange(),
  (database) => database.verify(),
  (database) => database.checkpoint("/refused"),
];

/** Calls that a database takes until it is closed. */
const READS: typeof WORK = [
  (database) => database.get(KEY),
  (database) => database.iterator(),
  (database) => database.snapshot(),
];

/** Checks that a failed database refuses everything but reads. */
export async function acceptedByFailed(database: Database): Promise<Problem | undefined> {
  const isRefused = await areRefused(database, WORK, DatabaseFailedError);
  return isRefused ? undefined : problemOf("written-after-failure");
}

/** Checks that a closed database refuses everything. */
export async function acceptedByClosed(database: Database): Promise<Problem | undefined> {
  const isRefused = await areRefused(database, [...READS, ...WORK], DatabaseClosedError);
  return isRefused ? undefined : problemOf("still-usable");
}

async function areRefused(
  database: Database,
  calls: typeof WORK,
  reason: new (...args: never[]) => Error,
): Promise<boolean> {
  for (const call of calls) {
    try {
      await call(database);
      return false;
    } catch (error) {
      if (!(error instanceof reason)) return false;
    }
  }
  return true;
}
