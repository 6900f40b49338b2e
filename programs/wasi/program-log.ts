import type { Host } from "../../host/host.ts";
import { trace, type CommonEvent } from "../../topologies/events.ts";
import { excerpt } from "./maelstrom.ts";
import type { Ending } from "./process.ts";
import { readGoStack, readTrapStack } from "./program-stack.ts";

/** Maelstrom's libraries log every message. The timeline has those already, and they would hide all other lines. */
const ECHO = /\b(Sent|Sending|Received):? .?\{/;
/** How Go, Rust and C begin to report a panic. */
const PANIC = /^(panic: |fatal error: |thread '.*panicked at |Assertion failed: )/;
const MAX_PANIC_LINES = 200;

/** Records a program's standard error, and uses it to describe how the program ended. No verdict depends on it. */
export class ProgramLog {
  private readonly host: Host;
  private panic: string | undefined;
  private panicLines: string[] = [];
  private last = "";

  constructor(host: Host) {
    this.host = host;
  }

  add(line: string): void {
    if (PANIC.test(line)) {
      this.panic = excerpt(line);
      this.panicLines = [];
    } else if (ECHO.test(line)) return;
    // Rust prints the place of a panic, and its message on the next line.
    else if (this.panic?.endsWith(":") === true) this.panic += ` ${excerpt(line)}`;
    if (this.panic !== undefined && this.panicLines.length < MAX_PANIC_LINES) this.panicLines.push(line);
    this.last = line;
    this.host.recorder?.trace({ kind: "program-logged", line: excerpt(line) } satisfies CommonEvent);
  }

  /** Traces the end of the program, and returns the words for it that follow "the program". */
  reportEnd({ status, trap, stack }: Ending): string {
    const { panic } = this;
    const functions = stack === undefined ? readGoStack(this.panicLines) : readTrapStack(stack);
    const frames = functions.map((name) => excerpt(name, 100)).join(" ← ");
    if (frames !== "") this.host.recorder?.trace({ kind: "program-stack", frames } satisfies CommonEvent);
    trace(this.host, { kind: "program-ended", status, panic });
    const said = panic ?? excerpt(this.last);
    if (/(failed to|can't) spawn (worker )?thread/.test(said))
      return "started a thread, which WASI preview 1 cannot do; wait for input and timers with poll on one thread";
    return `ended with ${trap === undefined ? `status ${status}` : `a trap (${trap})`}${said === "" ? "" : `: ${said}`}`;
  }
}
