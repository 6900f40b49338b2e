import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import * as testing from "../../library/test/index.ts";
import * as scenarios from "../../scenarios/index.ts";
import { apiReference } from "../../tooling/api-reference.js";
import * as topologies from "../../topologies/index.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");

test("the API reference is current; if not, run `npm run renew`", { tags: ["slow"] }, async () => {
  for (const [path, text] of await apiReference()) expect(read(path), path).toBe(text);
});

test.each([
  ["docs/api-topologies.md", topologies],
  ["docs/api-scenarios.md", scenarios],
  ["docs/api-test.md", testing],
])("%s has everything that the module exports, with its type", (path, module) => {
  const page = read(path);
  expect(Object.keys(module).filter((name) => !page.includes(`\n### ${name}\n`))).toEqual([]);
  // The generator reads one file at a time, so it cannot infer a type that the source leaves out.
  expect(page).not.toMatch(/: any[;,)]/);
});
