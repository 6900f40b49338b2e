import { expect, test } from "vitest";
import { checkedTopology } from "../../loading/load-topology.ts";
import { saying } from "../support/saying.ts";

const load = (settings: unknown) => () => checkedTopology("./design.mjs", { settings, serve() {} });
const size = { usual: 8, extremes: [1, 2], group: "log" };
const place = "settings.size";

test("plain values and settings with extremes are accepted", () => {
  const settings = { size, rate: 0.5, mode: { usual: "lazy", extremes: ["eager"] } };
  expect(load(settings)().settings).toEqual(settings);
});

test.each([
  [[size], saying("topology-settings")],
  [{ size: [1, 2] }, saying("topology-setting", { place })],
  [{ size: { extremes: [1] } }, saying("topology-setting", { place })],
  [{ size: { usual: 8, extremes: [] } }, saying("topology-setting", { place })],
  [{ size: { default: 8, extremes: [1] } }, saying("topology-setting-field", { place, field: "default" })],
  [{ size: { usual: 8, extremes: [-1] } }, saying("topology-setting-value", { place, input: -1 })],
  [{ size: { usual: 0.5, extremes: [1] } }, saying("topology-setting-value", { place, input: 0.5 })],
  [{ size: { usual: 8, extremes: [true] } }, saying("topology-setting-type", { place, input: "true" })],
  [{ size: { ...size, group: 1 } }, saying("topology-text", { place: "settings.size.group" })],
  [
    { size, kept: { ...size, extremes: [1] } },
    saying("topology-setting-group", { place: "settings.kept", other: "size" }),
  ],
])("the settings %j are refused", (settings, words) => {
  expect(load(settings)).toThrow(saying("topology-file", { path: "./design.mjs" }));
  expect(load(settings)).toThrow(words);
});
