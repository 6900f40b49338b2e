import { Guest } from "../process/thread/guest.ts";
import type { Call, Exchange, Launch, ProcessFiles, Reply, Request, Runner } from "../process/turns.ts";
import { ProgramStopped, type FailedCall, type ProcessPrograms, type ProgramWait } from "../program.ts";
import { createCallTable } from "./calls/call-table.ts";
import { Dispatcher } from "./kernel/dispatcher.ts";
import { LinuxKernel } from "./kernel/kernel.ts";
import { SharedMemory } from "./kernel/memory/shared-memory.ts";
import type { Thread } from "./kernel/process.ts";
import { Scheduler } from "./kernel/scheduler.ts";
import type { LinuxProgram } from "./linux-program.ts";
import { listThreadWaits } from "./log/thread-waits.ts";
import { nameFrames } from "./stack/name-frames.ts";
import { unwind } from "./stack/unwind.ts";

/** Yields each request during which simulated time passes, and returns the last one. */
type Turns = Generator<Request, Request | undefined, Reply>;

/** Carries an error of the simulator or of the user's adapter through the kernel, which must not take it for its own. */
class SimulatorError extends Error {}

/** Runs the kernel of one node on the simulator's own thread. The shim stops a program that computes for ever. */
export class KernelRunner implements Runner {
  private turns: Turns | undefined;
  /** The kernel of the latest start. */
  private kernel: LinuxKernel | undefined;

  resume(_module: object, reply: Reply, answer: Exchange, files: ProcessFiles): Request {
    if (reply.start !== undefined) {
      this.release();
      const launch = reply.start as Launch<LinuxProgram>;
      this.turns = execute(launch, reply, markErrors(answer), files, (kernel) => (this.kernel = kernel));
    }
    return this.turns?.next(reply).value as Request;
  }

  get programs(): ProcessPrograms | undefined {
    return this.kernel?.programs;
  }

  listFailedCalls(when?: "ever"): readonly FailedCall[] {
    if (when === "ever") return [...(this.kernel?.failedCalls.distinct.values() ?? [])];
    return this.kernel?.failedCalls.list(this.kernel.thread) ?? [];
  }

  listWaits(): readonly ProgramWait[] {
    return this.kernel === undefined ? [] : listThreadWaits(this.kernel);
  }

  /** Ends the real processes of the latest start. */
  release(): void {
    this.turns?.return(undefined);
    this.kernel = undefined;
  }
}

function* execute(
  launch: Launch<LinuxProgram>,
  first: Reply,
  answer: Exchange,
  files: ProcessFiles,
  onKernel: (kernel: LinuxKernel) => void,
): Turns {
  const { template } = launch.module;
  if (typeof template === "string") throw new ProgramStopped(`was not started, because ${template}`);
  let guest: Guest<SharedMemory> | undefined;
  let kernel: LinuxKernel | undefined;
  try {
    guest = new Guest(new SharedMemory(template), answer, first);
    kernel = new LinuxKernel(guest, launch, files);
    onKernel(kernel);
    kernel.processes.startProgram();
    const ending = yield* new Scheduler(kernel, new Dispatcher(kernel, createCallTable(kernel))).run();
    return guest.createRequest({ kind: "ended", ...ending });
  } catch (error) {
    if (error instanceof SimulatorError) throw error.cause;
    const call = describeStop(error, kernel?.thread);
    return guest?.createRequest(call) ?? { call, orders: [], stdout: "", stderr: "" };
  } finally {
    kernel?.processes.endAll();
    kernel?.mappedFiles.close();
    guest?.memory.close();
  }
}

function markErrors(answer: Exchange): Exchange {
  return (request) => {
    try {
      return answer(request);
    } catch (error) {
      throw new SimulatorError("the simulator could not answer", { cause: error });
    }
  };
}

function describeStop(error: unknown, thread: Thread | undefined): Call {
  // A crash of the program is no exception here, so any other error is ours, and must not count as a finding.
  if (!(error instanceof ProgramStopped))
    return { kind: "stopped", reason: `has met a bug of Faultline: ${String(error)}` };
  const frames = thread === undefined || thread.slot < 0 ? [] : nameFrames(thread.process, unwind(thread));
  return { kind: "stopped", reason: error.message, frames, refusal: error.refusal };
}
