// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { clientDoing, planOf, write } from "../../../runs/support/scripted.ts";
import { planned } from "../../../runs/support/faulty-cluster.ts";
import { listFacts, told } from "../told.ts";

test("a model that is restored from a snapshot has not lost its synced write in a power loss", async () => {
  const plan = planOf([clientDoing("client", [write("k", "older"), write("k", "newer")])], {
    topology: "single",
    faults: [planned({ kind: "restore", age: 85 * MILLISECOND }, { at: 100, lasts: 10 })],
    healing: { after: SECOND, notBefore: SECOND, core: 0 },
    unbounded: true,
  });
  const { story } = await told(plan, "lost-writes");
  expect(listFacts(story).filter(({ kind }) => kind === "copies-lost")).toMatchObject([{ how: "restore" }]);
});
