import { spawnSync } from "node:child_process";
import { resolve } from "node:path";

/**
 * Returns a module that makes a process write the processor time of all its threads to descriptor 3 when it ends, and
 * interrupts the process when that time exceeds a limit.
 */
const watchTime = (maxSeconds: number): string =>
  `data:text/javascript,${encodeURIComponent(`
  import { writeSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => writeSync(3, JSON.stringify(process.cpuUsage())));
  const timer = isMainThread && setInterval(() => {
    const { user, system } = process.cpuUsage();
    if ((user + system) / 1e6 < ${maxSeconds}) return;
    clearInterval(timer);
    process.kill(process.pid, "SIGINT");
  }, 1000).unref();
`)}`;

interface TimedCommand {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The processor time of all threads; NaN if the process was killed. */
  readonly seconds: number;
}

/** Runs the command line of the checkout at `root` in a new process. */
export function timeCommand(root: string, words: readonly string[], cwd = ".", maxSeconds = Infinity): TimedCommand {
  const command = ["--import", watchTime(maxSeconds), resolve(root, "cli/faultline.js"), ...words];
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
