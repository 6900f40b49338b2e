/** The thread that serves the system calls of one Linux program at a time. */

import { Guest, type Exchange } from "../process/thread/guest.ts";
import { serveLaunches } from "../process/thread/serve-launches.ts";
import type { Call, Launch, Reply } from "../process/turns.ts";
import { ProgramStopped } from "../program.ts";
import { createCallTable } from "./calls/call-table.ts";
import { LinuxKernel } from "./kernel/kernel.ts";
import { SharedMemory } from "./kernel/memory/shared-memory.ts";
import { Scheduler } from "./kernel/scheduler.ts";
import type { LinuxProgram } from "./linux-program.ts";
import { nameFrames } from "./stack/name-frames.ts";
import { unwind } from "./stack/unwind.ts";

function run(launch: Launch, exchange: Exchange, first: Reply): void {
  const guest = new Guest(new SharedMemory(), exchange, first);
  guest.ask(execute(guest, launch as Launch<LinuxProgram>));
}

/** Returns the last call of the program, once its real processes have ended. */
function execute(guest: Guest<SharedMemory>, launch: Launch<LinuxProgram>): Call {
  let kernel: LinuxKernel | undefined;
  try {
    const { template } = launch.module;
    if (typeof template === "string") throw new ProgramStopped(`was not started, because ${template}`);
    guest.memory.open(template);
    kernel = new LinuxKernel(guest, launch);
    kernel.processes.startProgram();
    return { kind: "ended", ...new Scheduler(kernel, createCallTable(kernel)).run() };
  } catch (error) {
    // A crash of the program is no exception here, so any other error is ours, and must not count as a finding.
    const reason = error instanceof ProgramStopped ? error.message : `has met a bug of Faultline: ${String(error)}`;
    return { kind: "stopped", reason, frames: error instanceof ProgramStopped ? locate(kernel) : undefined };
  } finally {
    kernel?.processes.endAll();
    guest.memory.close();
  }
}

/** Returns the stack of the current thread, if the program has started and its process is still there. */
function locate(kernel: LinuxKernel | undefined): string[] {
  const hasStack = kernel !== undefined && kernel.loader.loaded.length > 0 && kernel.thread.slot >= 0;
  return hasStack ? nameFrames(kernel.loader, unwind(kernel.loader, kernel.thread)) : [];
}

serveLaunches(run);
