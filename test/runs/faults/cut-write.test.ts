// @module-tag slow
import { expect, test } from "vitest";
import { WRITE_CUT } from "../../../runs/faults/trigger.ts";
import { CUT_BETWEEN_PAGES } from "../../../scenarios/checklist/activities.ts";
import { O } from "../../../programs/linux/abi/flags.ts";
import { designScriptedStore } from "../../programs/linux/support/scripted-store.ts";
import { fault, run } from "../../programs/node/hosted/support.ts";

test("a native program never sees the result of a write that a kill has cut", async () => {
  const counts: number[] = [];
  const design = designScriptedStore({
    *serve(thread, key) {
      if (key !== "k2") return;
      const file = yield* thread.call("open", "journal", O.WRONLY | O.CREAT, 0o600);
      counts.push(yield* thread.call("write", file, Buffer.alloc(6000), 6000));
    },
  });
  const { faults } = await run(design, [fault(19, 5, CUT_BETWEEN_PAGES), fault(19, 5, { kind: "kill" }, WRITE_CUT)]);
  expect(faults.map(({ fate }) => fate)).toEqual(["fired", "fired"]);
  expect(new Set(counts)).toEqual(new Set([6000]));
});
