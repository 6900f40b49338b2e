// @module-tag posix
import {
  existsSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { commands } from "../../cli/commands/all.ts";
import { refuseOutputAsInput, withOutputs } from "../../files/command-outputs.ts";
import { allOptions } from "../../terminal/syntax.ts";
import { UsageError } from "../../terminal/usage-error.ts";
import { answer, bundled, faultline } from "../cli/support/faultline.ts";
import { saying } from "../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-outputs-"));
const FILES = {
  "design.mjs": "export default {};\n",
  "scenario.mjs": 'import "./empty.mjs";\nexport default {};\n',
  "empty.mjs": "",
  "redis.conf": "appendonly yes\n",
  "package.json": '{ "name": "mine" }\n',
  "case.json": '{ "schema": 1, "plan": { "topology": "single" } }\n',
  "part.blob": '{"format":"faultline-blob"}\n',
  "report.html": "<!doctype html>\n<html><h1>My own page</h1></html>\n",
  "report.json": '{"format":"faultline-report"}\n',
};
const inFolder = (words: string): string => words.replaceAll("~", folder);

beforeAll(async () => {
  for (const [name, content] of Object.entries(FILES)) writeFileSync(join(folder, name), content);
  symlinkSync("design.mjs", join(folder, "symbolic"));
  symlinkSync("new", join(folder, "dangling"));
  symlinkSync(".", join(folder, "here"));
  linkSync(join(folder, "design.mjs"), join(folder, "hard"));
  linkSync(join(folder, "empty.mjs"), join(folder, "hard-empty"));
  await bundled();
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

function expectUnchanged(): void {
  for (const [name, content] of Object.entries(FILES)) expect(readFileSync(join(folder, name), "utf8")).toBe(content);
  expect(existsSync(join(folder, "new"))).toBe(false);
}

test.each([
  ["hunt ~/design.mjs --runs 2 --blob ~/design.mjs", "output-foreign"],
  ["hunt ~/design.mjs --runs 2 --reporter json=~/design.mjs", "output-foreign"],
  ["hunt ~/design.mjs --runs 2 --reporter list=~/symbolic", "output-foreign"],
  ["hunt ~/design.mjs --runs 2 --reporter junit=~/hard", "output-foreign"],
  ["hunt ~/design.mjs --runs 2 --reporter github=~/redis.conf", "output-foreign"],
  ["run ~/scenario.mjs --seed 1 --blob ~/scenario.mjs", "output-foreign"],
  ["run register --seed 1 --reporter json=~/package.json", "output-foreign"],
  ["run --cases ~ --reporter json=~/case.json", "output-foreign"],
  ["merge ~/part.blob --reporter json=~/part.blob", "output-foreign"],
  ["replay ~/case.json --history ~/case.json", "output-foreign"],
  ["shrink ~/case.json --out ~/design.mjs", "output-foreign"],
  ["report ~/report.json --out ~/report.json", "output-foreign"],
  ["crash ~/design.mjs --reporter html=~/design.mjs", "output-foreign"],
  ["start --out ~", "output-foreign"],
  ["run ~/empty.mjs --blob ~/hard-empty", "output-is-input"],
  ["run register --seed 1 --blob ~/new --resume ~/here/new", "output-twice"],
  ["hunt single --runs 1 --blob ~/dangling --reporter json=~/new", "output-twice"],
  ["crash ~/design.mjs --reporter html=~/new --reporter junit=~/./new", "output-twice"],
  ["replay register --seed 1 --history ~/new --files ~/new", "output-twice"],
] as const)("%s is refused before any work", async (words, reason) => {
  expect(await answer(inFolder(words))).toEqual({
    code: 254,
    out: "",
    err: expect.stringMatching(saying(reason)) as unknown,
  });
  expectUnchanged();
});

test("an imported module is an input, even if it is empty", { tags: ["slow"] }, async () => {
  const outcome = await faultline(inFolder("run ~/scenario.mjs --reporter json=~/empty.mjs"));
  expect(outcome).toEqual({ code: 254, out: "", err: expect.stringMatching(saying("output-is-input")) as unknown });
  expectUnchanged();
});

const everyReporter = (command: string): string =>
  ["list", "dot", "html", "json", "junit", "github"].map((name) => `--reporter ${name}=~/${command}/${name}`).join(" ");

test.each([
  `run register --design single --seed 1 --workers 1 --blob ~/run/blob ${everyReporter("run")}`,
  `hunt single --runs 20 --seed 1 --workers 1 --blob ~/hunt/blob ${everyReporter("hunt")}`,
  "replay register --design single --seed 1 --history ~/history",
])("a command replaces its own outputs: %s", { tags: ["slow"] }, async (words) => {
  expect((await faultline(inFolder(words))).code).toBe(0);
  expect((await faultline(inFolder(words))).code).toBe(0);
});

test("a file that has the former inode of a replaced output may be read", async () => {
  const [path, former] = [join(folder, "replaced.json"), join(folder, "former.json")];
  writeFileSync(path, FILES["report.json"]);
  await withOutputs([{ option: "--out", path, kind: "report" }], async () => {
    renameSync(path, former);
    writeFileSync(path, FILES["report.json"]);
    expect(() => refuseOutputAsInput(former)).not.toThrow();
    expect(() => refuseOutputAsInput(path)).toThrow(UsageError);
  });
});

test("every option that names a path says what it writes, or is known to only read", { tags: ["slow"] }, async () => {
  const read = new Set<string>();
  for (const load of commands.values()) {
    for (const [name, { value = "", writes }] of allOptions(await load()))
      if (writes === undefined && /FILE|FOLDER|PATH|\.json/.test(value)) read.add(name);
  }
  expect([...read].sort()).toEqual(["from", "known", "measurements", "platform", "report", "rot", "system"]);
});
