// @module-tag slow
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { failureOf, folderWith, outputOf, script, valueIn } from "./support/programs.ts";

test("modules of both formats behave as they do in Node", async () => {
  const file = join(
    folderWith({
      "main.mjs": `#!/usr/bin/env node
        import anonymous, { count, add, renamed, "a b" as spaced, swap, left } from "./counter.mjs"
        import * as all from "./barrel.mjs";
        import common, { named } from "./common.cjs";
        import { first } from "./cycle-a.mjs";
        import "./slow.mjs"; import "./fast.mjs";
        import data from "./data.json" with { type: "json" };
        import dual from "dual";
        import { basename } from "node:path";
        console.log(count, add(), count, all.count, renamed, spaced, anonymous.name);
        swap(); console.log(left, Object.keys(all).sort().join(), all.inner.count, all.named);
        console.log(named, common.isMain, common.text, first, data, dual, common.dual, common.required);
        console.log(basename(import.meta.url), basename(import.meta.filename), basename(import.meta.resolve("dual")));
        console.log((await common.later()).count, (await import("./" + "counter.mjs")) === all.inner, common.object.import());
        await import("missing").catch((error) => console.log(error.code));
        await import("./wrong.mjs").catch((error) => console.log(error.name));
        for (const attempt of [1, 2]) await import("./throws.mjs").catch((error) => console.log(error.message));`,
      "counter.mjs": `export let count = 0
        export function add() { { let count = 7; count++ } return count++ }
        export let [left, right] = [1, 2]
        export const swap = () => { [left, right] = [right, left] }
        const hidden = "h"; export { hidden as renamed, hidden as "a b" }
        export default class {}`,
      "barrel.mjs": `export * from "./counter.mjs"; export * as inner from "./counter.mjs"; export { named } from "./common.cjs";`,
      "common.cjs": `exports.named = "n"; exports.isMain = require.main === module; // import("nothing")
        exports.text = 'import("text")'; exports.object = { import() { return "method" } };
        exports.dual = require("dual"); exports.required = require("./counter.mjs").renamed;
        exports.later = () => import("./counter.mjs");`,
      "cycle-a.mjs": `import { second, read } from "./cycle-b.mjs"; export function early() { return "early" }
        export const late = "late"; export const first = second + read();`,
      "cycle-b.mjs": `import { early, late } from "./cycle-a.mjs"; export const second = early(), read = () => late;`,
      "slow.mjs": `await new Promise((resolve) => setTimeout(resolve, 5)); console.log("slow");`,
      "fast.mjs": `console.log("fast");`,
      "wrong.mjs": `import { nothing } from "./counter.mjs";`,
      "throws.mjs": `console.log("once"); throw new Error("thrown");`,
      "data.json": `{ "a": 1 }`,
      "node_modules/dual/package.json": `{ "exports": { "import": "./es.mjs", "require": "./common.js" } }`,
      "node_modules/dual/es.mjs": `export default "imported";`,
      "node_modules/dual/common.js": `module.exports = "required";`,
    }),
    "main.mjs",
  );
  const real = execFileSync(process.execPath, ["--no-warnings", file], { encoding: "utf8" });
  expect(await outputOf({ file })).toEqual(real.trimEnd().split("\n"));
});

test("TypeScript runs with enums, paths and imports that end in .js, and a crash names the line that was written", async () => {
  const folder = folderWith({
    "tsconfig.json": `{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }`,
    "main.ts": `import { Colour, type Shape } from "./colour.js";\nimport { twice } from "@/twice";
      interface Unused {\n  a: number;\n}\n\nconst shape: Shape = { colour: Colour.Green };
      console.log(twice(shape.colour), typeof __dirname);\n\nif (process.argv[2]) throw new Error("boom");`,
    "colour.ts": `export enum Colour { Red, Green }\nexport interface Shape { colour: Colour }`,
    "twice.ts": `exports.twice = (value: number): number => 2 * value;`,
  });
  const file = join(folder, "main.ts");
  expect(await outputOf({ file })).toEqual(["2 string"]);
  expect((await failureOf(outputOf({ file, args: ["crash"] }))).message).toContain(
    `a crashed: boom\n    at ${file}:10\n`,
  );
});

test("nodes share neither modules nor globals nor changes to Node's modules, and a restart begins anew", async () => {
  const node = script(`
    const fs = require("node:fs");
    console.log(typeof visitor, "visitor" in globalThis, fs.marked, process.env.NAME, process.argv.slice(2).join());
    globalThis.visitor = fs.marked = require("node:os").hostname();
    setInterval(() => console.log(visitor), 600);`);
  const nodes = { a: { ...node, env: { NAME: "x" }, args: ["1", "2"] }, b: node };
  const output = await valueIn((sim) => sim.restart("b").then(() => [sim.output("a"), sim.output("b")]), { nodes });
  const fresh = "undefined false undefined undefined ";
  expect(output).toEqual([
    ["undefined false undefined x 1,2", "a", "a", "a"],
    [fresh, "b", fresh, "b"],
  ]);
});

test("a module can be replaced, or made to seem missing", async () => {
  const node = script(
    `console.log(require("driver")); try { require("node:zlib") } catch ({ code }) { console.log(code) }`,
  );
  const modules = { driver: script(`module.exports = "fake"`).file, "node:zlib": false } as const;
  expect(await outputOf(node, { modules })).toEqual(["fake", "MODULE_NOT_FOUND"]);
});

test("sim.import gives each run its own copy of a module", async () => {
  const { file } = script(`let calls = 0; export const call = () => ++calls;`, "state.mjs");
  expect(await valueIn(async (sim) => (await sim.import<{ call(): number }>(file)).call(), { seeds: 3 })).toBe(1);
});

test("a file that has changed since the last test is read again", async () => {
  const node = script(`console.log("old")`);
  await outputOf(node);
  writeFileSync(node.file, `console.log("new")`);
  expect(await outputOf(node)).toEqual(["new"]);
});

/** A package that needs its addon, and says so in its own words, and one that works without it. */
const WITH_ADDONS = {
  "node_modules/native/index.js": `try { require("./build/fast.node") } catch { throw new Error("build me first") }`,
  "node_modules/native/build/fast.node": "",
  "node_modules/packer/index.js": `try { require("native"); exports.kind = "native" } catch { exports.kind = "plain" }`,
  "optional.cjs": `console.log(require("packer").kind); if (process.argv[2]) throw new Error("another reason");`,
  "required.cjs": `\nrequire("native");`,
  "required.mjs": `import "native";`,
  "stand-in.js": "",
};

test("a package works without its optional addon, which is not blamed for a later crash", async () => {
  const file = join(folderWith(WITH_ADDONS), "optional.cjs");
  expect(await outputOf({ file })).toEqual(["plain"]);
  expect((await failureOf(outputOf({ file, args: ["crash"] }))).cause).toMatchObject({ message: "another reason" });
});

test.each(["required.cjs", "required.mjs"])("%s needs an addon, and is told the option that cures it", async (name) => {
  const folder = folderWith(WITH_ADDONS);
  const node = { file: join(folder, name) };
  const { message, cause } = await failureOf(outputOf(node, { onCrash: "ignore" }));
  expect(cause).toMatchObject({ name: "NotSimulatedError" });
  expect(message).toContain(`modules: { "native": "./stand-in.js" }`);
  expect(await outputOf(node, { modules: { native: join(folder, "stand-in.js") } })).toEqual([]);
});

test("TypeScript may leave out extensions and attributes, pass on types, and import any property of CommonJS", async () => {
  const folder = folderWith({
    "main.mts": `import { port } from "./settings.json"; import { made } from "./folder"; console.log(port, made);
      export { Shape } from "./shape";`,
    "shape.ts": `export interface Shape {}\nexport const sides = 3;`,
    "settings.json": `{ "port": 80 }`,
    "folder/index.js": `Object.assign(exports, { made: true });`,
  });
  expect(await outputOf({ file: join(folder, "main.mts") })).toEqual(["80 true"]);
});

test("an import must name a file in a package in full, unless the package exports it", async () => {
  const folder = folderWith({
    "main.mjs": `for (const name of ["old", "old/part", "old/part.js", "new/part", "new/part.js"])
      console.log(await import(name).then(() => "found", ({ code }) => code));`,
    "node_modules/old/package.json": `{ "main": "part" }`,
    "node_modules/old/part.js": "",
    "node_modules/new/package.json": `{ "exports": { "./part": "./part.js" } }`,
    "node_modules/new/part.js": "",
  });
  const expected = ["found", "ERR_MODULE_NOT_FOUND", "found", "found", "ERR_PACKAGE_PATH_NOT_EXPORTED"];
  expect(await outputOf({ file: join(folder, "main.mjs") })).toEqual(expected);
});

/** Prints how loading a module ends. */
const attempt = (load: string): string =>
  `Promise.resolve().then(() => ${load}).then(() => console.log("loads"), (error) => console.log(error.code ?? error.name));`;

/** Programs whose result depends on the version of Node, or on a rule that bundlers do not have. */
const AS_THIS_NODE: Readonly<Record<string, Readonly<Record<string, string | Buffer>>>> = {
  "import.meta.main": { "main.mjs": `console.log(import.meta.main, "main" in import.meta);` },
  "an assertion in import()": { "main.mjs": attempt(`import("./data.json", { assert: { type: "json" } })`) },
  "an assertion in an import statement": {
    "main.mjs": attempt(`import("./old.mjs")`),
    "old.mjs": `import data from "./data.json" /* old */ assert { type: "json" };`,
  },
  "an unknown attribute": { "main.mjs": attempt(`import("./data.json", { with: { type: "json", lazy: "yes" } })`) },
  "an unknown type": { "main.mjs": attempt(`import("./data.json", { with: { type: "css" } })`) },
  "WebAssembly that exports a function of JavaScript again": {
    "main.mjs": attempt(`import("./a.wasm").then(({ g }) => g())`),
    "f.js": `exports.f = () => console.log("called");`,
    "a.wasm": Buffer.from("0061736d01000000010401600000020c01062e2f662e6a730166000007050101670000", "hex"),
  },
  "a name that the field imports lacks": {
    "main.mjs": attempt(`import("#missing")`),
    "package.json": `{ "imports": { "#a": "./a.js" } }`,
  },
  "the condition node-addons": {
    "main.mjs": `import which from "native"; console.log(which);`,
    "node_modules/native/package.json": `{ "exports": { "node-addons": "./addon.cjs", "default": "./plain.cjs" } }`,
    "node_modules/native/addon.cjs": `module.exports = "node-addons";`,
  },
  "require() of the ES module that is running": {
    "main.mjs": `import "./back.cjs";`,
    "back.cjs": `try { require("./main.mjs"); console.log("loads"); } catch ({ code }) { console.log(code); }`,
  },
  "require() of an ES module that imports its caller": {
    "main.mjs": attempt(`import("./caller.cjs")`),
    "caller.cjs": `require("./back.mjs");`,
    "back.mjs": `import "./caller.cjs";`,
  },
  "a file that declares __dirname": { "main.mjs": attempt(`import("./a.js")`), "a.js": `const __dirname = 1;` },
  "a file that awaits an argument": { "main.mjs": attempt(`import("./a.js")`), "a.js": `String(await 1);` },
  "a name that is only mentioned in CommonJS": {
    "main.mjs": attempt(`import("./a.mjs")`),
    "a.mjs": `import { hidden } from "./b.cjs";`,
    "b.cjs": `module.exports = { ...{ hidden: 1 } };`,
  },
  "messages, eval and the text of a function that name an import": {
    "main.mjs": `import path, { sep } from "node:path"
      const last = (path) => path.at(-1)
      path.join()
      for (const step of [
        () => new Function("return " + last)()("ab"), () => eval("sep"), () => sep.missing(), () => new sep(),
        () => import.meta.glob(), () => { [sep] = [1] }, () => { { var sep = 2 } return sep }, (a = sep) => { var sep; return a },
      ]) try { console.log(step()) } catch ({ message }) { console.log(message) }`,
  },
};

test.each(Object.entries(AS_THIS_NODE))("%s: as in the Node that runs the test", async (_, files) => {
  const file = join(folderWith({ "data.json": "1", ...files }), "main.mjs");
  const real = execFileSync(process.execPath, ["--no-warnings", file], { encoding: "utf8" });
  expect(await outputOf({ file })).toEqual(real.trimEnd().split("\n"));
});

test("an import of a module's source is refused", async () => {
  const { message } = await failureOf(outputOf(script(`import source code from "./a.wasm";`, "main.mjs")));
  expect(message).toMatch(/loaded .*main\.mjs, but "import source" is not simulated/);
});
