/** Reads the CPU times of other processes from Linux's /proc; see proc(5). */
import { readdirSync, readFileSync } from "node:fs";
import { MILLISECOND, type Duration } from "../../host/time.ts";

/** The unit of all times in /proc. */
const TICK: Duration = 10 * MILLISECOND;

/**
 * Returns the CPU time that a process and all its descendants have used so far, including those that have ended.
 */
export function treeTime(root: number): Duration {
  const processes = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? statusOf(Number(name)) : []));
  const ticksOf = (pid: number): number =>
    processes.reduce(
      (sum, each) => sum + (each.pid === pid ? each.ticks : each.parent === pid ? ticksOf(each.pid) : 0),
      0,
    );
  return ticksOf(root) * TICK;
}

function statusOf(pid: number): { pid: number; parent: number; ticks: number }[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The command name can contain spaces and parentheses, so parse after the last ")". Index 1 is then ppid, and 11 to
    // 14 are utime, stime, cutime and cstime.
    const fields = text
      .slice(text.lastIndexOf(")") + 2)
      .split(" ")
      .map(Number);
    return [{ pid, parent: fields[1] as number, ticks: fields.slice(11, 15).reduce((sum, each) => sum + each) }];
  } catch {
    // The process has exited since /proc was listed.
    return [];
  }
}

/**
 * Begins to watch how idle the machine is.
 *
 * @returns a function that gives the share of all processors that has since gone to other programs, the kernel's
 *   threads and the hypervisor
 */
export function watchOthers(): () => number {
  const before = machineTimes();
  return () => {
    const now = machineTimes();
    return Math.max(0, now.others - before.others) / (now.all - before.all);
  };
}

function machineTimes(): { all: Duration; others: Duration } {
  const [, ...fields] = readFileSync("/proc/stat", "utf8").split(/\s+/, 9);
  const times = fields.map((ticks) => Number(ticks) * TICK);
  const all = times.reduce((sum, each) => sum + each);
  const [idle, waitingForDisk] = times.slice(3) as [Duration, Duration];
  return { all, others: all - idle - waitingForDisk - treeTime(process.pid) };
}
