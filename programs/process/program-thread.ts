import { once } from "node:events";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { wasiThreadProgram } from "../../files/worker-program.ts";
import { isDebugged } from "../../host/nodejs/debugger.ts";
import { readUsage } from "../../host/nodejs/processor-time.ts";
import { describeHang, readTimeoutFactor, TIMEOUT_FACTOR, Watchdog } from "../../host/nodejs/watchdog.ts";
import { ProgramStopped } from "../program.ts";
import { MAX_BUSY_SECONDS, MAX_BUSY_SECONDS_AGAIN } from "./limits.ts";
import { TURN, type Reply, type Request, type Runner, type ThreadData } from "./turns.ts";

/** A run replaces `Atomics.wait` by a function that throws, so the original is taken before any run. */
const sleep = Atomics.wait.bind(Atomics);

/** Threads that no run uses. Starting one takes longer than many runs do. */
const idle: ProgramThread[] = [];
const hungBefore = new WeakSet<object>();

/** The simulator's end of a thread on which one node's WASI program runs. */
export class ProgramThread implements Runner {
  private readonly channel = new MessageChannel();
  private readonly turn = new Int32Array(new SharedArrayBuffer(4));
  private readonly worker: Worker;
  /** The worker's name in the operating system. */
  private name: string | undefined;
  private timeoutFactor = 1;
  private isHung = false;

  private constructor() {
    const workerData: ThreadData = { port: this.channel.port2, turn: this.turn };
    // Clear `execArgv`, because a test runner's options would load its hooks into this thread too.
    this.worker = new Worker(wasiThreadProgram, { workerData, transferList: [workerData.port], execArgv: [] });
  }

  /** Call this and {@link release} outside of a run, because a run disables functions that worker threads need. */
  static async acquire(): Promise<ProgramThread> {
    const timeoutFactor = readTimeoutFactor();
    const thread = idle.pop() ?? (await ProgramThread.start());
    thread.timeoutFactor = timeoutFactor;
    return thread;
  }

  private static async start(): Promise<ProgramThread> {
    const thread = new ProgramThread();
    [thread.name] = (await once(thread.worker, "message")) as [string | undefined];
    thread.worker.unref();
    return thread;
  }

  async release(): Promise<void> {
    if (this.isHung) await this.worker.terminate();
    else idle.push(this);
  }

  /** Blocks until the program makes its next request. */
  resume(module: object, reply: Reply): Request {
    const { turn, channel } = this;
    channel.port1.postMessage(reply);
    Atomics.store(turn, 0, TURN.PROGRAM);
    Atomics.notify(turn, 0);
    const seconds = hungBefore.has(module) ? MAX_BUSY_SECONDS_AGAIN : MAX_BUSY_SECONDS;
    const watchdog = new Watchdog(1_000 * seconds * this.timeoutFactor, () => readUsage(this.name));
    while (Atomics.load(turn, 0) === TURN.PROGRAM) {
      if (sleep(turn, 0, TURN.PROGRAM, watchdog.interval) !== "timed-out" || isDebugged()) continue;
      const hang = watchdog.check();
      if (hang === undefined) continue;
      this.isHung = true;
      hungBefore.add(module);
      throw new ProgramStopped(hang.spent === "computing" ? this.describeLoop() : `made ${describeHang(hang)}`);
    }
    return receiveMessageOnPort(channel.port1)?.message as Request;
  }

  /** Names both limits, so that a run that is repeated ends with the same message. */
  private describeLoop(): string {
    const [first, further] = [MAX_BUSY_SECONDS * this.timeoutFactor, MAX_BUSY_SECONDS_AGAIN * this.timeoutFactor];
    return (
      `computed without waiting for ${first} s of CPU time (${further} s in further runs); ` +
      `look for an endless loop, or multiply this limit of Faultline's with ${TIMEOUT_FACTOR}`
    );
  }
}
