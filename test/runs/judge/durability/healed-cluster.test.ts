import { describe, expect, test } from "vitest";
import type { HistoryEntry } from "../../../../checkers/history.ts";
import type { Evidence } from "../../../../runs/judge/evidence.ts";
import { undoneReads } from "../../../../runs/judge/durability/healed-cluster.ts";
import type { SyncMode } from "../../../../topologies/clients/client-interface.ts";
import { walStreamSemi } from "../../../../topologies/wal-stream/wal-stream.ts";
import { recorded } from "../../support/recorded.ts";

/** A writer that never gets an answer, a client that reads its value, and a final read after the healing. */
const history = (final: string | null): HistoryEntry[] =>
  (
    [
      ["invoke", 0, "write", "new", 10],
      ["invoke", 1, "read", null, 20],
      ["ok", 1, "read", "new", 30],
      ["info", 0, "write", "new", 40],
      ["invoke", 2, "read", null, 100],
      ["ok", 2, "read", final, 110],
    ] as const
  ).map(([type, process, f, value, time]) => ({ type, process, f, key: "k", value, time }));

function judged(final: string | null, asked?: SyncMode) {
  const entries = history(final);
  const evidence: Evidence = {
    topology: walStreamSemi,
    excuse: "nothing",
    operations: recorded(entries, () => ({ sync: asked })),
    observed: [],
    crashes: [],
    broken: [],
    faultFreeUntil: 0,
    clientsPaused: false,
    healing: { at: 90, recovered: 1, converged: 1, replicas: [] },
    clientsFinished: true,
    finished: true,
    time: 110,
    limit: 1000,
  };
  return undoneReads("semi", evidence);
}

describe("a read of a write that was never acknowledged", () => {
  test("is dirty if the write is missing at the end", () => {
    expect(judged(null)).toMatchObject([
      { kind: "dirty-read", operation: 1, related: [0], message: { params: { value: "new" } } },
    ]);
  });

  test("is fine if the write survived", () => {
    expect(judged("new")).toEqual([]);
  });

  test("is fine if the writer asked for a weaker acknowledgement than the mode provides", () => {
    expect(judged(null, "async")).toEqual([]);
  });
});
