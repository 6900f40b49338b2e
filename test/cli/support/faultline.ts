import { spawn } from "node:child_process";
import { join } from "node:path";
import { judgeFile } from "../../../cli/check/judge-file.ts";
import { runCommand } from "../../../cli/run-command.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { english } from "../../../messages/english.ts";

const LAUNCHER = join(import.meta.dirname, "../../../cli/faultline.js");

/** Commands print these lines only after some time, so a test that saw them would depend on the machine's speed. */
const PROGRESS = (
  [
    "console-progress",
    "console-progress-some",
    "console-progress-unjudged",
    "crash-progress",
    "crash-progress-of",
    "shrink-progress",
    "twin-progress",
  ] as const
).map((id) => new RegExp(`^ *${english[id].replaceAll(/\{.*?\}/g, "\\d.*")}.*\\n`, "gm"));

const withoutProgress = (text: string): string => PROGRESS.reduce((rest, line) => rest.replace(line, ""), text);

interface Outcome {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/**
 * Runs the command line like a user. Presses Ctrl-C once the output contains `interruptAfter`, and sends `input` to standard
 * input.
 */
export function faultline(words: string, interruptAfter?: string, input?: string | Uint8Array): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [LAUNCHER, ...words.split(" ")], {
      env: { ...process.env, LC_ALL: "C", NO_COLOR: "1", FORCE_COLOR: undefined },
    });
    // A program that stops reading at the first mistake closes the pipe, which is no error here.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    let out = "";
    let err = "";
    let interrupting = false;
    const interruptIfDue = (): void => {
      if (interruptAfter !== undefined && !interrupting && (out + err).includes(interruptAfter)) {
        interrupting = true;
        setTimeout(() => child.kill("SIGINT"), 500);
      }
    };
    // Where a pipe divides the bytes depends on timing, so they are decoded as a stream.
    child.stdout.setEncoding("utf8").on("data", (text: string) => (out += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (err += text));
    for (const stream of [child.stdout, child.stderr]) stream.on("data", interruptIfDue);
    child.on("error", reject);
    child.on("close", (code) => {
      resolve({ code, out, err: withoutProgress(err) });
    });
  });
}

let firstStart: Promise<Outcome> | undefined;

/** Makes sure that the bundle is up to date: the first start after a change of the sources bundles them. */
export async function bundled(): Promise<void> {
  await (firstStart ??= faultline("--version"));
}

/**
 * Runs a command within this process, which takes a fraction of the time that {@link faultline} needs. Threads run the bundled
 * program, so a file that runs seeds or explores crashes waits for {@link bundled} first.
 */
export async function answer(words: string, colours = false): Promise<Outcome> {
  const [out, err] = [textTerminal("en", colours), textTerminal("en", colours)];
  const code = await runCommand(words.split(" "), {
    out,
    err,
    interrupted: new AbortController().signal,
    judge: judgeFile,
  });
  return { code, out: out.text, err: withoutProgress(err.text) };
}

/** Removes the escape sequences of colours. */
export function withoutColours(text: string): string {
  return text
    .split("\u001b")
    .map((part, index) => (index === 0 ? part : part.replace(/^\[\d+m/, "")))
    .join("");
}
