import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stripTypes } from "../../../../loading/typescript.ts";
import { say } from "../../../../messages/render.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { scratchRepository } from "../../support/scratch-repository.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const LONG = { tags: ["long"] };

/** The design of `faultline init`, which takes from another file whether it syncs. */
const DESIGN = `import { sync } from "../shared/options.mjs";\n${stripTypes(readFileSync(join(ROOT, "cli/project/templates/designs/chain.ts"), "utf8")).replace("{ sync: true }", "{ sync }")}`;

/** A user's repository, in whose folder "store" the commands run. */
function project() {
  const { top, git, write, commit } = scratchRepository();
  const faultline = (words: string, more: Readonly<Record<string, string>> = {}) =>
    spawnSync(process.execPath, [join(ROOT, "cli/faultline.js"), ...words.split(" ")], {
      cwd: join(top, "store"),
      encoding: "utf8",
      env: { PATH: process.env["PATH"], LC_ALL: "C", ...more },
    });
  const replay = (words: string) => faultline(`replay hazard-crash --design ./design.mjs --seed 5 --against ${words}`);
  const against = (twin: string): unknown =>
    (JSON.parse(replay(`${twin} --json`).stdout) as { against: unknown }).against;
  const first = commit("Add the design", { "store/design.mjs": DESIGN, ...syncs(true) });
  return { top, git, write, commit, faultline, replay, against, first };
}

function syncs(sync: boolean): Record<string, string> {
  return { "shared/options.mjs": `export const sync = ${sync};\n` };
}

test(
  "an edit that drops a sync is shown beside the last commit, despite harmless edits, and nothing is touched",
  LONG,
  () => {
    const { top, git, write, replay, faultline, first } = project();
    const harmless = 'host.trace({ kind: "began" }); await host.clock.sleep(300_000); await lock.run(';
    write("store/design.mjs", DESIGN.replace("await lock.run(", harmless).replace("chain-broken", "chain-cut"));
    git("add", ".");
    write("shared/options.mjs", "export const sync = false;\n");
    const state = (): unknown => [
      git("--no-optional-locks", "status", "--porcelain"),
      readFileSync(join(top, ".git/index")),
    ];
    const before = state();

    const { status, stdout } = replay("HEAD");
    expect(status).toBe(1);
    const differs = saying("twin-first", { host: "node-1" });
    const own = pattern`${saying("twin-this-run")}\n.*${saying("trace-key-stored", { key: "k01" })}`;
    const twin = pattern`HEAD\n.*${saying("event-file-synced", { path: /\S*\.log/ })}`;
    expect(stdout).toMatch(pattern`${differs}[^]*${own}[^]*${twin}[^]*${saying("event-host-lost-power")}`);
    expect(stdout).toContain("+ export const sync = false;");
    expect(state()).toEqual(before);

    const run =
      "run hazard-crash --design ./design.mjs --seeds 5 --workers 1 --reporter list --reporter junit=junit.xml --reporter github";
    const inCi = faultline(run, { CI_COMMIT_BEFORE_SHA: first, GITHUB_STEP_SUMMARY: "summary.md" });
    const command = new RegExp(`--seed 5 --build \\w+ --against ${first.slice(0, 12)}`, "g");
    const files = ["junit.xml", "summary.md"].map((file) => readFileSync(join(top, "store", file), "utf8"));
    expect([inCi.stdout, ...files].map((text) => text.match(command)?.length)).toEqual([2, 1, 1]);
  },
);

test("the first bad commit is found in a merged branch, and one that does not load is named", LONG, () => {
  const { git, commit, against, first } = project();
  git("checkout", "--quiet", "-b", "topic/speed");
  const good = commit("Explain the design", { "README.md": "A chain.\n" });
  const broken = commit("Begin to tune", { "shared/options.mjs": "export const sync = ;\n" });
  const bad = commit("Skip the sync", syncs(false));
  git("checkout", "--quiet", "-");
  commit("Add a licence", { LICENSE: "MIT\n" });
  git("merge", "--quiet", "--no-edit", "topic/speed");

  expect(against(first)).toMatchObject({
    result: "passes",
    search: { firstBad: bad, comparedWith: good, skipped: [{ commit: broken, suspect: true }] },
    difference: { host: "node-1", basis: "same-run", inCausalPast: true },
    changedFiles: ["shared/options.mjs"],
  });
});

test(
  "if the named commit fails too, the search goes back, even if the design is newer than the repository",
  LONG,
  () => {
    const { git, commit, against } = project();
    git("rm", "--quiet", "store/design.mjs");
    git("commit", "--quiet", "--amend", "--no-edit");
    const good = commit("Add the design", { "store/design.mjs": DESIGN });
    const bad = commit("Skip the sync", syncs(false));
    for (const name of ["a", "b", "c"]) commit(`Explain ${name}`, { [`${name}.md`]: "A chain.\n" });
    expect(against("HEAD~1")).toMatchObject({
      result: "fails",
      search: { firstBad: bad, comparedWith: good },
      changedFiles: ["shared/options.mjs"],
    });
  },
);

test("a baseline that has always failed is no explanation, least of all with other packages than its own", LONG, () => {
  const { git, commit, write, replay } = project();
  git("checkout", "--quiet", "--orphan", "only");
  commit("Skip the sync", { ...syncs(false), "package-lock.json": "{}\n" });
  write("package-lock.json", '{ "version": "2" }\n');
  const { stdout } = replay("HEAD --lang zh-CN");
  expect(stdout).toContain("同一计划在 HEAD 上也有同样的问题");
  expect(stdout).toContain("没有任何一步不同");
  expect(stdout).toContain("package-lock.json 已有改动");
});

test("a run that cannot be judged is compared at the crash of its client", LONG, () => {
  const { write, against } = project();
  write("store/design.mjs", DESIGN.replace(/route: .*/, 'route: () => { throw new Error("no route"); },'));
  expect(against("HEAD")).toMatchObject({
    result: "passes",
    difference: { basis: "same-run", own: [{ text: say("en", "event-host-crashed", { error: "no route" }) }] },
  });
});

test("a design's file is a baseline, unless one of its nodes has the name of a client", LONG, () => {
  const { write, against } = project();
  write("store/fixed.mjs", DESIGN.replace("{ sync });", "{ sync: true });"));
  write(
    "store/named.mjs",
    DESIGN.replace("  route:", '  place: () => ({ nodes: [{ name: "writer", mounts: ["local"] }] }),\n  route:'),
  );
  write("shared/options.mjs", "export const sync = false;\n");
  expect(against("./fixed.mjs")).toMatchObject({ kind: "file", result: "passes", difference: { host: "node-1" } });
  expect(against("./named.mjs")).toMatchObject({ result: "unfit", difference: null });
});

test("a word that names no baseline is refused before anything runs", LONG, () => {
  const { replay } = project();
  const [unknown, missing] = [replay("HEAD~9"), replay("./none.mjs")];
  expect([unknown.status, unknown.stdout, missing.status, missing.stdout]).toEqual([254, "", 254, ""]);
  expect(unknown.stderr).toMatch(saying("twin-error-unknown", { name: "HEAD~9" }));
  expect(unknown.stderr).not.toContain("--unshallow");
  expect(missing.stderr).toContain("./none.mjs");
});

test(
  "a design loads with a workspace's package, its dependency and a submodule, or the submodule is named",
  LONG,
  () => {
    const [{ top, git, write, commit, against }, library] = [project(), scratchRepository()];
    library.commit("Add the options", syncs(true));
    git("submodule", "add", library.top, "vendor");
    write("node_modules/.keep", "");
    symlinkSync("../packages/options", join(top, "node_modules/options"));
    commit("Take the options from a package", {
      ".gitignore": "node_modules\n",
      "packages/options/package.json": '{ "type": "module", "main": "index.js" }',
      "packages/options/index.js": 'import "dependency"; export * from "../../vendor/shared/options.mjs";',
      "packages/options/node_modules/dependency/index.js": "",
      "shared/options.mjs": 'export * from "options";',
    });
    write("packages/options/index.js", "export const sync = false;");
    expect(against("HEAD")).toMatchObject({ result: "passes", difference: { host: "node-1" } });

    for (const folder of ["vendor", ".git/modules"]) rmSync(join(top, folder), { recursive: true });
    expect(against("HEAD")).toMatchObject({
      result: "broken",
      reason: expect.stringMatching(saying("submodule-missing", { path: "vendor" })) as unknown,
    });
  },
);

test("a branch with the short name of a design stays a branch", LONG, () => {
  const { git, against, first } = project();
  git("branch", "raft");
  expect(against("raft")).toMatchObject({ kind: "commit", commit: first });
});

test("a branch with the name of a mode is pointed out, with a way to name it", LONG, () => {
  const { git, replay, against, first } = project();
  git("branch", "single");
  expect(replay("single").stdout).toMatch(saying("twin-mode-not-commit", { twin: "single" }));
  expect(against("single~0")).toMatchObject({ kind: "commit", commit: first });
});
