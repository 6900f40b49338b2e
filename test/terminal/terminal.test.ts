import { expect, test, vi } from "vitest";
import { shownName } from "../../cli/check/print-judgement.ts";
import {
  displayWidth,
  highlighted,
  labelled,
  printable,
  terminal,
  textTerminal,
  wrap,
} from "../../terminal/terminal.ts";

const HOSTILE = "a\u001b[31m\n::error::b\u202e\u009b##[error]c";

test("text from users cannot move the cursor, end a line or give commands to CI services", () => {
  const out = textTerminal();
  const printed = [
    printable(HOSTILE),
    labelled("error:", out.red, HOSTILE),
    out.say("check-process", { process: 1, name: HOSTILE }),
    ...wrap(`  word ${HOSTILE} ::warning::d`, 12, "  "),
    ...wrap("::error::at once", 100, ""),
    shownName("::error::file.jsonl"),
  ];
  for (const line of printed) {
    expect(line).not.toMatch(/[\p{Cc}\u202e]|^\s*::|##\[/u);
  }
  expect(printable(HOSTILE)).toBe("a\\u001b[31m\\n::error::b\\u202e\\u009b#\\#[error]c");
  expect(printable("käse 中文 👩‍🚀")).toBe("käse 中文 👩‍🚀");
});

test("finished text that a command prints is made harmless too", () => {
  const out = textTerminal();
  out.write(`${HOSTILE}\n`);
  out.write("::error::at once\n  ::warning::then\n");
  out.write("half a line ");
  out.write("::notice::\n");
  expect(out.text).not.toMatch(/[^\P{Cc}\n]|\u202e|^\s*::|##\[/mu);
  expect(out.text).toContain("half a line ::notice::\n");
  out.command("::error::of a reporter");
  expect(out.text).toMatch(/^::error::of a reporter$/m);
  const data = textTerminal();
  data.write(JSON.stringify({ text: HOSTILE }));
  expect(JSON.parse(data.text)).toEqual({ text: HOSTILE });
});

test("the terminal gets our colours, but not those in users' text", () => {
  const written: string[] = [];
  const stream = { isTTY: true, write: (text: string) => written.push(text) } as unknown as NodeJS.WriteStream;
  vi.stubEnv("FORCE_COLOR", "1");
  const out = terminal(stream, "en");
  vi.unstubAllEnvs();
  out.write(`${out.red("bad")} \u001b[32mgood\n`);
  expect(written).toEqual(["\u001b[31mbad\u001b[39m \\u001b[32mgood\n"]);
});

test.each([
  [true, {}, true],
  [true, { NO_COLOR: "1" }, false],
  [true, { FORCE_COLOR: "0" }, false],
  [true, { TERM: "dumb" }, false],
  [false, {}, false],
  [false, { FORCE_COLOR: "1" }, true],
])("with a terminal: %s, and the variables %o, there are colours: %s", (isTTY, variables, colours) => {
  const usual = { TERM: "xterm", CI: undefined, NO_COLOR: undefined, FORCE_COLOR: undefined };
  for (const [name, value] of Object.entries({ ...usual, ...variables })) vi.stubEnv(name, value);
  const out = terminal({ isTTY } as NodeJS.WriteStream, "en");
  vi.unstubAllEnvs();
  expect(out.colours).toBe(colours);
});

test("one word in a finished text can have a different colour", () => {
  const out = textTerminal("en", true);
  const text = out.say("replay-verdict", { verdict: "holds", fingerprint: "c6bb" });
  out.write(highlighted(text, "holds", out.green));
  expect(out.text).toBe("verdict \u001b[32mholds\u001b[39m · fingerprint c6bb");
});

test("a line never ends between a number and its unit", () => {
  const text = "65 % of them fail after 0.18 ms, and 5 seeds of 20 do so in 3 s";
  for (let width = 12; width <= 70; width++) {
    const lines = wrap(text, width, "");
    expect(lines.join(" ")).toBe(text);
    for (const line of lines.slice(1)) expect(line).not.toMatch(/^(%|ms|s)(?!\p{L})/u);
  }
  expect(wrap(text, 12, "")).toContain("5 seeds of");
});

test.each([
  ["table", 5],
  ["日志", 4],
  ["e\u0301", 1],
  ["🔥", 2],
  ["✔ µs …", 6],
])("'%s' takes %d columns, so that tables stay aligned", (text, columns) => {
  expect(displayWidth(text)).toBe(columns);
});

test("noncharacters in a user's text set no colour, and our own colours take no room in a line", () => {
  const out = textTerminal("en", true);
  const text = "\ufdd031\ufdd1";
  out.write(wrap(`${out.bold("ours")} ${text}`, 9, "").join("\n"));
  expect(out.text).toBe(`\u001b[1mours\u001b[22m ${text}`);
});
