// @module-tag slow
import { afterEach, expect, test, vi } from "vitest";
import { crashTest } from "../../programs/crash/index.ts";
import { SimulatorAssertionError } from "../../sim/assertion.ts";
import { AssertionFailure } from "../../sim/failure.ts";
import { UnsyncedData } from "../../sim/fs/unsynced-data.ts";
import { storeThat, ways } from "../programs/crash/support/stores.ts";
import { designOf, run, storeSource } from "../programs/node/hosted/support.ts";
import { outputOf, script } from "../programs/node/support/programs.ts";
import { logStore, writesUnder } from "./support/log-store.ts";
import { runOn } from "./support/scripted.ts";

afterEach(() => void vi.restoreAllMocks());

/** Plants a bug in the simulator: a sync writes nothing. */
const breakSyncs = () => vi.spyOn(UnsyncedData.prototype, "settle").mockReturnValue([]);

const UNJUDGED = {
  verdict: "failed",
  findings: [],
  failure: { message: expect.stringContaining("a bug of Faultline") as unknown },
};

test.each(["acknowledge", "stop"] as const)(
  "a run in which the simulator breaks its rule cannot be judged, whatever a model does on an error: %s",
  async (onError) => {
    breakSyncs();
    expect(await runOn(logStore({ onError }), writesUnder())).toMatchObject(UNJUDGED);
  },
);

test.each([
  "fs.writeFileSync(log, line); fs.fsyncSync(log); answer();",
  "fs.writeFileSync(log, line); try { fs.fsyncSync(log); } catch {} answer();",
])("the same holds inside a system call of a server: %s", async (save) => {
  breakSyncs();
  expect(await run(designOf(storeSource({ save })))).toMatchObject(UNJUDGED);
});

test("a test of Node programs throws our error, and does not pass or blame a program", async () => {
  breakSyncs();
  const program = script('try { require("node:fs").writeFileSync("log", "data", { flush: true }); } catch {}');
  await expect(outputOf(program)).rejects.toThrow(AssertionFailure);
});

test("so does a crash test", async () => {
  breakSyncs();
  await expect(crashTest(storeThat(ways.syncsAll))).rejects.toThrow(SimulatorAssertionError);
});
