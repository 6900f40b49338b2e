/** Reads how much CPU time a thread has used, from another thread or process. */
import { readFileSync, readlinkSync } from "node:fs";

// A run replaces these functions, so the originals are taken before any run.
const [readFile, cpuUsage] = [readFileSync, process.cpuUsage.bind(process)];

/** Linux states CPU time in hundredths of a second, whatever the kernel's own tick is. */
const MILLISECONDS_PER_TICK = 10;
/** The places of `utime` and `stime` in a thread's file `stat`, counted from its state. */
const TIME_FIELDS = [11, 12];
/** In the other states, a thread is running, is waiting for a processor, or has been stopped from outside. */
const SLEEPING_STATES = ["S", "D"];

/** CPU time so far, in milliseconds. */
export interface CpuUsage {
  /** The time of all threads of the process that asks. */
  readonly process: number;
  /** Undefined unless the operating system tells about single threads, as Linux does. */
  readonly thread?: { readonly time: number; readonly isAsleep: boolean } | undefined;
}

/** Returns the name by which {@link readUsage} finds the calling thread; undefined if the system has no such names. */
export function nameThisThread(): string | undefined {
  try {
    return readlinkSync("/proc/thread-self");
  } catch {
    return undefined;
  }
}

/** Returns the name by which {@link readUsage} finds the main thread of a process. */
export function nameMainThread(pid: number | undefined): string | undefined {
  return pid === undefined ? undefined : `${pid}/task/${pid}`;
}

export function readUsage(thread?: string): CpuUsage {
  const { user, system } = cpuUsage();
  return { process: (user + system) / 1_000, thread: thread === undefined ? undefined : readThread(thread) };
}

function readThread(thread: string): CpuUsage["thread"] {
  let stat: string;
  try {
    stat = readFile(`/proc/${thread}/stat`, "utf8");
  } catch {
    return undefined;
  }
  // The thread's title comes before its state, in parentheses, and may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const time = TIME_FIELDS.reduce((sum, place) => sum + Number(fields[place]), 0) * MILLISECONDS_PER_TICK;
  // Some sandboxes imitate this file with zeros, by which no loop would ever reach a limit.
  return time > 0 ? { time, isAsleep: SLEEPING_STATES.includes(fields[0] ?? "") } : undefined;
}
