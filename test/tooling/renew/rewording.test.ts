// @module-tag slow
import { expect, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { claims } from "../../../tooling/renew/claims.js";
import { docs } from "../../../tooling/renew/docs.js";
import { figures } from "../../../tooling/renew/figures.js";
import { compiledGuides, guides } from "../../../tooling/renew/guides.js";
import { withDescription, withIntroduction } from "../../../tooling/renew/introduction.js";
import { listSnapshotTests, snapshots } from "../../../tooling/renew/snapshots.js";

test("a change to the messages renews what quotes them, and measures no figure or claim again", () => {
  const steps = Object.entries({ figures, claims, guides, docs, snapshots, compiledGuides });
  const affected = steps.filter(([, { files }]) => files.some((path) => path.startsWith("messages")));
  expect(affected.map(([name]) => name)).toEqual(["guides", "docs", "snapshots", "compiledGuides"]);
});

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
