import { expect, test } from "vitest";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import {
  readsReleaseTables,
  replicasAreFresh,
  successorsArePromoted,
} from "../../../../topologies/shared-disk/checks/invariants.ts";
import { diskLeftovers } from "../../../../topologies/shared-disk/checks/leftovers.ts";
import { type Fields, violationOf } from "../../wal-stream/support/states.ts";

const primary = (fields: Fields): NodeState => ({ ready: true, role: "primary", fields: { epoch: 2, ...fields } });
const replica = (fields: Fields): NodeState => ({ ready: true, role: "replica", fields: { epoch: 2, ...fields } });

test("a node replaces another one as the primary only if it is promoted", () => {
  const claiming = (claimed: number, promoting = false): NodeState =>
    ({ ...replica({}), claimed, promoting }) as NodeState;
  const after = (next: Readonly<Record<string, NodeState>>): unknown =>
    violationOf(successorsArePromoted, { a: claiming(1), b: claiming(0) }, next);
  expect(after({ a: claiming(1), b: claiming(2, true) })).toBeUndefined();
  expect(after({ a: claiming(2) })).toBeUndefined();
  const taken = { kind: "invariant-not-promoted", host: "b", other: "a", epoch: 2 };
  expect(after({ a: claiming(1), b: claiming(2) })).toEqual(taken);
  // Whoever owned the epoch in between has not been seen.
  expect(after({ b: claiming(3) })).toBeUndefined();
});

test("a replica keeps no tables for reads that have ended", () => {
  expect(violationOf(readsReleaseTables, { a: primary({}), b: replica({ forgotten: 0 }) })).toBeUndefined();
  expect(violationOf(readsReleaseTables, { b: replica({ forgotten: 2 }) })).toEqual({
    kind: "invariant-tables-held",
    host: "b",
    versions: 2,
  });
});

test("files that nobody reads are left over, and databases of earlier epochs", () => {
  const left = (waiting: number, ...names: readonly string[]): unknown =>
    diskLeftovers(new Map(Object.entries({ a: primary({ waiting }), b: replica({}) })), names, "/epochs");
  expect(left(0, "000001.claim", "000002", "000002.claim", "a#1.1.7.tmp")).toEqual([]);
  expect(left(3, "000001", "000002")).toEqual([
    { kind: "leftover-files", host: "a", files: 3 },
    { kind: "leftover-copy", host: "a", path: "/epochs/000001" },
  ]);
});

test("a replica has what its primary had shown by the time up to which it knows everything", () => {
  const reading = (sequence: number): NodeState =>
    ({ ...replica({ sequence }), reader: { asOf: 2, now: 1 } }) as NodeState;
  const after = (sequence: number): unknown => {
    const nodes = { a: primary({ sequence: 9 }), b: reading(sequence) };
    return violationOf(replicasAreFresh, nodes, nodes);
  };
  expect(after(9)).toBeUndefined();
  expect(after(5)).toMatchObject({ kind: "invariant-not-fresh", applied: 5, needed: 9 });
});
