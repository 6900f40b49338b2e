// @module-tag slow
import { expect, test } from "vitest";
import { thisThread } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { designOf, storeSource } from "../../programs/node/hosted/support.ts";

test("a server that does not recover from a torn write still gets items for its writes", async () => {
  const start = `for (const line of fs.readFileSync("/data/log", "utf8").split("\\n").slice(1)) JSON.parse(line)`;
  const { phases } = await profileDesign(checkedTopology("store", designOf(storeSource({ start }))), thisThread);
  expect(phases.phases.map(({ kind }) => kind)).toEqual(["first-start", "write", "recovery"]);
});
