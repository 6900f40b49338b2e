// @module-tag posix
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { commands } from "../../cli/commands/all.ts";
import { saying } from "../support/saying.ts";
import { answer } from "./support/faultline.ts";

async function candidates(words: string): Promise<string[]> {
  const { code, out } = await answer(`completion words -- ${words}`);
  expect(code).toBe(0);
  return out
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => line.split("\t")[0] ?? "");
}

describe("pressing Tab offers", () => {
  test("commands", async () => {
    expect(await candidates("re")).toEqual(["report", "replay"]);
    expect(await candidates("help wh")).toEqual(["why"]);
    expect(await candidates("")).toContain("help");
  });

  test("options of the command, and the values that it knows", async () => {
    expect(await candidates("run --de")).toEqual(["--design"]);
    expect(await candidates("run --seed")).toEqual(["--seeds", "--seed", "--seed-base"]);
    expect(await candidates("run compaction-race --design raft:le")).toEqual(["raft:lease", "raft:leader"]);
    expect(await candidates("run --suite=ni")).toEqual(["--suite=nightly"]);
    expect(await candidates("replay --finding lost-w")).toEqual(["lost-write"]);
    expect(await candidates("list --lang ")).toEqual(["en", "zh-CN"]);
  });

  test("scenarios, modes and metrics where the command expects them", async () => {
    expect(await candidates("replay --seed 3 compaction")).toEqual(["compaction-race"]);
    expect(await candidates("why sing")).toEqual(["single"]);
    expect(await candidates("why single reco")).toEqual(["recovery"]);
  });

  test("nothing where only the shell knows the answer", async () => {
    expect(await candidates("run --blob ")).toEqual([]);
    expect(await candidates("run compaction-race ")).toEqual([]);
    expect(await candidates("unknown ")).toEqual([]);
  });
});

test("Tab does not offer options for maintainers, although they work", async () => {
  expect(await candidates("crash --b")).toEqual(["--bound"]);
  expect((await answer("crash --bug no-such-bug")).err).toMatch(
    saying("error-unknown-name", { what: "bug", name: "no-such-bug" }),
  );
});

test.each([...commands.keys()])("the help of %s shows exactly the options that Tab offers", async (name) => {
  const terms = (await answer(`help ${name}`)).out.match(/^ {2}(?:faultline| {2}--).*?(?= {2}|$)/gm) ?? [];
  const shown = new Set(terms.join(" ").match(/--[\w-]+/g));
  expect(shown).toEqual(new Set(await candidates(`${name} --`)));
});

test("in bash, a topology is completed although bash splits words at its colon", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-completion-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = (await answer("completion bash")).out;
  // Stands for the installed program, which would take long to start.
  const program = join(folder, "faultline");
  const found = (await answer("completion words -- run --design raft:le")).out;
  writeFileSync(program, `#!/bin/sh\n[ "$*" = "completion words -- run --design raft:le" ] && printf '${found}'\n`, {
    mode: 0o755,
  });
  const line = `${program} run --design raft:le`;
  const press = `COMP_LINE='${line}' COMP_POINT=${line.length}\n_faultline '${program}'\nprintf '%s\\n' "\${COMPREPLY[@]}"`;
  // The bash of macOS lacks these commands.
  const reply = execFileSync("bash", ["-c", `enable -n mapfile readarray compopt 2>/dev/null\n${script}\n${press}`], {
    encoding: "utf8",
  });
  expect(reply).toBe("lease\nleader\n");
});
