import { expect, test } from "vitest";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { designScriptedStore } from "../linux/support/scripted-store.ts";
import { designOf } from "../node/hosted/support.ts";

const listKinds = (options: object) => [...(designOf("", options).faultModel?.within.keys() ?? [])];

test("by default, only a program that can send datagrams must tolerate duplicates", () => {
  expect(designScriptedStore({}).faultModel?.within.has("duplication")).toBe(true);
  expect(listKinds({})).not.toContain("duplication");
});

test("withoutFaults removes its kinds from the default fault model, and those that they imply", () => {
  const left = listKinds({ withoutFaults: ["short-transfer", "reordering", "duplication"] });
  expect(listKinds({}).filter((kind) => !left.includes(kind))).toEqual([
    "reordering",
    "short-transfer",
    "late-packets",
  ]);
});

test("withoutFaults removes its kinds from a declared fault model too, and keeps the rest of that", () => {
  const faultModel = { ...tolerates("kill", "wipe"), keepsRunning: true };
  expect(designOf("", { faultModel, withoutFaults: ["wipe"] }).faultModel).toEqual({
    ...tolerates("kill"),
    keepsRunning: true,
  });
});

test.each([
  [{ withoutFaults: ["short-transfers"] }, /'withoutFaults' .* "short-transfers"; did you mean "short-transfer"/],
  [{ withoutFaults: ["bit-rot"] }, /'withoutFaults' .* "bit-rot", only kill, power-loss/],
  [{ withoutFaults: "kill" }, /'withoutFaults' must be a list/],
  [{ withoutFaults: ["kill"], faultModel: ["kill"] }, /'faultModel' must be/],
  [{ shortTransfers: true }, /'shortTransfers' must be "linux" or "posix"/],
])("%o is refused", (options, message) => {
  expect(() => listKinds(options)).toThrow(message);
});
