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

test("units, ranges and dependences are accepted, also if only their group keeps two extremes apart", () => {
  const settings = {
    size: { ...size, unit: "bytes", min: 1, max: 8, meaning: "the size of a file", level: "operator" },
    kept: { usual: 16, extremes: [2, 4], group: "log", unit: "bytes", above: { setting: "size", factor: 2 } },
    mode: { usual: "lazy", choices: ["lazy", "eager"] },
  };
  expect(load(settings)().settings).toEqual(settings);
});

test.each([
  [{ size: { usual: 8, unit: "seconds" } }, saying("topology-setting-form", { place: `${place}.unit` })],
  [{ size: { usual: true, min: 1 } }, saying("topology-setting-unfit", { place, field: "min" })],
  [{ size: { usual: 8, min: 9 } }, saying("error-setting-range", { name: "size", value: 8 })],
  [{ size: { usual: 8, min: 9, max: 7 } }, saying("error-setting-range", { name: "size" })],
  [{ size: { ...size, min: 2 } }, saying("error-setting-range", { name: "size", value: 1 })],
  [{ mode: { usual: "lazy", choices: ["eager"] } }, saying("error-setting-range", { name: "mode" })],
  [{ size: { usual: 8, above: { setting: "sise" } } }, saying("topology-setting-above", { other: "sise" })],
  [{ size, kept: { usual: 8, above: { setting: "size" } } }, saying("error-setting-above", { name: "kept" })],
  [
    { size, kept: { usual: 16, extremes: [4], above: { setting: "size" } } },
    saying("error-setting-above", { name: "kept", value: 4 }),
  ],
  [[size], saying("topology-settings")],
  [{ size: [1, 2] }, saying("topology-setting", { place })],
  [{ size: { extremes: [1] } }, saying("topology-setting", { place })],
  [{ size: { usual: 8, extremes: [] } }, saying("topology-setting-form", { place: `${place}.extremes` })],
  [{ size: { default: 8, extremes: [1] } }, saying("topology-setting-field", { place, field: "default" })],
  [{ size: { usual: 8, extremes: [-1] } }, saying("topology-setting-value", { place, input: -1 })],
  [{ size: { usual: 0.5, extremes: [1] } }, saying("topology-setting-value", { place, input: 0.5 })],
  [{ size: { usual: 8, extremes: [true] } }, saying("topology-setting-type", { place, input: "true" })],
  [{ size: { ...size, group: 1 } }, saying("topology-setting-form", { place: "settings.size.group" })],
  [
    { size, kept: { ...size, extremes: [1] } },
    saying("topology-setting-group", { place: "settings.kept", other: "size" }),
  ],
])("the settings %j are refused", (settings, words) => {
  expect(load(settings)).toThrow(saying("topology-file", { path: "./design.mjs" }));
  expect(load(settings)).toThrow(words);
});
