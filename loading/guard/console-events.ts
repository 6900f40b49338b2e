import { Console } from "node:console";
import { stripVTControlCharacters } from "node:util";
import { MILLISECOND } from "../../host/time.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { CommonEvent } from "../../topologies/definition/events.ts";
import { callersOf, ownerOfSite } from "../call-sites.ts";
import { replaceMethod, type AnyMethod } from "./replace-method.ts";

const MAX_LINE_LENGTH = 2_000;
/** Enough frames to get from a stream through Node's console to its caller. */
const FRAMES = 6;

type Level = "warn" | "error" | undefined;
const LEVELS: Readonly<Record<string, Level>> = { warn: "warn", error: "error", assert: "error" };

/**
 * Turns what simulated code prints into events of the run. They count as events of the world, so that they change
 * neither a fingerprint nor a verdict. A run without a trace drops them.
 */
export class ConsoleEvents {
  private readonly kernel: Kernel;
  /** Each start of a node has its own counts, groups and timers. */
  private readonly consoles = new Map<object | undefined, Console>();
  private level: Level;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  /** @returns the functions that undo this */
  install(): (() => void)[] {
    const methods = Object.keys(Console.prototype).map((name) =>
      this.divert(console, name, (args) => {
        const own = this.currentConsole();
        this.level = LEVELS[name];
        Reflect.apply(Reflect.get(own, name) as AnyMethod, own, args);
      }),
    );
    // Loggers write to the streams, and so does a `console.log` that was put into a variable before the run.
    const streams = [process.stdout, process.stderr].map((stream) =>
      this.divert(stream, "write", ([chunk]) => this.record(Buffer.from(chunk as string).toString(), undefined)),
    );
    return [...methods, ...streams];
  }

  private divert(object: object, name: string, print: (args: unknown[]) => void): () => void {
    const { guard, tracing } = this.kernel;
    return replaceMethod(object, name, function handle(original, self, args): unknown {
      if (!guard.active) return original.apply(self, args);
      // Formatting may use what simulated code must not, such as the local time.
      guard.active = false;
      try {
        // Faultline prints its own warnings and its progress during a run.
        const callers = name === "warn" || name === "write" ? callersOf(handle, FRAMES) : [];
        if (callers.map(ownerOfSite).find((owner) => owner !== "node") === "faultline")
          return original.apply(self, args);
        if (tracing) print(args);
      } finally {
        guard.active = true;
      }
      if (name !== "write") return undefined;
      const onWritten = args.at(-1);
      if (typeof onWritten === "function") Reflect.apply(onWritten, undefined, [null]);
      return true;
    });
  }

  private currentConsole(): Console {
    const incarnation = this.kernel.current?.incarnation;
    const own = this.consoles.get(incarnation) ?? this.createConsole();
    this.consoles.set(incarnation, own);
    return own;
  }

  private createConsole(): Console {
    const stdout = { write: (text: string) => this.record(text, this.level) } as unknown as NodeJS.WritableStream;
    const inspectOptions = { breakLength: Infinity, compact: true, depth: 4 };
    const own = new Console({ stdout, ignoreErrors: false, colorMode: false, inspectOptions });
    // Node's timers would show real time, and its stacks Faultline's files. Both differ between replays.
    const starts = new Map<string, number>();
    own.time = (label = "default") => void starts.set(label, this.kernel.now);
    own.timeLog = (label = "default", ...data: unknown[]) => {
      const start = starts.get(label);
      if (start !== undefined)
        own.log("%s: %sms", label, ((this.kernel.now - start) / MILLISECOND).toFixed(3), ...data);
    };
    own.timeEnd = (label = "default") => {
      own.timeLog(label);
      starts.delete(label);
    };
    own.trace = (...data: unknown[]) => own.log(...data);
    return own;
  }

  private record(text: string, level: Level): void {
    const host = this.kernel.current?.incarnation.host ?? "";
    for (const whole of stripVTControlCharacters(text).split(/\r?\n/)) {
      if (whole.trim() === "") continue;
      const line = whole.length > MAX_LINE_LENGTH ? `${whole.slice(0, MAX_LINE_LENGTH)}…` : whole;
      this.kernel.traceWorld(host, { kind: "program-logged", line, level } satisfies CommonEvent);
    }
  }
}
