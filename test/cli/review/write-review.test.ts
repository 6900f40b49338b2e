// @module-tag long
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { ExitCode } from "../../../cli/shell/exit-code.ts";
import { saying } from "../../support/saying.ts";
import { bundled } from "../support/faultline.ts";
import { PLAIN_ENVIRONMENT, scratchRepository } from "../support/scratch-repository.ts";

const LAUNCHER = join(import.meta.dirname, "../../../cli/faultline.js");

/** It keeps its data in memory, so it breaks its promises and is not measured. */
const FORGETFUL = `import { defineDesign } from "faultline/topologies";
export default defineDesign({
  operations: ["read", "write"],
  route: (operation, nodes) => nodes[0],
  serve() {
    const values = new Map();
    return async ({ op, key, value }) => {
      if (op === "write") values.set(key, value);
      return { ok: true, value: op === "read" ? (values.get(key) ?? null) : null };
    };
  },
});
`;

function project() {
  const repository = scratchRepository();
  const shell = (line: string) =>
    spawnSync(line.replace(/^npx --no-install faultline/, `"${process.execPath}" "${LAUNCHER}"`), {
      shell: true,
      cwd: repository.top,
      encoding: "utf8",
      env: { ...PLAIN_ENVIRONMENT, FAULTLINE_CACHE: "off" },
    });
  const path = join(repository.top, "review.md");
  const review = (words: string) => {
    const { status, stderr } = shell(`npx --no-install faultline ${words} --markdown review.md`);
    const text = readFileSync(path, "utf8");
    return {
      status,
      stderr,
      text,
      commands: text.split("\n").filter((line) => line.startsWith("npx --no-install faultline replay")),
    };
  };
  return { ...repository, path, shell, review };
}

describe("--markdown", () => {
  beforeAll(bundled, 120_000);

  test("gives a user's design a row, and commands that name its commit only while that has its files", () => {
    const { commit, write, review, shell } = project();
    const hash = commit("Add the model", {
      "my_model|1.mjs": FORGETFUL,
      "package-lock.json": "",
      "package.json": '{ "devDependencies": { "faultline": "*" } }',
    });
    const start = "start './my_model|1.mjs' --seeds 1 --workers 1";
    const clean = review(start);
    expect(clean.text).toMatch(/^\| 17 \.\/my\\_model\\\|1\.mjs \|/m);
    const pinned = clean.commands.filter((command) => command.includes(` --at-build ${hash}`));
    expect(pinned).not.toEqual([]);
    expect(pinned).toEqual(clean.commands.filter((command) => command.includes("my_model")));

    write("my_model|1.mjs", `${FORGETFUL}// changed\n`);
    const changed = review(start);
    expect(changed.text).not.toContain("--at-build");
    expect(changed.text).toMatch(saying("review-commit-changed", { commit: hash, files: "my\\_model\\|1.mjs" }));
    const lost = changed.commands.find((command) => command.includes("my_model") && command.includes("lost-writes"));
    expect(shell(lost ?? "").status).toBe(ExitCode.VIOLATION);
  });

  test("has the choice for a system, with the row of the chosen design, and separates stated needs from defaults", () => {
    const { write, review, shell } = project();
    write("system.json5", '{ needs: { lost: 0, consistency: "linearizable" } }');
    const { text, commands } = review("compare --system system.json5");
    expect(text).toMatch(saying("headline-plain", { design: "raft:read-index" }));
    expect(text).toMatch(/^\| 9 raft:read-index /m);
    expect(text).toMatch(/^\| needs \| consistency linearizable, lost 0[^|]*\|[^|]* writeP99, /m);
    expect(shell(commands[0] ?? "").status).toBeLessThanOrEqual(ExitCode.VIOLATION);
  });

  test("replaces an earlier review in another language, but no other file", () => {
    const { path, review } = project();
    const english = review("compare");
    const chinese = review("compare --lang zh-CN");
    expect(chinese.text).not.toBe(english.text);
    expect(chinese.commands).toEqual(english.commands);
    writeFileSync(path, "# Our notes\n");
    expect(review("compare")).toMatchObject({ status: ExitCode.USAGE, text: "# Our notes\n" });
  });
});
