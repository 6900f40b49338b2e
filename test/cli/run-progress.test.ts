import { beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../../cli/run-command.ts";
import { textTerminal } from "../../cli/terminal.ts";
import { bundled } from "./support/faultline.ts";

beforeAll(bundled, 120_000);

/** Replays a load that runs for a few seconds. @returns what was printed besides the result, one text for each update */
async function progressOf(interactive: boolean): Promise<string[]> {
  const err = Object.assign(textTerminal("en"), { interactive });
  const words = "replay steady-load --topology single --seed 1".split(" ");
  const { signal: interrupted } = new AbortController();
  expect(await runCommand(words, { out: textTerminal("en"), err, interrupted })).toBe(0);
  return err.text.split("\r\u001b[K");
}

describe("the progress of a replay", () => {
  test("is shown in one line of a terminal, which disappears at the end", async () => {
    const lines = await progressOf(true);
    expect(lines.at(-1)).toBe("");
    expect(lines.filter((line) => /^ {2}[\d,]+ events$/.test(line)).length).toBeGreaterThan(1);
    expect(lines.filter((line) => /^ {2}[\d,]+ events of a second run/.test(line)).length).toBeGreaterThan(1);
  });

  test("is not written to a file or pipe", async () => {
    expect(await progressOf(false)).toEqual([""]);
  });
});
