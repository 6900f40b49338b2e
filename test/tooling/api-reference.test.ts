import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { markdownOf } from "../../tooling/api-reference.js";
import { MODULE_SOURCES } from "../../tooling/library-modules.js";
import { documentedExportsOf } from "../support/manual.js";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

test.each([
  { essentials: { renamed: "do something" }, sections: {} },
  { essentials: {}, sections: { Functions: ["renamed"] } },
])("a page cannot recommend or describe a name that its module does not export: %j", (names) => {
  const page = { purpose: "", guide: "", ...names };
  expect(() => markdownOf("test", page, [])).toThrow("faultline/test does not export renamed");
});

/** The names that the sources declare at the top of a file, whether they export them or not. */
function declaredNames(): Set<string> {
  const folders = [
    "checkers",
    "engine",
    "host",
    "library/test",
    "messages",
    "explain",
    "report",
    "hunt",
    "runs",
    "scenarios",
    "sim",
    "topologies",
  ];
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
  const comment = /\/\*[^]*?\*\/|\/\/ .*/g;
  const inComments = (blocks.match(comment) ?? [])
    .join("\n")
    .match(/(?<=`)[A-Z]\w+|\b[A-Z][a-z]+[A-Z]\w+|\b[A-Z]+_\w+/g);
  const code = blocks.replaceAll(comment, "").replaceAll(/"[^"\n]*"/g, "");
  const parameters: string[] = code.match(/(?<=[<,[]\s*)\w+(?= extends | = | in )/g) ?? [];
  const inCode = (code.match(/\b[A-Z]\w+\b(?!\??:)/g) ?? []).filter((name) => !parameters.includes(name));
  return [...new Set([...inCode, ...(inComments ?? [])])];
}

const { exports } = JSON.parse(read("package.json")) as { exports: object };
const MODULES = Object.keys(exports).flatMap((path) => (path === "./package.json" ? [] : basename(path)));
const sourceOf = (module: string): string => join(ROOT, MODULE_SOURCES[module] ?? "");
const pageOf = (module: string): string => read(`docs/api-${module}.md`);

test("each page has exactly the values and types that the compiler finds in its module", { tags: ["slow"] }, () => {
  const program = ts.createProgram(MODULES.map(sourceOf), { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  for (const module of MODULES) {
    const source = program.getSourceFile(sourceOf(module));
    const symbol = source && checker.getSymbolAtLocation(source);
    const names = symbol && checker.getExportsOfModule(symbol).map(({ name }) => name);
    expect(documentedExportsOf(module).sort(), module).toEqual(names?.sort());
  }
});

test.each(MODULES)("the page of faultline/%s has no missing types and no private members", (module) => {
  // The generator reads one file at a time, so it cannot infer a type that the source leaves out.
  expect(pageOf(module)).not.toMatch(/: any[;,)]/);
  expect(pageOf(module)).not.toMatch(/^ +(private |protected |#)/m);
});

// test/package/light-package.js imports each documented export from the installed package.
test.each(["topologies", "scenarios", "test"])(
  "the page of faultline/%s names nothing that cannot be imported",
  { tags: ["slow"] },
  (module) => {
    const ours = declaredNames();
    const exported = documentedExportsOf(module);
    const named = namesIn(pageOf(module)).filter((name) => ours.has(name));
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !exported.includes(name))).toEqual([]);
  },
);
