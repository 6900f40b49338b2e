import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkFormat } from "../../tooling/check-format.js";

/** Checks files that have only these contents. */
function check(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), "faultline-format-"));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
  });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), content);
  return checkFormat(root);
}

const VALID = {
  "joined.ts": `export type Level =\n  ${["debug", "information", "warning", "error", "fatal"].map((level) => `"${level} messages"`).join(" | ")};\n`,
  "notes.md": "# Notes\n\n- one\n",
};

it("the format check accepts what Prettier writes", () => {
  expect(check(VALID)).toBe("");
});

it("the format check names every file that Prettier would change", () => {
  const problems = check({
    ...VALID,
    "spaces.ts": "export const  one = 1;\n",
    "list.md": "* one\n",
    "broken.ts": 'export type Level =\n  | "low"\n  | "high";\n',
  });
  expect(problems.match(/\w+\.(ts|md)/g)?.sort()).toEqual(["broken.ts", "list.md", "spaces.ts"]);
});

it("the format check reports a file that cannot be parsed", () => {
  expect(check({ "wrong.ts": "const = ;\n" })).toContain("wrong.ts");
});
