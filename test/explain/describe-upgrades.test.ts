import { expect, test } from "vitest";
import { describeUpgrades } from "../../explain/describe-upgrades.ts";

test("the counts are told with what the new build had replaced", () => {
  const texts = [
    [0, 0, 0, 0],
    [1, 1, 0, 0],
    [3, 0, 2, 0],
    [3, 2, 1, 0],
  ].map(([upgrades, rollbacks, upgradesWithCleanup, rollbacksAfterCleanup]) =>
    describeUpgrades({ upgrades, rollbacks, upgradesWithCleanup, rollbacksAfterCleanup }, "en"),
  );
  expect(texts).toMatchInlineSnapshot(`
    [
      "no upgrade and no rollback took place",
      "1 upgrade and 1 rollback took place; the new build never replaced a file while it served",
      "3 upgrades and no rollback took place; the new build replaced a file after 2 upgrades",
      "3 upgrades and 2 rollbacks took place; the new build replaced a file after 1 upgrade, and before no rollback",
    ]
  `);
});
