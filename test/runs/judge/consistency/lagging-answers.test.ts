import { expect, test } from "vitest";
import type { Evidence } from "../../../../runs/judge/evidence.ts";
import { laggingAnswers } from "../../../../runs/judge/consistency/lagging-answers.ts";
import type { RecordedOperation } from "../../../../runs/clients/operation-log.ts";
import { positionOf } from "../../../../topologies/operations/position.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import { shardedWalStream } from "../../../../topologies/sharded/wal-stream/sharded-wal-stream.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { walStreamSemi } from "../../../../topologies/wal-stream/wal-stream.ts";
import { recorded } from "../../support/recorded.ts";

/** A write of entry 5 ends at 20. Reports whether a read of a set that begins at 50 and includes only entry 4 is found. */
function isFound(topology: Topology, read: Partial<RecordedOperation>, observed: readonly object[] = []): boolean {
  const operations = recorded(
    [
      { time: 10, type: "invoke", process: 0, f: "write", key: "k", value: "a" },
      { time: 20, type: "ok", process: 0, f: "write", key: "k", value: "a" },
      { time: 50, type: "invoke", process: 1, f: "read-set", key: "s", value: null },
      { time: 60, type: "ok", process: 1, f: "read-set", key: "s", value: [] },
    ],
    ({ index }) => (index === 0 ? { position: positionOf(1, 5) } : { position: positionOf(1, 4), ...read }),
  );
  return laggingAnswers({ topology, operations, observed } as unknown as Evidence).length > 0;
}

test("a linearizable read covers every earlier answer, whatever its kind and key", () => {
  expect(isFound(raftReadIndex, { role: "replica" })).toBe(true);
  expect(isFound(walStreamSemi, {})).toBe(true);
  expect(isFound(walStreamSemi, { position: positionOf(1, 5) })).toBe(false);
  expect(isFound(walStreamSemi, { invoked: 15 })).toBe(false);
});

test("a read of a replica covers only what it asks for", () => {
  const asking = (read: Partial<RecordedOperation>): boolean => isFound(walStreamSemi, { role: "replica", ...read });
  expect(asking({})).toBe(false);
  expect([asking({ fresh: "session" }), asking({ fresh: "session", process: 0 })]).toEqual([false, true]);
  expect([asking({ fresh: 30 }), asking({ fresh: 29 })]).toEqual([false, true]);
});

test("positions of other groups, other epochs, or an epoch that began twice say nothing", () => {
  const began = { data: { kind: "epoch-began", epoch: 1, after: 0 } };
  expect(isFound(shardedWalStream, {})).toBe(false);
  expect(isFound(walStreamSemi, { position: positionOf(0, 4) })).toBe(false);
  expect([isFound(walStreamSemi, {}, [began]), isFound(walStreamSemi, {}, [began, began])]).toEqual([true, false]);
});
