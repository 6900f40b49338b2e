import { StringDecoder } from "node:string_decoder";
import { CallError, STDOUT } from "../abi.ts";
import { MAX_CALLS, MAX_PRINTED, MAX_WRITTEN, MEBIBYTE, ProgramStopped } from "../limits.ts";
import type { Call, Reply, Request } from "../turns.ts";
import { Memory, scatter, sumLengths } from "./memory.ts";

/** Functions of WASI by name. Each fails by returning an error number or by throwing a {@link CallError}. */
export type WasiCalls = Readonly<Record<string, (...args: never[]) => number | undefined>>;

/** A program that polls in a loop would stop the simulated time, so this many polls take a millisecond. */
const POLLS_PER_MILLISECOND = 1000;

/**
 * A running program as its thread sees it: its memory, clocks and standard streams, and what counts towards its limits.
 */
export class Guest {
  readonly memory = new Memory();
  /** The monotonic clock in nanoseconds. It may be slightly ahead of the host's, because each reading advances it. */
  now = 0;
  /** What to add to {@link now} for nanoseconds since the Unix epoch. */
  wallOffset = 0n;
  input = Buffer.alloc(0);
  private readonly exchange: (request: Request) => Reply;
  private readonly stdout = { decoder: new StringDecoder(), text: "" };
  private readonly stderr = { decoder: new StringDecoder(), text: "" };
  private polls = 0;
  private used = { calls: 0, printed: 0, written: 0 };

  constructor(exchange: (request: Request) => Reply, first: Reply) {
    this.exchange = exchange;
    this.accept(first);
  }

  /** Gives the turn to the simulator, and returns the result of the call. @throws CallError */
  ask(call: Call): unknown {
    const { stdout, stderr } = this;
    const reply = this.exchange({ call, stdout: stdout.text, stderr: stderr.text });
    stdout.text = stderr.text = "";
    this.accept(reply);
    if (reply.error !== undefined) throw new CallError(reply.error);
    return reply.value;
  }

  wait(until: number, forInput: boolean): void {
    this.ask({ kind: "wait", until, forInput });
    this.resetCounts();
  }

  readInput(buffers: readonly Buffer[]): number {
    const done = scatter(this.input, buffers);
    this.input = this.input.subarray(done);
    if (done > 0) this.resetCounts();
    return done;
  }

  print(fd: number, buffers: readonly Buffer[]): number {
    const length = sumLengths(buffers);
    if ((this.used.printed += length) > MAX_PRINTED) stopLoop(`printed more than ${MAX_PRINTED / MEBIBYTE} MiB`);
    const stream = fd === STDOUT ? this.stdout : this.stderr;
    for (const buffer of buffers) stream.text += stream.decoder.write(buffer);
    return length;
  }

  countCall(): void {
    this.memory.checkSize();
    if (++this.used.calls > MAX_CALLS) stopLoop(`made more than ${MAX_CALLS} system calls`);
  }

  countWritten(length: number): void {
    if ((this.used.written += length) > MAX_WRITTEN) stopLoop(`wrote more than ${MAX_WRITTEN / MEBIBYTE} MiB to files`);
  }

  countPoll(): void {
    if (++this.polls % POLLS_PER_MILLISECOND === 0) this.ask({ kind: "wait", until: this.now + 1e6, forInput: false });
  }

  private resetCounts(): void {
    this.polls = 0;
    this.used = { calls: 0, printed: 0, written: 0 };
  }

  private accept({ monotonic, wall, stdin }: Reply): void {
    this.now = Math.max(this.now, monotonic);
    // The host's wall clock is rounded to microseconds, which must not look like a clock that steps back.
    const offset = BigInt(Math.floor(wall)) * 1000n - BigInt(monotonic);
    if (offset > this.wallOffset || offset < this.wallOffset - 1000n) this.wallOffset = offset;
    if (stdin !== "") this.input = Buffer.concat([this.input, Buffer.from(stdin)]);
  }
}

function stopLoop(deed: string): never {
  throw new ProgramStopped(`${deed} without waiting; look for a loop that neither sleeps nor blocks on its input`);
}
