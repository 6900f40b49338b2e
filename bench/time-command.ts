import { spawnSync } from "node:child_process";
import { resolve } from "node:path";

/** Makes a process write the processor time of all its threads to descriptor 3 when it ends. */
const REPORT_TIME = `data:text/javascript,${encodeURIComponent(`
  import { writeSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => writeSync(3, JSON.stringify(process.cpuUsage())));
`)}`;

interface TimedCommand {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The processor time of all threads; NaN if the process was killed. */
  readonly seconds: number;
}

/** Runs the command line of the checkout at `root` in a new process. */
export function timeCommand(root: string, words: readonly string[], cwd = "."): TimedCommand {
  const command = ["--import", REPORT_TIME, resolve(root, "cli/faultline.js"), ...words];
  const { status, stdout, stderr, output } = spawnSync(process.execPath, command, {
    cwd,
    env: { ...process.env, LC_ALL: "C" },
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  if (status === null) return { status, stdout, stderr, seconds: NaN };
  const { user, system } = JSON.parse(output[3] ?? "") as NodeJS.CpuUsage;
  return { status, stdout, stderr, seconds: (user + system) / 1e6 };
}
