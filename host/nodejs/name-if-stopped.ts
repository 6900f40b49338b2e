/**
 * Names the run that a test was in when it hung or was stopped. An endless loop blocks the test's thread, so that no timer
 * and no handler of a signal runs there, and other threads get no signals. A small process therefore watches from outside.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runningTest } from "./running-test.ts";
import { readTimeoutFactor } from "./watchdog.ts";

/** A run is named after this many seconds, because the output of a test that is killed may be lost. */
const CLIENT_TIMEOUT = 10;

/**
 * The watcher reads the current runs from descriptor 3: a line of JSON with a serial number and their names. Its
 * standard input ends with the test's process or thread, whatever ends that. Its timeout doubles with each note, so
 * that a test of a slow program gets only a few.
 */
const WATCHER = `
const fs = require("node:fs");
const buffer = Buffer.alloc(65536);
const readLine = () => buffer.toString("utf8", 0, fs.readSync(3, buffer, 0, buffer.length, 0)).split("\\n")[0];
const tell = (line, what) => JSON.parse(line).slice(1).forEach((run) => fs.writeSync(2, what + run + "\\n"));
let patience = Number(process.argv[1]), before, seconds = 0;
setInterval(() => {
  const line = readLine();
  seconds = line === before && line.includes(",") ? seconds + 1 : 0;
  before = line;
  if (seconds < patience) return;
  tell(line, "Faultline has waited " + seconds + " s for the end of ");
  patience *= 2;
}, 1000);
process.stdin.resume().on("close", () => {
  tell(readLine(), process.argv[2]);
  process.exit();
});`;

const STOPPED = "The test was stopped during ";

const runs: string[] = [];
let serial = 0;
/** The descriptor of the file that the watcher reads; null if no watcher can be started. */
let file: number | null | undefined;

/**
 * Does some work, and names it on standard error if it takes long, or if the process ends or the test times out first.
 *
 * @param name completes "The test was stopped during", and should say how to repeat the run
 */
export async function nameIfStopped<T>(name: string, work: () => Promise<T>): Promise<T> {
  const signal = runningTest()?.context?.signal;
  const timedOut = (): void => void process.stderr.write(`${STOPPED}${name}\n`);
  signal?.addEventListener("abort", timedOut);
  runs.push(name);
  publish();
  try {
    return await work();
  } finally {
    signal?.removeEventListener("abort", timedOut);
    runs.splice(runs.indexOf(name), 1);
    publish();
  }
}

function publish(): void {
  if (file === null) return;
  try {
    file ??= startWatcher();
    writeSync(file, `${JSON.stringify([++serial, ...runs])}\n`, 0);
  } catch {
    // A test needs neither a temporary folder nor the permission to start processes.
    file = null;
  }
}

function startWatcher(): number {
  const folder = mkdtempSync(join(tmpdir(), "faultline-run-"));
  const opened = openSync(join(folder, "runs"), "w+");
  rmSync(folder, { recursive: true });
  // In a group of its own, the watcher outlives Ctrl-C. Without variables, it gets no options of a debugger.
  const watcher = spawn(process.execPath, ["-e", WATCHER, String(CLIENT_TIMEOUT * readTimeoutFactor()), STOPPED], {
    stdio: ["pipe", "ignore", "inherit", opened],
    detached: true,
    windowsHide: true,
    env: {},
  });
  watcher.on("error", () => undefined).unref();
  (watcher.stdin as Socket | null)?.unref();
  return opened;
}
