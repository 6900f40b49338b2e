import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const LAUNCHER = join(import.meta.dirname, "../../../cli/faultline.js");

test(
  "replay --at-build runs the command line of that commit, which another commit has replaced since",
  { tags: ["slow"] },
  () => {
    const folder = mkdtempSync(join(tmpdir(), "faultline-commits-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [project, cache] = [join(folder, "project"), join(folder, "cache")];
    const git = (...words: string[]) =>
      execFileSync("git", ["-c", "user.name=A", "-c", "user.email=a@example.com", ...words], {
        cwd: project,
        encoding: "utf8",
      }).trim();
    const commit = (text: string) => {
      writeFileSync(join(project, "cli/faultline.js"), `console.log("${text}", ...process.argv.slice(2));`);
      git("add", ".");
      git("commit", "--quiet", "--message", text);
      return git("rev-parse", "HEAD");
    };
    mkdirSync(join(project, "cli"), { recursive: true });
    writeFileSync(join(project, "package.json"), '{ "name": "faultline", "version": "1.0.0" }');
    git("init", "--quiet");
    const before = commit("before");
    commit("after");

    const replay = (at: string) =>
      spawnSync(process.execPath, [LAUNCHER, "replay", "failover", "--seed", "7", `--at-build=${at}`], {
        cwd: project,
        encoding: "utf8",
        env: { ...process.env, LC_ALL: "C", XDG_CACHE_HOME: cache },
      });
    const [first, second] = [replay(before), replay("HEAD~1")];
    expect([first.status, first.stdout]).toEqual([0, "before replay failover --seed 7\n"]);
    expect(first.stderr).toContain("preparing commit");
    expect([second.status, second.stdout, second.stderr]).toEqual([0, first.stdout, ""]);
    expect(existsSync(join(cache, "faultline/commits", before))).toBe(true);
    expect(readdirSync(join(cache, "faultline/commits"))).toHaveLength(1);

    const unknown = replay("no-such-tag");
    expect([unknown.status, unknown.stdout]).toEqual([254, ""]);
    expect(unknown.stderr).toContain("no commit 'no-such-tag'");
  },
);
