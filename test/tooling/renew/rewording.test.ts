// @module-tag slow
import { expect, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { withDescription, withIntroduction } from "../../../tooling/renew/introduction.js";
import { listSnapshotTests } from "../../../tooling/renew/snapshots.js";

test("only the test files that have snapshots are run to renew them", () => {
  const files = listSnapshotTests();
  expect(files).toContain("test/explain/transcripts/transcripts.test.ts");
  expect(files).toContain("test/topologies/upgrade/upgrade.test.ts");
  expect(files).not.toContain("test/docs.test.ts");
});

test("the READMEs and the package's description get the first sentence of the help", () => {
  const sentence = say("en", "about-faultline");
  const readmeWith = (first: string): string => `# Faultline\n\nEnglish · 简体中文\n\n${first} It is small.\n`;
  const wrapped = readmeWith(sentence.replace(" ", "\n"));
  expect(withIntroduction(readmeWith("It tests\nsystems."), "en")).toBe(readmeWith(sentence));
  expect(withIntroduction(wrapped, "en")).toBe(wrapped);
  expect(JSON.parse(withDescription('{\n  "description": "Old.",\n  "name": "a"\n}'))).toEqual({
    description: sentence,
    name: "a",
  });
});
