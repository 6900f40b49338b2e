import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { looserNeeds, untestedRemedies, withChanges } from "../../../evaluation/choice/remedies.ts";
import { harmOfFailures } from "../../../evaluation/choice/several-failures.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { measured, named } from "../support/measured.ts";

test.each([
  ["single", 3, "8h", "no-copy-left"],
  ["wal-stream:standby", 5, "8h", "no-copy-left"],
  ["shared-disk:careful", 5, "8h", "no-copy-left"],
  ["wal-stream:semi", 5, "8h", "too-many-disks"],
  ["raft:read-index", 3, "8h", "too-many-disks"],
  ["raft:read-index", 4, "1min", "too-many-disks"],
  ["raft:read-index", 5, "1min", undefined],
  ["sharded:read-index", 5, "1min", undefined],
  ["sharded:read-index", 12, "1min", "too-many-disks"],
  ["object-store:writer", 3, "1min", "too-few-left"],
  ["object-store:backup", 3, "8h", undefined],
])("%s on %i machines with an RTO of %s has this harm from two failures: %s", (design, count, rto, harm) => {
  const { system } = readSystem({ machines: { count }, needs: { writesBackWithin: rto } });
  expect(harmOfFailures(named(design), system, 2)).toBe(harm);
});

test("three machines do not survive two failures, and Raft on five does", { tags: ["slow"] }, () => {
  const { system } = readSystem({ needs: { failures: 2 } });
  const asked = { ...SHIPPED["one-rack"], system };
  const choice = chooseDesign(MAIN_DESIGNS, asked);
  expect(choice.fitting).toEqual([]);
  expect(looserNeeds(choice, asked)[0]?.changes).toMatchObject([{ field: { path: "needs.failures" }, value: 1 }]);
  const [larger] = untestedRemedies(choice);
  const five = withChanges(system, larger.changes);
  expect(five.machines).toMatchObject({ count: 5, copies: 5 });
  const { fitting } = chooseDesign(MAIN_DESIGNS, measured({ [larger.design.id]: {} }, five));
  expect(fitting[0]?.topology.id).toBe("raft:read-index");
});
