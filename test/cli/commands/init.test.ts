import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { answer, bundled } from "../support/faultline.ts";

const ROOT = join(import.meta.dirname, "../../..");
const WORKFLOW = ".github/workflows/faultline.yml";
const home = mkdtempSync(join(tmpdir(), "faultline-init-"));
afterAll(() => rmSync(home, { recursive: true }));

const newFolder = (): string => mkdtempSync(join(home, "project-"));
const read = (...parts: string[]): string => readFileSync(join(...parts), "utf8");

test("writes four files into a new folder, and says what to do next", async () => {
  const folder = join(newFolder(), "new");
  const { code, out } = await answer(`init ${folder}`);
  expect(code).toBe(0);
  expect(readdirSync(folder).sort()).toEqual([".github", "design.mjs", "design.test.mjs", "scenario.mjs"]);
  expect(read(folder, WORKFLOW)).toContain("--topology ./design.mjs");
  expect(out).toContain(`cd ${folder}\n`);
  expect(out).toContain("npx vitest run design.test.mjs");
});

test("its design is the first one of the guide, and has one line to break", async () => {
  const folder = newFolder();
  await answer(`init ${folder}`);
  const design = read(folder, "design.mjs");
  expect(read(ROOT, "docs/writing-a-design.md")).toContain(`js\n${design}\`\`\``);
  expect(design.match(/BREAK ME/g)).toHaveLength(1);
});

test.each([
  ["a file", (path: string) => writeFileSync(path, "mine")],
  ["a folder", (path: string) => mkdirSync(path)],
  ["a link to nowhere", (path: string) => symlinkSync(`${path}.missing`, path)],
])("writes nothing if %s has the name of one of its files", async (_, create) => {
  const folder = newFolder();
  create(join(folder, "design.test.mjs"));
  const { code, err } = await answer(`init ${folder}`);
  expect(code).toBe(254);
  expect(err).toMatch(/nothing was written.*design\.test\.mjs/);
  expect(readdirSync(folder)).toEqual(["design.test.mjs"]);
});

test("takes back what it has written if its last file cannot be written", async () => {
  const folder = newFolder();
  symlinkSync(join(folder, "missing"), join(folder, ".github"));
  const { code, err } = await answer(`init ${folder}`);
  expect(code).toBe(255);
  expect(err).toContain("faultline.yml");
  expect(readdirSync(folder)).toEqual([".github"]);
});

test("for a subfolder of a project, it puts the workflow where GitHub looks", async () => {
  await bundled();
  const cwd = newFolder();
  writeFileSync(join(cwd, "package.json"), "{}");
  const { status } = spawnSync(process.execPath, [join(ROOT, "cli/faultline.js"), "init", "test/my design"], { cwd });
  expect(status).toBe(0);
  expect(readdirSync(join(cwd, "test/my design"))).not.toContain(".github");
  expect(read(cwd, WORKFLOW).match(/working-directory: .*/g)).toEqual(
    Array(2).fill('working-directory: "test/my design"'),
  );
});
