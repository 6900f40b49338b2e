// @module-tag posix
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RESTRICTED_GLOBALS, RESTRICTED_PROPERTIES } from "../../tooling/determinism-bans.js";
import { SIMULATED_FOLDERS } from "../../tooling/source-folders.js";

const root = join(import.meta.dirname, "../..");
const linter = join(root, "node_modules/oxlint/bin/oxlint");

describe("bans in simulated code", () => {
  /** The sources to lint, by path. They are linted together, because starting the linter takes longer than linting. */
  const sources = new Map<string, string>();
  const broken = new Map<string, string[]>();
  let tree: string;

  /** Has a source linted as part of a project. Returns a function that tells which bans it breaks, once for each place. */
  function lint(source: string, path = `engine/example-${sources.size}.ts`): () => readonly string[] {
    sources.set(path, source);
    return () => broken.get(path) ?? [];
  }

  beforeAll(() => {
    tree = mkdtempSync(join(tmpdir(), "faultline-bans-"));
    copyFileSync(join(root, ".oxlintrc.json"), join(tree, ".oxlintrc.json"));
    symlinkSync(join(root, "tooling"), join(tree, "tooling"));
    symlinkSync(join(root, "node_modules"), join(tree, "node_modules"));
    for (const [path, source] of sources) {
      mkdirSync(dirname(join(tree, path)), { recursive: true });
      writeFileSync(join(tree, path), source);
    }
    const { stdout } = spawnSync(process.execPath, [linter, "--format", "json", ...sources.keys()], {
      cwd: tree,
      encoding: "utf8",
    });
    const { diagnostics, number_of_files: count } = JSON.parse(stdout) as {
      diagnostics: readonly { message: string; code?: string; filename: string }[];
      number_of_files: number;
    };
    expect(count).toBe(sources.size);
    for (const { message, code, filename } of diagnostics) {
      if (code === undefined) throw new Error(`${filename} was not linted: ${message}`);
      const [, rule] = /^determinism\((.*)\)$/.exec(code) ?? [];
      if (rule === undefined) continue;
      // Every ban must name an alternative.
      expect(message).toMatch(/: [a-z]+ .*\.$|run in no settled order\.$|where they are used\.$/i);
      broken.set(filename, [...(broken.get(filename) ?? []), rule]);
    }
  });

  afterAll(() => {
    rmSync(tree, { recursive: true });
  });

  /** Defines a test for each source, which must break only this rule. */
  function forbid(rule: string, examples: readonly (readonly [what: string, source: string])[]): void {
    for (const [what, source] of examples) {
      const rules = lint(source);
      it(`forbid ${what}`, () => {
        expect(rules()).toEqual([rule]);
      });
    }
  }

  const ordinary = lint(`
      import { MILLISECOND } from "../host/time.ts";
      import tychei from "seedrandom/lib/tychei.js";
      export const LEVELS = [1, 10, 100] as const;
      export const NOTHING = new Uint8Array(0);
      const KNOWN: ReadonlySet<string> = new Set(["a"]);
      export const NAMES: ReadonlyMap<number, string> = new Map([[1, "one"]]);
      const table = makeTable();
      function makeTable(): Uint32Array {
        const filled = new Uint32Array(256);
        for (let index = 0; index < 256; index++) filled[index] = Math.imul(index, 3) >>> 0;
        return filled;
      }
      export class Store {
        static readonly version = 1;
        private readonly files = new Map<string, Uint8Array>();
        private count = 0;
        size(): number {
          this.count += Math.floor(Math.sqrt(this.files.size)) + 2 ** 32 + MILLISECOND + table.length;
          for (const name of Object.keys({ a: 1 })) if (KNOWN.has(name)) queueMicrotask(() => undefined);
          return this.count + tychei("seed").int32();
        }
      }
  `);

  it("allow ordinary code", () => {
    expect(ordinary()).toEqual([]);
  });

  it("include at least these features that differ between engines", () => {
    const names = [
      ...RESTRICTED_GLOBALS.map(({ name }) => name),
      ...RESTRICTED_PROPERTIES.map((p) => `${p.object}.${p.property}`),
    ];
    for (const name of [
      ..."Date performance setTimeout setInterval setImmediate crypto Intl WeakRef FinalizationRegistry process Buffer".split(
        " ",
      ),
      ..."Math.random Math.sin Math.cos Math.exp Math.log Math.pow Math.hypot Error.captureStackTrace".split(" "),
    ]) {
      expect(names).toContain(name);
    }
  });

  const used = (name: string): string => `export const used = () => ${name};`;
  forbid(
    "globals",
    RESTRICTED_GLOBALS.map(({ name }) => [`the global ${name}`, used(name)]),
  );
  forbid(
    "properties",
    RESTRICTED_PROPERTIES.map(({ object, property }) => [`${object}.${property}`, used(`${object}.${property}`)]),
  );
  forbid("properties", [
    ["destructuring Math", "export function f(): number { const { sin } = Math; return sin(1); }"],
    ["destructuring Math later", "export function f(sin: () => number): void { ({ sin } = Math); }"],
    ["a property by its quoted name", 'export const trace = () => Error["captureStackTrace"];'],
  ]);
  forbid("syntax", [
    ["a variable of a module", "let count = 0; export const next = () => ++count;"],
    ["an exported variable of a module", "export let count = 0; export const next = () => ++count;"],
    ["var", "var count = 0; export const next = () => ++count;"],
    ["a map of a module", "const cache = new Map<string, number>(); export const get = () => cache;"],
    ["an exported set of a module", "export const seen = new Set<string>();"],
    ["a typed array of a module", "export const scratch = new Uint8Array(64);"],
    ["a list of a module", "const pending: number[] = []; export const push = () => pending.push(1);"],
    ["an object of a module", "const cache: Record<string, number> = {}; export const get = () => cache;"],
    ["a static field that changes", "export class Store { static opened = 0; }"],
    ["a static collection", "export class Store { static readonly open = new Set<string>(); }"],
    ["for..in", "export function walk(object: object): void { for (const name in object) void name; }"],
    ["a private name", "export class Store { #count = 0; }"],
    ["a power with any exponent", "export const power = (x: number) => 2 ** x;"],
    ["a power with a fraction", "export const root = (x: number) => x ** 0.5;"],
    ["a power in place", "export const raise = (x: number, y: number) => { x **= y; return x; };"],
    ["localeCompare", 'export const order = (a: string) => a.localeCompare("b");'],
    ["toLocaleString", "export const print = (n: number) => n.toLocaleString();"],
    ["toLocaleUpperCase", "export const shout = (s: string) => s.toLocaleUpperCase();"],
    ["the stack of an error", "export const where = (error: Error) => error.stack;"],
    ["the name of a class", "export const kind = (value: object) => value.constructor.name;"],
    ["Math by computed name", "export const call = (name: 'sin') => Math[name](1);"],
    ["an import named at run time", "export const load = (name: string) => import(name);"],
    ["the module's own address", "export const here = () => import.meta.url;"],
  ]);
  forbid(
    "imports",
    ["node:fs", "node:crypto", "node:fs/promises", "fs", "crypto", "worker_threads"].map((name) => [
      `the import of ${name}`,
      `import * as all from "${name}"; export const used = () => all;`,
    ]),
  );
  forbid("imports", [
    ["passing on a module of Node", 'export { readFileSync } from "node:fs";'],
    ["passing on a whole module of Node", 'export * from "node:fs";'],
    ["loading a module of Node", 'export const load = () => import("node:fs");'],
  ]);

  for (const folder of [...SIMULATED_FOLDERS, "sim/fs", "topologies/raft", "scenarios/bugs"]) {
    const rules = lint("export const now = () => Date.now();", `${folder}/clock.ts`);
    it(`hold in ${folder}/`, () => {
      expect(rules()).toEqual(["globals"]);
    });
  }

  for (const folder of ["host/nodejs", "host/browser", "cli", "test/engine", "bench"]) {
    const rules = lint(
      'import * as fs from "node:fs"; export const now = () => [Date.now(), Math.random(), fs];',
      `${folder}/clock.ts`,
    );
    it(`do not hold in ${folder}/`, () => {
      expect(rules()).toEqual([]);
    });
  }

  // The comments of this file have lines of their own.
  const { overrides } = JSON.parse(
    readFileSync(join(root, ".oxlintrc.json"), "utf8").replaceAll(/^ *\/\/.*$/gm, ""),
  ) as {
    overrides: readonly { files: readonly string[]; rules: Readonly<Record<string, unknown>> }[];
  };
  for (const { files, rules } of overrides) {
    const lifted = Object.keys(rules).filter((rule) => rule.startsWith("determinism/") && rules[rule] === "off");
    if (lifted.length === 0) continue;
    for (const file of files) {
      const source = readFileSync(join(root, file), "utf8");
      const here = lint(source, file);
      const elsewhere = lint(
        source,
        file.replace(/[^/]+$/, (name) => `other-${name}`),
      );
      it(`are lifted for ${file}, which needs it`, () => {
        expect(here()).toEqual([]);
        expect([...new Set(elsewhere())].map((rule) => `determinism/${rule}`).sort()).toEqual(lifted.sort());
      });
    }
  }
});

describe("rules on promises and sorting", () => {
  it("report unhandled promises, misused promises, and numbers that are sorted as text", { tags: ["slow"] }, () => {
    const file = "test/tooling/fixtures/promises/promises.ts";
    const { stdout } = spawnSync(process.execPath, [linter, "--type-aware", "--no-ignore", "--format", "unix", file], {
      cwd: root,
      encoding: "utf8",
    });
    const reports = [...stdout.matchAll(/:(\d+):\d+: .*\((.*)\)\]$/gm)];
    expect(reports.map(([, line, rule]) => `${line} ${rule}`)).toEqual([
      "5 no-floating-promises",
      "9 no-misused-promises",
      "10 no-misused-promises",
      "10 no-unnecessary-condition",
      "14 require-array-sort-compare",
    ]);
  });
});
