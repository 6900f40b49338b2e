import { h } from "preact";
import { expect, test } from "vitest";
import { say } from "../messages/render.ts";
import { Footer } from "../report-ui/shell/app.tsx";
import { readPage } from "../tooling/manual/pages.js";
import { answer } from "./cli/support/faultline.ts";
import { draw } from "./report-ui/support/drawn.ts";

/** Line breaks depend on the width, and in Chinese they stand for no space. */
const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, "");

test.each([
  ["en", "README.md"],
  ["zh-CN", "README.zh-CN.md"],
] as const)("in %s, %s, the help and the report page introduce Faultline alike", async (language, readme) => {
  const [, , introduction = ""] = readPage(readme).split("\n\n");
  const [help = ""] = (await answer(`--help --lang ${language}`)).out.split("\n\n");
  const footer = draw(h(Footer, {}), "#comparison", language).all(".page-about")[0].text;
  const [firstSentence] = withoutSpaces(introduction).split(/(?<=[.。])/);
  expect([withoutSpaces(help), withoutSpaces(footer)]).toEqual([firstSentence, firstSentence]);
});

test("the package's description is the first sentence of the help", () => {
  expect(JSON.parse(readPage("package.json"))).toMatchObject({ description: say("en", "about-faultline") });
});
