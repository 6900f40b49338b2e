import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import * as testing from "../../library/test/index.ts";
import * as scenarios from "../../scenarios/index.ts";
import { apiReference } from "../../tooling/api-reference.js";
import * as topologies from "../../topologies/index.ts";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

test("the API reference is current; if not, run `npm run renew`", { tags: ["slow"] }, async () => {
  for (const [path, text] of await apiReference()) expect(read(path), path).toBe(text);
});

/** The names that the sources declare at the top of a file, whether they export them or not. */
function declaredNames(): Set<string> {
  const folders = ["checkers", "engine", "host", "library/test", "report", "runs", "scenarios", "sim", "topologies"];
  const sources = folders.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts") && !file.endsWith(".d.ts"))
      .map((file) => read(join(folder, file))),
  );
  const declaration = /(?<=^(?:export )?(?:abstract )?(?:interface|type|class|const|enum) )[A-Z]\w+/gm;
  return new Set(sources.flatMap((source) => source.match(declaration) ?? []));
}

/** The types and constants that a page names: in its code, and in comments wherever they cannot be a plain word. */
function namesIn(page: string): string[] {
  const blocks = (page.match(/(?<=^```ts\n)[^]*?(?=^```)/gm) ?? []).join("\n");
  const comment = /\/\*[^]*?\*\//g;
  const inComments = (blocks.match(comment) ?? []).join("").match(/(?<=`)[A-Z]\w+|\b[A-Z][a-z]+[A-Z]\w+|\b[A-Z]+_\w+/g);
  const code = blocks.replaceAll(comment, "").replaceAll(/"[^"\n]*"/g, "");
  const parameters: string[] = code.match(/(?<=[<,[]\s*)\w+(?= extends | = | in )/g) ?? [];
  const inCode = (code.match(/\b[A-Z]\w+\b(?!\??:)/g) ?? []).filter((name) => !parameters.includes(name));
  return [...new Set([...inCode, ...(inComments ?? [])])];
}

describe.each([
  ["docs/api-topologies.md", topologies, []],
  ["docs/api-scenarios.md", scenarios, []],
  // The module exports these too, and the other two pages describe them.
  ["docs/api-test.md", testing, ["Design", "FindingKind", "Plan", "ScenarioFile"]],
])("%s", (path, module, passedOn: readonly string[]) => {
  test("has everything that the module exports, with its type", () => {
    const page = read(path);
    expect(Object.keys(module).filter((name) => !page.includes(`\n### ${name}\n`))).toEqual([]);
    // The generator reads one file at a time, so it cannot infer a type that the source leaves out.
    expect(page).not.toMatch(/: any[;,)]/);
  });

  // Only an export gets a heading. test/package/light-package.js imports each from the installed package.
  test("names nothing that cannot be imported", { tags: ["slow"] }, () => {
    const [page, ours] = [read(path), declaredNames()];
    const named = namesIn(page).filter((name) => ours.has(name));
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !page.includes(`\n### ${name}\n`) && !passedOn.includes(name))).toEqual([]);
  });
});
