import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { msg } from "../../host/text/translatable.ts";
import { contentErrorsChinese, translated } from "../../messages/translated.ts";

const root = join(import.meta.dirname, "../..");

/** Returns the templates of all sentences that the sources can say. */
function templates(): string[] {
  const found = new Set<string>();
  const visit = (node: ts.Node): void => {
    if (ts.isTaggedTemplateExpression(node) && node.tag.getText() === "msg") {
      const { template } = node;
      const parts = ts.isNoSubstitutionTemplateLiteral(template)
        ? [template.text]
        : [template.head.text, ...template.templateSpans.map(({ literal }) => literal.text)];
      found.add(parts.reduce((whole, part, at) => `${whole}{${at}}${part}`));
    }
    node.forEachChild(visit);
  };
  for (const folder of [
    "checkers",
    "runs",
    "scenarios",
    "terminal",
    "files",
    "programs",
    "loading",
    "hunt",
    "library",
    "cli",
  ]) {
    for (const file of readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })) {
      if (!file.endsWith(".ts")) continue;
      visit(ts.createSourceFile(file, readFileSync(join(root, folder, file), "utf8"), ts.ScriptTarget.Latest, true));
    }
  }
  return [...found];
}

const placeholders = (text: string): string[] => (text.match(/\{\d+\}/g) ?? []).sort();

test("every sentence has a Chinese translation with the same values", { tags: ["slow"] }, () => {
  const all = templates();
  expect(all.length).toBeGreaterThan(80);
  expect(all.filter((template) => !contentErrorsChinese.has(template))).toEqual([]);
  expect([...contentErrorsChinese.keys()].filter((template) => !all.includes(template))).toEqual([]);
  for (const [template, chinese] of contentErrorsChinese) {
    expect(placeholders(chinese), template).toEqual(placeholders(template));
  }
});

test("sentences within a sentence are translated too", () => {
  const error = msg`line ${3}: ${msg`${"x"} must be followed by a value`}`;
  expect(translated(error, "en")).toBe("line 3: x must be followed by a value");
  expect(translated(error, "zh-CN")).toBe("第 3 行：x 之后应有一个值");
});
