import { expect, test } from "vitest";
import { pairingOf } from "../../../report-ui/pair/pairing.ts";
import { recorded } from "../../report/support/recorded.ts";

test("a failed read is shown next to the same read with the remedy, which succeeds", { tags: ["slow"] }, async () => {
  const broken = await recorded("compaction-race", "shared-disk:as-written", 3);
  const repaired = await recorded("compaction-race", broken.story?.remedy?.topology ?? "", 3);
  const { by, sides } = pairingOf([broken, repaired]);
  const [left, right] = sides.map(
    ({ film, moment, operation }) => film.at(moment).clients.find(({ host }) => host === operation?.host)?.operation,
  );
  expect(by).toBe("operation");
  expect(left).toMatchObject({ op: "read", outcome: "failed" });
  expect(right).toMatchObject({ host: left?.host, op: "read", key: left?.key, outcome: "ok" });
});

test("a run does not differ from itself", async () => {
  const run = await recorded("register", "single", 2);
  expect(pairingOf([run, run]).by).toBe("nothing");
});
