import { expect, test } from "vitest";
import type { StoryRecord, StoryTrace } from "../../../../explain/facts/events.ts";
import { omitErrorsOfTransactions } from "../../../../explain/story/statements/failed-statement.ts";

const recordOf = (data: object) => ({ data }) as StoryRecord;

test("only lines that repeat the error of one transaction are left out of a log, in whatever language", () => {
  const replies = [
    { sqlState: "40001", sqlError: "kann Zugriff nicht serialisieren" },
    { sqlState: "XX001", sqlError: "invalid page in block 3" },
    { text: "ERROR 40001 an application's own text" },
  ];
  const trace = { records: replies.map((reply) => recordOf({ kind: "server-replied", ...reply })) };
  const statements = [{ text: "insert", request: {}, transaction: 0, sqlState: "23505", sqlError: "duplicate key" }];
  const databaseConnections = [{ client: "app", server: "db", address: "app:1", statements }];
  const kept = ["ERROR:  invalid page in block 3", "ERROR:  an application's own text", "ERROR:  deadlock detected"];
  const lines = ["FEHLER:  kann Zugriff nicht serialisieren", "ERROR:  duplicate key", ...kept];
  const left = omitErrorsOfTransactions(
    { trace: trace as unknown as StoryTrace, databaseConnections },
    lines.map((line) => recordOf({ kind: "program-logged", line })),
  );
  expect(left.map(({ data }) => data.line)).toEqual(kept);
});
