// @module-tag slow
import { expect, test } from "vitest";
import { listTexts, stripCode } from "../../../tooling/renew/code.js";
import { digestInputs } from "../../../tooling/renew/sample.js";
import { listFiles } from "../../../tooling/renew/step.js";
import { STEPS } from "../../../tooling/renew/steps.js";

const plainSteps = [...STEPS].flatMap(([name, { inputs }]) => (inputs === undefined ? [] : [{ name, inputs }]));

function listStartedByFile(path: string): string[] {
  return plainSteps.filter(({ inputs }) => listFiles(inputs).includes(path)).map(({ name }) => name);
}

function listStartedBySample(part: string): string[] {
  return plainSteps
    .map(({ name, inputs }) => ({ name, inputs: { ...inputs, files: [] } }))
    .filter(({ inputs }) => digestInputs(inputs, { [part]: "before" }) !== digestInputs(inputs, { [part]: "after" }))
    .map(({ name }) => name);
}

const QUOTING = ["start", "guides", "tutorial", "docs", "snapshots"];

test("a comment, a type or the layout is no change of the code, but a value is", () => {
  const code = stripCode("a.ts", "export const limit = 1;");
  expect(stripCode("a.ts", "/** Why. */\nexport const limit: Count =\n  1; // More.\ntype Count = number;")).toBe(code);
  expect(stripCode("a.ts", "export const limit = 2;")).not.toBe(code);
});

test("a comment in a template is a change, because guides quote it", () => {
  expect(stripCode("store.mjs", "sync(); // BREAK ME")).not.toBe(stripCode("store.mjs", "sync();"));
});

test("the texts of a file are its sentences, and not its names or comments", () => {
  const source =
    '// A comment.\nexport const a = { name: "a-name", summary: "a summary", fail: (n) => `${n} is wrong` };';
  expect(listTexts("a.ts", source)).toEqual(["a summary", " is wrong"]);
});

test("simulated code starts a step only through the sample", () => {
  const paths = ["engine/base/options.ts", "runs/judge/judge.ts", "evaluation/choice/choose.ts", "engine/README.md"];
  expect(paths.flatMap(listStartedByFile)).toEqual([]);
});

test("other runs start every step", () => {
  expect(listStartedBySample("runs")).toEqual(plainSteps.map(({ name }) => name));
});

test("other wording starts only what quotes it", () => {
  expect(listStartedByFile("messages/en/help.json")).toEqual(QUOTING);
  expect(listStartedByFile("messages/zh-CN/help.json")).toEqual(["guides", "docs", "snapshots"]);
  expect(listStartedBySample("texts")).toEqual(QUOTING);
  expect(listStartedBySample("api")).toEqual(["docs"]);
});

test("a new scenario renews the pages that list it, and measures no figure or claim again", () => {
  const started = listStartedBySample("catalogue");
  expect(started).toContain("docs");
  expect(started.filter((name) => name === "figures" || name === "claims")).toEqual([]);
});

test("no change starts a step that needs ffmpeg, a compiler or a database server", () => {
  const byName = [...STEPS].filter(([, { inputs }]) => inputs === undefined).map(([name]) => name);
  expect(byName).toEqual(["compiled-guides", "real-rows", "pictures", "tutorial-pictures"]);
});
