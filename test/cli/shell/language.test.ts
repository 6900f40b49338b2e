import { describe, expect, test } from "vitest";
import { commands } from "../../../cli/commands/all.ts";
import { languageOf, takeLanguage } from "../../../cli/shell/language.ts";
import { DEFAULT_WIDTH, textTerminal, wrap } from "../../../terminal/terminal.ts";
import { UsageError } from "../../../terminal/usage-error.ts";
import { answer } from "../support/faultline.ts";

describe("the language of messages", () => {
  test.each([
    [{}, "en"],
    [{ LANG: "zh_CN.UTF-8" }, "zh-CN"],
    [{ LANG: "zh_CN" }, "zh-CN"],
    [{ LANG: "zh_Hans_CN.UTF-8" }, "zh-CN"],
    [{ LANG: "C.UTF-8" }, "en"],
    [{ LANG: "de_DE.UTF-8" }, "en"],
    // Traditional characters are another matter, and so is an encoding that is not what we write.
    [{ LANG: "zh_TW.UTF-8" }, "en"],
    [{ LANG: "zh_CN.GB18030" }, "en"],
    [{ LANG: "en_US.UTF-8", LC_MESSAGES: "zh_CN.UTF-8" }, "zh-CN"],
    [{ LANG: "zh_CN.UTF-8", LC_MESSAGES: "POSIX" }, "en"],
    [{ LANG: "zh_CN.UTF-8", LC_MESSAGES: "zh_CN.UTF-8", LC_ALL: "C" }, "en"],
    [{ LANG: "zh_CN.UTF-8", LC_MESSAGES: "", LC_ALL: "" }, "zh-CN"],
  ])("is read from the environment %o: %s", (environment, language) => {
    expect(languageOf(environment)).toBe(language);
  });

  test("can be given anywhere on the command line, but only once", () => {
    for (const words of ["run --lang zh-CN x", "--lang zh-CN run x", "run x --lang=zh-CN"]) {
      expect(takeLanguage(words.split(" "))).toEqual({ language: "zh-CN", words: ["run", "x"] });
    }
    expect(takeLanguage(["run", "--", "--lang"])).toEqual({ language: undefined, words: ["run", "--", "--lang"] });
    for (const words of ["run --lang", "run --lang fr", "run --lang en --lang en"]) {
      expect(() => takeLanguage(words.split(" ")), words).toThrow(UsageError);
    }
  });

  test("is also used for errors", async () => {
    const { code, err } = await answer("run --lang zh-CN compaction-rase");
    expect(code).toBe(254);
    expect(err).toMatch(/^错误：没有名为 'compaction-rase' 的场景\n/);
  });
});

/** Matches three English words in a row, which no name, option or list of names has. */
const ENGLISH = /\b[a-z]{2,} [a-z]{2,} [a-z]{2,}\b/;

describe("with --lang zh-CN, no English sentence is left in", () => {
  test.each([...commands.keys()])("the help of %s", async (command) => {
    const { code, out } = await answer(`help ${command} --lang zh-CN`);
    expect(code).toBe(0);
    // Commands and a line of a Jepsen log are quoted as they are.
    const lines = out.split("\n").filter((line) => !/^ *faultline|INFO/.test(line));
    expect(lines.filter((line) => ENGLISH.test(line))).toEqual([]);
  });

  test.each(["list", "claims", "help"])("%s", { tags: ["slow"] }, async (command) => {
    const { code, out } = await answer(`${command} --lang zh-CN`);
    expect(code).toBe(0);
    const lines = out.split("\n").map((line) => line.replace(/npx .*/, ""));
    expect(lines.filter((line) => ENGLISH.test(line))).toEqual([]);
  });

  test.each([
    "sing",
    "run",
    "run --suite sea",
    "run compaction-race --seeds",
    "run compaction-race --sedes 3",
    "run compaction-race --design shared-disk:as-written+magic",
    "run nowhere.mjs",
    "run test/cli",
    "run cli/nowhere.csv",
    "merge",
    "merge package.json",
    "report package.json",
    "report nowhere.json",
    "ui package.json",
    "why --report package.json",
    "replay package.json",
    "replay nowhere.json",
    "replay compaction-race",
    "replay compaction-race --seed 1 --from yesterday",
    "replay compaction-race --seed 1 --files test/cli",
    "shrink compaction-race",
    "crash --point 3",
    "crash --state 0.1",
    "crash --workload first-write --point 3 --state x",
    "crash --workload first-write --fault 3:EPERM",
    "crash --workload first-write --point 3 --rot x",
    "crash --resume package.json",
    "bugs ST-99",
    "claims SD-2 --seeds 3",
    "claims --record",
    "claims --from package.json",
    "check",
    "check package.json",
  ])("the error message: %s", async (words) => {
    const { code, err } = await answer(`${words} --lang zh-CN`);
    expect(code).toBe(254);
    expect(err).toMatch(/^错误：.*\p{Script=Han}/u);
    expect(err.split("\n").filter((line) => ENGLISH.test(line))).toEqual([]);
  });
});

test("no Chinese line begins with punctuation that belongs to the line before", { tags: ["slow"] }, () => {
  const text = "从节点读取时，主节点删除了文件；随后，客户端（共三个）得到错误。".repeat(9);
  for (const width of [20, 21, 30, 31, DEFAULT_WIDTH]) {
    for (const line of wrap(text, width, "")) {
      expect(line).not.toMatch(/^[，。；：、！？）》”]/);
      expect(line).not.toMatch(/[（《]$/);
    }
  }
});

test("lists are joined as the language requires", () => {
  expect(textTerminal("en").list(["a", "b"])).toBe("a, b");
  expect(textTerminal("zh-CN").list(["a", "b"])).toBe("a、b");
});
