import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { runCommand } from "../../../cli/run-command.ts";
import { showProgress } from "../../../cli/replay/run-progress.ts";
import { say } from "../../../messages/render.ts";
import { CLEAR_LINE, textTerminal } from "../../../terminal/terminal.ts";
import { pattern, saying } from "../../support/saying.ts";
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
  const shownAfter = (count: number): string => `  ${say("en", "replay-progress", { events: count })}`;
  expect(terminal.text.split(CLEAR_LINE)).toEqual(["", shownAfter(600), shownAfter(1_200), ""]);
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
    const events = /[\d,]+/;
    expect(lines).toContainEqual(expect.stringMatching(pattern`^ {2}${saying("replay-progress", { events })}$`));
    expect(lines).toContainEqual(expect.stringMatching(pattern`^ {2}${saying("replay-progress-shown", { events })}`));
    expect(lines.at(-1)).toBe("");
  });

  test("is not written to a file or pipe", { tags: ["slow"] }, async () => {
    expect(await progressOf(false)).toEqual([""]);
  });
});
