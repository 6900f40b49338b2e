// @module-tag posix
import { existsSync, readFileSync, renameSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { CommitFiles } from "../../../cli/project/commit-files.ts";
import { environmentWithoutRepository } from "../../../cli/project/git.ts";
import { Repository } from "../../../cli/project/repository.ts";
import { saying } from "../../support/saying.ts";
import { contentOf, scratchFolder, scratchRepository } from "../support/scratch-repository.ts";

const SLOW = { tags: ["slow"] };

afterEach(() => void vi.unstubAllEnvs());

/** Writes a commit to a new folder. */
function written(top: string, hash: string) {
  const [files, folder] = [new CommitFiles(Repository.around(top), hash), scratchFolder()];
  files.write(folder);
  return { folder, missing: files.missing.map(({ params }) => params["path"]) };
}

test("of the variables that Git calls local to a repository, only the settings of git -c are passed on", () => {
  const names = scratchRepository().git("rev-parse", "--local-env-vars").split("\n");
  for (const name of names) vi.stubEnv(name, "1");
  const passed = names.filter((name) => name in environmentWithoutRepository());
  expect(passed.sort()).toEqual(["GIT_CONFIG_COUNT", "GIT_CONFIG_PARAMETERS"]);
});

test("in a hook, a subfolder is not taken for the top of the work tree", () => {
  const { top, write } = scratchRepository();
  write("store/design.mjs", "");
  vi.stubEnv("GIT_DIR", join(top, ".git"));
  expect(Repository.around(join(top, "store")).top).toBe(top);
});

test("a work tree without .git is found by the variables that name it", () => {
  const [{ top }, gitDir] = [scratchRepository(), join(scratchFolder(), "bare")];
  renameSync(join(top, ".git"), gitDir);
  expect(() => Repository.around(top)).toThrow(saying("error-git"));
  vi.stubEnv("GIT_DIR", gitDir).stubEnv("GIT_WORK_TREE", top);
  expect(Repository.around(top)).toEqual({ top, gitDir });
});

test("reading the status and writing a commit change no file of the repository, and start no hook", SLOW, () => {
  const { top, git, write, commit } = scratchRepository();
  const first = commit("Add two files", { "kept/a": "1", "sparse/b": "2" });
  commit("Change one", { "kept/a": "3" });
  git("sparse-checkout", "set", "kept");
  git("config", "core.splitIndex", "true");
  write(".git/hooks/post-index-change", `#!/bin/sh\ntouch "${top}/hook-ran"`);
  // A plain git status would note the new time in the index.
  utimesSync(join(top, "kept/a"), 1, 1);
  const before = contentOf(top);
  expect(Repository.around(top).ask("status", "--porcelain")).toBe("");
  expect(Object.values(contentOf(written(top, first).folder)).sort()).toEqual(["1", "2"]);
  expect(contentOf(top)).toEqual(before);
});

test(
  "submodules are written as they were, also nested and removed ones, and one that was never fetched is named",
  SLOW,
  () => {
    const [inner, library, user] = [scratchRepository(), scratchRepository(), scratchRepository()];
    inner.commit("Add the port", { port: "7500" });
    library.git("submodule", "add", inner.top, "inner");
    library.commit("Add the version", { version: "old" });
    user.git("submodule", "add", "--name", "named", library.top, "lib");
    user.git("submodule", "update", "--init", "--recursive");
    user.git("config", "submodule.recurse", "true");
    const first = user.commit("Add the library");
    user.write("lib/version", "new");
    user.git("-C", "lib", "commit", "--all", "--message", "Change the version");
    const filesOfFirst = (): string[] => {
      const before = contentOf(user.top);
      const { folder } = written(user.top, first);
      expect(contentOf(user.top)).toEqual(before);
      return ["lib/version", "lib/inner/port"].map((file) => readFileSync(join(folder, file), "utf8"));
    };
    expect(filesOfFirst()).toEqual(["old", "7500"]);
    user.git("rm", "--force", "lib");
    expect(filesOfFirst()).toEqual(["old", "7500"]);

    const { folder, missing } = written(scratchRepository("clone", user.top).top, first);
    expect([missing, existsSync(join(folder, ".gitmodules"))]).toEqual([["lib"], true]);
  },
);
