import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { pattern, saying } from "../../support/saying.ts";
import { bundled } from "../support/faultline.ts";
import { contentOf, PLAIN_ENVIRONMENT, scratchFolder, scratchRepository } from "../support/scratch-repository.ts";

const LAUNCHER = join(import.meta.dirname, "../../../cli/faultline.js");

/** Stands for every package manager. It runs the commit's "install.sh", and uses Git as the scripts of packages do. */
const MANAGER = `#!/bin/sh
set -e
git config core.hooksPath .husky && git read-tree --empty
mkdir -p node_modules/faultline/cli
echo "console.log('$(cat version)', '\${0##*/}', ...process.argv.slice(2))" > node_modules/faultline/cli/faultline.js
if [ -f install.sh ]; then . ./install.sh; fi
`;

/** A repository whose first commit has a project in the version "old". */
function project(files: Readonly<Record<string, string>> = { "package-lock.json": "" }) {
  const [repository, programs, cache] = [scratchRepository(), scratchFolder(), scratchFolder()];
  for (const name of ["npm", "pnpm", "yarn"]) writeFileSync(join(programs, name), MANAGER, { mode: 0o755 });
  const env = { ...PLAIN_ENVIRONMENT, PATH: [programs, process.env["PATH"]].join(delimiter), XDG_CACHE_HOME: cache };
  const run = (cwd: string, [program = "", ...words]: readonly string[], more = {}) =>
    spawnSync(program, words, { cwd, encoding: "utf8", env: { ...env, ...more } });
  const replay = (words: string, cwd = repository.top, more = {}) =>
    run(cwd, [process.execPath, LAUNCHER, "replay", ...words.split(" ")], more);
  const old = repository.commit("Add the project", { version: "old", ...files });
  repository.commit("Change it", { version: "new" });
  return { ...repository, old, cache, run, replay, cached: () => readdirSync(join(cache, "faultline/checkouts")) };
}

describe("replay --at-build", { tags: ["slow"] }, () => {
  beforeAll(bundled, 120_000);

  test("runs the command line of that commit, which another commit has replaced since", () => {
    const launcher = 'console.log("before", ...process.argv.slice(2));';
    const { old, commit, replay, cached } = project({
      "package.json": '{ "name": "faultline" }',
      "cli/faultline.js": launcher,
    });
    commit("Replace it", { "cli/faultline.js": "" });
    const [first, second] = [
      replay(`failover --seed 7 --at-build=${old}`),
      replay("failover --at-build HEAD~2 --seed 7"),
    ];
    expect([first.status, first.stdout]).toEqual([0, "before replay failover --seed 7\n"]);
    expect(first.stderr).toMatch(saying("replay-preparing"));
    expect([second.status, second.stdout, second.stderr]).toEqual([0, first.stdout, ""]);
    expect(cached()).toHaveLength(1);

    const unknown = replay("failover --at-build no-such-tag");
    expect([unknown.status, unknown.stdout]).toEqual([254, ""]);
    expect(unknown.stderr).toMatch(saying("error-no-commit", { commit: "no-such-tag" }));
    expect(unknown.stderr).not.toContain("--unshallow");
  });

  const command = `"${process.execPath}" "${LAUNCHER}" replay failover --at-build HEAD~1`;

  test("in a hook, leaves the user's commit as it is", () => {
    const { top, git, write, run } = project({ "package-lock.json": "", edited: "" });
    write(".git/hooks/pre-commit", `#!/bin/sh\n${command}`);
    write("edited", "edit");
    expect(run(top, ["git", "commit", "--all", "--message", "Edit"]).stderr).toContain("old npm replay failover");
    expect(git("show", "--name-only", "--format=%s")).toBe("Edit\n\nedited");
  });

  test("as an alias in a linked work tree, changes no file of the repository", () => {
    const [{ top, git, run }, linked] = [project(), scratchFolder()];
    git("worktree", "add", "-b", "work", linked);
    const before = [top, linked].map(contentOf);
    expect(run(linked, ["git", "-c", `alias.old=!${command}`, "old"]).stdout).toBe("old npm replay failover\n");
    expect([top, linked].map(contentOf)).toEqual(before);
  });

  test("does not install through a committed link to the user's packages", () => {
    const [{ top, commit, replay }, packages] = [project(), scratchFolder()];
    symlinkSync(packages, join(top, "node_modules"));
    commit("Add a link");
    expect([replay("failover --at-build HEAD").status, readdirSync(packages)]).toEqual([0, []]);
  });

  test("in a shallow clone, says how to get a commit, and takes one to which no branch leads", () => {
    const { top, old, replay } = project();
    const clone = scratchRepository("clone", "--depth=1", pathToFileURL(top).href);
    expect(replay(`failover --at-build ${old}`, clone.top).stderr).toContain("git fetch --unshallow");
    clone.git("fetch", "--depth=1", "origin", old);
    expect(replay("failover --at-build FETCH_HEAD", clone.top).stdout).toBe("old npm replay failover\n");
  });

  test(
    "installs each project of a monorepo with its own manager, also from a folder that is newer",
    { tags: ["long"] },
    () => {
      const { top, replay } = project({
        "a/pnpm-lock.yaml": "",
        "a/version": "a",
        "b/yarn.lock": "",
        "b/version": "b",
      });
      mkdirSync(join(top, "b/new"));
      const [a, b, neither] = ["a", "b/new", "."].map((each) => replay("failover --at-build HEAD", join(top, each)));
      expect([a?.stdout, b?.stdout]).toEqual(["a pnpm replay failover\n", "b yarn replay failover\n"]);
      expect(neither?.stderr).toMatch(saying("error-commit-without-lock"));
    },
  );

  test.each([
    [
      "fails",
      "echo no space left; exit 1",
      254,
      pattern`${saying("error-install", { command: "npm ci" })}\n {2}no space left`,
    ],
    ["installs no Faultline", "rm -r node_modules", 254, saying("error-commit-without-faultline")],
    ["is interrupted", "kill -INT $PPID; exec sleep 60", 130, saying("replay-preparing")],
    ["is killed", "kill -KILL $PPID", null, saying("replay-preparing")],
  ])("begins anew after an installation that %s", { tags: ["long"] }, (_, script, status, said) => {
    const { top, replay, cached } = project({ "package-lock.json": "", "install.sh": 'eval "$SCRIPT"' });
    const first = replay("failover --at-build HEAD", top, { SCRIPT: script });
    expect([first.status, first.stdout, first.stderr]).toEqual([status, "", expect.stringMatching(said)]);
    const second = replay("failover --at-build HEAD");
    expect([second.stdout, second.stderr]).toEqual([
      "new npm replay failover\n",
      expect.stringMatching(saying("replay-preparing")),
    ]);
    expect(cached()).toHaveLength(1);
  });

  test("does not trust a checkout of an earlier version", () => {
    const { old, cache, replay } = project();
    mkdirSync(join(cache, "faultline/commits", old), { recursive: true });
    expect(replay(`failover --at-build ${old}`).stdout).toBe("old npm replay failover\n");
  });

  test("gives a new file the commit's version of all that it imports", () => {
    const { old, write, replay } = project({
      "package.json": '{ "name": "faultline" }',
      "cli/faultline.js": 'import(require("node:path").resolve(process.argv[3]));',
      "design.mjs": 'console.log("good");',
    });
    write("design.mjs", 'console.log("broken");');
    write("drafts/helper.mjs", 'import "../design.mjs";');
    write("new.mjs", 'import "./drafts/helper.mjs";');
    expect(replay(`./new.mjs --at-build ${old}`).stdout).toBe("good\n");
  });

  test("writes results to the current folder, and reads from there only files that the commit lacks", () => {
    const { top, write, replay } = project({ "package-lock.json": "", "old.mjs": "" });
    for (const file of ["replay/notes", "single", "new.mjs"]) write(file, "");
    expect(replay("./old.mjs --design=./new.mjs --against single --history out.jsonl --at-build HEAD").stdout).toBe(
      `new npm replay ./old.mjs --topology ./new.mjs --against single --history ${top}/out.jsonl\n`,
    );
    expect(existsSync(join(top, "node_modules"))).toBe(false);
  });
});
