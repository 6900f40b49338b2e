import { beforeAll, describe, expect, test } from "vitest";
import { printSequence } from "../../../cli/reporters/print-sequence.ts";
import { displayWidth, textTerminal } from "../../../terminal/terminal.ts";
import { ScriptedRun } from "../../explain/timeline/scripted-run.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const REPLAY = "replay scenarios/cases/lost-acknowledged-write.json";

function print(script: ScriptedRun, out = textTerminal()): string[] {
  const run = script.finish();
  printSequence(out, run, run.select({ level: "distinct" }));
  return out.text.trimEnd().split("\n");
}

test("the two rows of a late message name each other, and its content is printed once", () => {
  const script = new ScriptedRun();
  const sent = script.send("a", "b", "Ack", { body: { index: 7 }, calledAt: [{ file: "store.ts", line: 12 }] });
  script.trace("b", { kind: "host-paused" });
  script.deliver(sent);
  expect(print(script)).toMatchInlineSnapshot(`
    [
      "              ┌ a",
      "              │ ┌ b",
      " #0 1.000 ms  ●─>   a sends Ack to b {index:7} (arrives at #2) @store.ts:12",
      " #1 2.000 ms  │ ● ! b is paused",
      " #2 3.000 ms  ●─>   b receives Ack from a (sent at #0)",
    ]
  `);
});

test("a gap shows an outage that ends in it, and a message that the run's end overtakes is not called lost", () => {
  const script = new ScriptedRun();
  script.trace("a", { kind: "host-paused" });
  const resumed = script.trace("a", { kind: "host-resumed" });
  script.wait();
  script.send("b", "a", "Ack");
  const run = script.finish();
  const out = textTerminal();
  printSequence(out, run, run.select({ level: "all", scope: ({ index }) => index !== resumed }));
  const sent = saying("trace-message-sent", { message: /Ack/, to: "a" });
  expect(out.text).toMatch(pattern`· │ +… .*\n.*b ${sent} \(${saying("replay-row-under-way")}\)`);
});

test.each(["en", "zh-CN"] as const)("a user's text stays text, and fits a narrow terminal, in %s", (language) => {
  const text = "\u001b[2J \n::error::x ##[group] \u202e \ufdd031\ufdd1";
  const script = new ScriptedRun();
  script.deliver(script.send("a", "b", text, { body: { [text]: text, long: "y".repeat(200) } }));
  const lines = print(script, textTerminal(language, false, 60));
  expect(lines.join("")).toContain("\\u001b[2J");
  for (const line of lines) {
    expect(line).not.toMatch(/[\p{Cc}\u202e]|^\s*::|##\[/u);
    expect(displayWidth(line)).toBeLessThanOrEqual(60);
  }
});

describe("replay", { tags: ["slow"] }, () => {
  beforeAll(bundled);

  test.each([
    ["--messages --level story", "story"],
    ["--messages --level related", "related"],
    ["--follow x --level distinct", "distinct"],
    ["--messages --all", "all"],
  ])("%s prints the rows that its JSON has", { tags: ["long"] }, async (options, level) => {
    const { out } = await answer(`${REPLAY} ${options}`);
    const { sequence } = JSON.parse((await answer(`${REPLAY} ${options} --json`)).out) as {
      sequence: { level: string; rows: { event: number }[] };
    };
    expect(sequence.level).toBe(level);
    expect([...out.matchAll(/^ +#(\d+) +[\d.]+ ms/gm)].map(([, event]) => Number(event))).toEqual(
      sequence.rows.map(({ event }) => event),
    );
    expect(sequence.rows).toContainEqual(
      expect.objectContaining({ content: expect.objectContaining({ op: "write" }) as unknown }),
    );
  });

  test("--messages prints the story's rows and names them, while its JSON keeps the released level", async () => {
    const { out } = await answer(`${REPLAY} --messages`);
    const rows = [...out.matchAll(/^ +#(\d+) +[\d.]+ ms/gm)].map(([, event]) => event);
    expect(out).toMatch(saying("replay-level-story", { count: rows.length }));
    expect(rows).toEqual(expect.arrayContaining([...out.matchAll(/\(#(\d+)\)/g)].map(([, event]) => event)));
    expect(out).toContain(`(#${rows.at(-1)})`);
    expect(JSON.parse((await answer(`${REPLAY} --messages --json`)).out)).toHaveProperty("sequence.level", "related");
  });

  test.each([
    ["--level some", /related, distinct, all/],
    ["--all --level related", saying("error-two-levels")],
    ["--follow t>soon", saying("search-no-time")],
    ["--follow Zoe", saying("error-follow-examples", { queries: "write:" })],
  ])("%s is refused with a remedy", async (options, remedy) => {
    expect(await answer(`${REPLAY} ${options}`)).toMatchObject({
      code: 254,
      err: expect.stringMatching(remedy) as unknown,
    });
  });
});
