import { expect, test } from "vitest";
import { adoptionKeepsWrites } from "../../../../topologies/upgrade/checks/adoption-invariant.ts";
import { shardingInvariants } from "../../../../topologies/upgrade/checks/sharding-invariants.ts";
import { GROUP_NUMBER } from "../../../../topologies/upgrade/sharding-node.ts";
import { lastVerdict, withGroups, wrote } from "../../support/stored-groups.ts";
import { primary, violationOf } from "../../wal-stream/support/states.ts";

test("the shards together must have the data of the Raft group when clients are sent to them", () => {
  const at = (stage: string, second: Record<string, string>): unknown => {
    const groups = {
      [GROUP_NUMBER]: wrote(0, 9, { a: "1", z: "2" }),
      1: wrote(0, 3, { a: "1" }),
      2: wrote(0, 3, second),
    };
    return lastVerdict(shardingInvariants, "sharding-keeps-data", withGroups(groups, { stage }));
  };
  expect(at("closed", {})).toBeUndefined();
  expect(at("moved", { z: "2" })).toBeUndefined();
  expect(at("moved", {})).toEqual({ kind: "invariant-sharding-changed-data", key: "register z" });
});

test("replication must begin with the last write of the single node", () => {
  const alone = { a: { ...primary({}), fields: { sequence: 8 } } };
  expect(violationOf(adoptionKeepsWrites, alone, { a: primary({ start: 8 }) })).toBeUndefined();
  expect(violationOf(adoptionKeepsWrites, alone, { a: primary({ start: 7 }) })).toMatchObject({ place: 8, kept: 7 });
});
