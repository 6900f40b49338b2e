// @module-tag slow
import { expect, onTestFinished, test, vi } from "vitest";
import { RetainedTrace } from "../../../sim/trace.ts";
import { runDesign, storeWith } from "./support.ts";

const talkative = storeWith((_, log) => {
  if (log.entries.length > 0) return;
  console.time("step");
  console.log("first %s", "write", { at: new Date(0), seen: new Set([1]) });
  console.error("two\nlines");
  console.count();
  console.assert(true, "never printed");
  process.stdout.write("\u001B[31mfrom a logger\u001B[0m\n");
  console.timeEnd("step");
});

test("each printed line is one event of its node", async () => {
  const trace = new RetainedTrace();
  await runDesign(talkative, { trace });
  const logged = trace.records.filter(({ data }) => data.kind === "program-logged");
  expect(logged.map(({ host, data }) => [host, data["line"], data["level"]])).toEqual([
    ["node-1", "first write { at: 1970-01-01T00:00:00.000Z, seen: Set(1) { 1 } }", undefined],
    ["node-1", "two", "error"],
    ["node-1", "lines", "error"],
    ["node-1", "default: 1", undefined],
    ["node-1", "from a logger", undefined],
    ["node-1", "step: 0.000ms", undefined],
  ]);
});

test("printing changes no run, and reaches the real console only outside runs", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const { fingerprint, nodeDigest } = await runDesign(storeWith(() => undefined));
  expect(await runDesign(talkative)).toMatchObject({ fingerprint, nodeDigest });
  expect(await runDesign(talkative, { trace: new RetainedTrace() })).toMatchObject({ fingerprint, nodeDigest });
  console.log("afterwards");
  expect(log.mock.calls).toEqual([["afterwards"]]);
});
