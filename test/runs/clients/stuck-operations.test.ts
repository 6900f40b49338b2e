// @module-tag slow
import { expect, test } from "vitest";
import { designOf, run, SAVE, storeSource } from "../../programs/node/hosted/support.ts";

test("a run is undecided if its program meets a limit of ours while an unanswered write is repeated", async () => {
  const save = `
    if (key !== "/k3") { ${SAVE.synchronous} }
    else if (!value.startsWith("v3|")) require("node:child_process").execSync("true");`;
  const { verdict, undecided } = await run(designOf(storeSource({ save })));
  expect(verdict).toBe("unknown");
  expect(undecided).toMatchObject([{ id: "unknown-program-stopped", params: { host: "n0" } }]);
});
