import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../../../cli/run-command.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { pattern, saying } from "../../support/saying.ts";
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
  test.each<[string, RegExp, string | RegExp]>([
    [
      "crash --workload first-wrte",
      saying("error-unknown-name", { what: "workload", name: "first-wrte" }),
      saying("error-did-you-mean", { names: "'first-write'" }),
    ],
    ["crash --model none", saying("error-unknown-name", { what: "model", name: "none" }), "strict, ordered, lossy"],
    ["crash --point 3", saying("error-needs-option", { option: "point", other: "workload" }), ""],
    ["crash --state 0.1", saying("error-needs-option", { option: "state", other: "point" }), ""],
    [
      "crash --workload first-write --point 3 --state x",
      saying("error-crash-state", { text: "x" }),
      saying("error-crash-state-example"),
    ],
    ["crash --workload first-write --point 14 --state 9.9.9.9.9.9.9", saying("error-crash-one-state"), ""],
    ["crash --workload first-write --point 999 --state kill", saying("error-crash-calls", { calls: 21 }), ""],
    ["crash --workload first-write --fault 3:EPERM", saying("error-crash-fault"), saying("error-crash-fault-example")],
    ["crash --workload first-write --point 21 --rot /db/CURRENT:999:1", saying("error-crash-byte"), ""],
    ["bugs ST-99", saying("error-unknown-name", { what: "bug", name: "ST-99" }), "ST-1"],
  ])("faultline %s", async (words, complaint, hint) => {
    const { code, err } = await answer(words);
    expect(err).toMatch(complaint);
    expect(err).toMatch(hint);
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
  const count = /\d+/;
  expect(out).toMatch(saying("crash-flipped-bits", { bits: count, noticed: count }));
  expect(out).toMatch(pattern`${saying("crash-faults", { faults: count, recoveries: count })}\n +EIO:before \d+, `);
  expect(out).toMatch(
    saying("crash-fault-outcomes", {
      fault: "lying-sync",
      injected: count,
      kept: count,
      noticed: count,
      excused: count,
    }),
  );
  for (const line of out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  expect(out).toMatch(pattern`${saying("crash-all-recovered")} ✔`);
  expect(code).toBe(0);
});

test(
  "a planted bug is found, and the printed command shows it again; without the bug, the same crash is harmless",
  { tags: ["slow"] },
  async () => {
    const bugs = await answer("bugs ST-13 --times");
    expect(bugs.code).toBe(0);
    const tried = pattern`${saying("count-state-tried")}|${saying("count-state-tried-one")}`;
    expect(bugs.out).toMatch(pattern`${tried}\s+·\s+${saying("bug-time", { seconds: /\d+\.\d/ })}`);
    expect(bugs.out).toMatch(saying("bug-times", { median: /\d+\.\d/ }));
    expect(bugs.out).toMatch(pattern`${saying("bugs-caught", { caught: 1, all: 1 })} ✔`);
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
    expect(valid.out).toMatch(pattern`${saying("crash-recovered")} ✔`);
    expect(valid.code).toBe(0);
  },
);

test.each(["ST-2", "ST-14", "ST-15"])("%s: a long title is wrapped between words", { tags: ["slow"] }, async (id) => {
  const { code, out } = await answer(`bugs ${id}`);
  expect(code).toBe(0);
  for (const line of out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
});

test("a bug that cannot occur is listed with the reason", async () => {
  const { code, out } = await answer("bugs ST-17");
  expect(code).toBe(0);
  expect(out).toMatch(saying("bug-cannot-occur", { reason: "logs are not recycled" }));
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
      expect(other.err).toMatch(saying("exploration-settings"));
      expect(other.code).toBe(254);
      writeFileSync(file, JSON.stringify({ ...saved, build: "0000000" }));
      expect((await answer(words)).err).toMatch(saying("exploration-build", { saved: "0000000" }));
      writeFileSync(file, "{");
      expect((await answer(words)).err).toMatch(saying("exploration-foreign"));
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
