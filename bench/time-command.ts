import { spawnSync } from "node:child_process";
import { resolve } from "node:path";

/** When a command is interrupted, and what it may reuse. By default, it runs to its end. */
interface CommandLimits {
  readonly maxSeconds?: number | undefined;
  /** An empty folder, into which the command writes once it has what the benchmark waits for. */
  readonly untilFolder?: string | undefined;
  /** Whether the command may reuse earlier results. Default false, because a cached profile would distort the time. */
  readonly usesCache?: boolean;
}

/**
 * Returns a module that makes a process write its CPU time to descriptor 3 when it ends, and interrupts the process when that
 * time exceeds a limit, or when a folder has a file. A native program runs in child processes. proc(5) has their time, in hundredths of a second.
 */
const watchTime = ({ maxSeconds = Infinity, untilFolder }: CommandLimits): string =>
  `data:text/javascript,${encodeURIComponent(`
  import { readdirSync, readFileSync, writeSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  function countSeconds() {
    const { user, system } = process.cpuUsage();
    const fields = process.platform === "linux" ? readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ") : [];
    return (user + system) / 1e6 + (Number(fields[13] ?? 0) + Number(fields[14] ?? 0)) / 100;
  }
  if (isMainThread) process.on("exit", () => writeSync(3, String(countSeconds())));
  const timer = isMainThread && setInterval(() => {
    const hasFile = ${untilFolder === undefined ? "false" : `readdirSync(${JSON.stringify(untilFolder)}).length > 0`};
    if (countSeconds() < ${maxSeconds} && !hasFile) return;
    clearInterval(timer);
    process.kill(process.pid, "SIGINT");
  }, 1000).unref();
`)}`;

interface TimedCommand {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The CPU time of all threads and child processes; NaN if the process was killed. */
  readonly seconds: number;
}

/** Runs the command line of the checkout at `root` in a new process. */
export function timeCommand(
  root: string,
  words: readonly string[],
  cwd = ".",
  limits: CommandLimits = {},
): TimedCommand {
  const command = ["--import", watchTime(limits), resolve(root, "cli/faultline.js"), ...words];
  const { status, stdout, stderr, output } = spawnSync(process.execPath, command, {
    cwd,
    env: {
      ...process.env,
      LC_ALL: "C",
      FAULTLINE_HUNT_PAGE: "off",
      FAULTLINE_CACHE: limits.usesCache === true ? "on" : "off",
    },
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  return { status, stdout, stderr, seconds: status === null ? NaN : Number(output[3]) };
}

/** Starts the command line of a checkout, which bundles itself and the library again if a source has changed. */
export function bundleSources(root: string): void {
  timeCommand(root, ["--version"]);
}
