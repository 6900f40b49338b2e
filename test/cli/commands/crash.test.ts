import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../../../cli/run-command.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { useSteppingClock } from "../../support/stepping-clock.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const EXPLORATION = "crash --workload first-write --bound 4 --workers 1";
/** What it prints. */
let whole: Awaited<ReturnType<typeof answer>>;

beforeAll(async () => {
  await bundled();
  whole = await answer(EXPLORATION);
});

describe("invalid arguments are answered in one line with exit code 254", () => {
  test.each([
    ["crash --workload first-wrte", "unknown workload 'first-wrte'", "did you mean 'first-write'?"],
    ["crash --model none", "unknown model 'none'", "strict, ordered, lossy"],
    ["crash --point 3", "--point needs --workload", ""],
    ["crash --state 0.1", "--state needs --point", ""],
    ["crash --workload first-write --point 3 --state x", "'x' is not a state", "kill"],
    ["crash --workload first-write --point 14 --state 9.9.9.9.9.9.9", "leaves only one state", ""],
    ["crash --workload first-write --point 999 --state kill", "there are 21 calls", ""],
    ["crash --workload first-write --fault 3:EPERM", "is not a call and a fault", "17:EIO:before"],
    ["crash --workload first-write --point 21 --rot /db/CURRENT:999:1", "no such byte", ""],
    ["bugs ST-99", "unknown bug 'ST-99'", "ST-1"],
  ])("faultline %s", async (words, complaint, hint) => {
    const { code, err } = await answer(words);
    expect(err).toContain(complaint);
    expect(err).toContain(hint);
    expect(code).toBe(254);
  });
});

/** The output of an exploration without its duration. */
function sumsOf(out: string): string {
  return out.replace(/\(\d+\.\d s, .*\)/, "");
}

test("a workload is explored with every kind of crash and fault, and holds", () => {
  const { code, out, err } = whole;
  expect(err).toBe("");
  expect(out).toMatch(/first-write +21 +\d+ +\d+ +\d+\n/);
  expect(out).toMatch(/flipped bits: \d+; reported \d+/);
  expect(out).toMatch(/disk faults: \d+, \d+ recoveries after them\n +EIO:before \d+, /);
  expect(out).toMatch(/lying-sync \d+; recovered in full \d+, damage reported \d+, lost unnoticed \d+ \(not counted\)/);
  for (const line of out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  expect(out).toContain("every state recovered as promised ✔");
  expect(code).toBe(0);
});

test(
  "a planted bug is found, and the printed command shows it again; without the bug, the same crash is harmless",
  { tags: ["slow"] },
  async () => {
    const bugs = await answer("bugs ST-13 --times");
    expect(bugs.code).toBe(0);
    expect(bugs.out.replaceAll(/\s+/g, " ")).toMatch(/ states? tried · \d+\.\d s of processor time/);
    expect(bugs.out).toMatch(/median \d+\.\d s, longest/);
    expect(bugs.out).toContain("caught 1 of 1 ✔");
    for (const line of bugs.out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
    const line = /npx faultline (crash .*)/.exec(bugs.out)?.[1] ?? "";
    const replay = await faultline(line);
    expect(replay.err).toBe("");
    expect(replay.code).toBe(1);
    const lost = /lost: the name (\d+\.sst)/.exec(replay.out)?.[1] ?? "no table";
    expect(replay.out).toContain(`it names ${lost}, which is missing`);
    expect((await answer(line)).out).toBe(replay.out);
    const point = /--workload \S+ --point \d+/.exec(line)?.[0] ?? "";
    const valid = await answer(`crash ${point}`);
    expect(valid.out).toContain("recovered as promised ✔");
    expect(valid.code).toBe(0);
  },
);

test.each(["ST-2", "ST-14", "ST-15"])("%s: a long title is wrapped between words", async (id) => {
  const { code, out } = await answer(`bugs ${id}`);
  expect(code).toBe(0);
  for (const line of out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
});

test("a bug that cannot occur is listed with the reason", async () => {
  const { code, out } = await answer("bugs ST-17");
  expect(code).toBe(0);
  expect(out).toContain("cannot occur here: logs are not recycled");
});

test(
  "a saved exploration is resumed with the same result, but not with other options or another build",
  { tags: ["slow"] },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "faultline-crash-"));
    try {
      const file = join(directory, "saved");
      const words = `${EXPLORATION} --resume ${file}`;
      const first = await answer(words);
      expect(sumsOf(first.out)).toBe(sumsOf(whole.out));
      // All jobs are done, so the saved result is printed again.
      const saved = JSON.parse(readFileSync(file, "utf8")) as { done: string[] };
      expect(saved.done).toHaveLength(5);
      const again = await answer(words);
      expect(sumsOf(again.out)).toBe(sumsOf(whole.out));
      const other = await answer(`${words} --seed 2`);
      expect(other.err).toContain("other options");
      expect(other.code).toBe(254);
      writeFileSync(file, JSON.stringify({ ...saved, build: "0000000" }));
      expect((await answer(words)).err).toContain("was saved by build 0000000");
      writeFileSync(file, "{");
      expect((await answer(words)).err).toContain("is not a saved exploration");
    } finally {
      rmSync(directory, { recursive: true });
    }
  },
);

test("an interrupted exploration can be resumed without losing finished work", { tags: ["slow"] }, async () => {
  const directory = mkdtempSync(join(tmpdir(), "faultline-crash-"));
  try {
    const file = join(directory, "saved");
    const words = `${EXPLORATION} --resume ${file}`;
    // It saves after each job, and is interrupted as soon as it has done so.
    const user = new AbortController();
    useSteppingClock(3_600_000, () => existsSync(file) && user.abort());
    const terminals = { out: textTerminal(), err: textTerminal() };
    expect(await runCommand(words.split(" "), { ...terminals, interrupted: user.signal })).toBe(130);
    expect(sumsOf((await answer(words)).out)).toBe(sumsOf(whole.out));
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("Ctrl-C stops an exploration with exit code 130 and says what was done", { tags: ["slow"] }, async () => {
  const { code, out } = await faultline("crash --long", "build");
  expect(out).toContain("interrupted");
  expect(code).toBe(130);
});
