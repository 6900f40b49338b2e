import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { runCommand } from "../../../cli/run-command.ts";
import { showProgress } from "../../../cli/replay/run-progress.ts";
import { CLEAR_LINE, textTerminal } from "../../../terminal/terminal.ts";
import { bundled } from "../support/faultline.ts";

beforeAll(bundled);

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test("progress is one line that is redrawn while a run lasts, and disappears at its end", async () => {
  vi.useFakeTimers();
  const terminal = Object.assign(textTerminal("en"), { interactive: true });
  const run = new Promise((resolve) => setTimeout(resolve, 250, "the result"));
  let events = 0;
  const shown = showProgress(terminal, "replay-progress", run, () => (events += 600));
  await vi.advanceTimersByTimeAsync(1000);
  expect(await shown).toBe("the result");
  expect(terminal.text.split(CLEAR_LINE)).toEqual(["", "  600 events", "  1,200 events", ""]);
});

describe("the progress of a replay", () => {
  /** @returns what a replay prints besides its result, one text for each update */
  async function progressOf(interactive: boolean): Promise<string[]> {
    // Timers also fire when they are set. Otherwise a fast machine would end the run before its first update.
    const repeat = setInterval;
    vi.spyOn(globalThis, "setInterval").mockImplementation((tick: () => void, every?: number) => {
      tick();
      return repeat(tick, every);
    });
    const err = Object.assign(textTerminal("en"), { interactive });
    const words = "replay register --design single --seed 1".split(" ");
    const { signal: interrupted } = new AbortController();
    expect(await runCommand(words, { out: textTerminal("en"), err, interrupted })).toBe(0);
    return err.text.split(CLEAR_LINE);
  }

  test("is shown in a terminal for both of its runs", { tags: ["slow"] }, async () => {
    const lines = await progressOf(true);
    expect(lines).toContainEqual(expect.stringMatching(/^ {2}[\d,]+ events$/));
    expect(lines).toContainEqual(expect.stringMatching(/^ {2}[\d,]+ events of a second run/));
    expect(lines.at(-1)).toBe("");
  });

  test("is not written to a file or pipe", { tags: ["slow"] }, async () => {
    expect(await progressOf(false)).toEqual([""]);
  });
});
