import { fork, type ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { CheckRequest, FromChecker, HistoryJudgement, Unusable } from "../../terminal/check-messages.ts";

/** The outcome of checking a history. */
export type CheckOutcome =
  | { readonly type: "judged"; readonly judgement: HistoryJudgement }
  | { readonly type: "unusable"; readonly problem: Unusable }
  /** The check needs more memory than allowed. `read` is the number of operations read until then. */
  | { readonly type: "too-large"; readonly read: number }
  | { readonly type: "stopped" }
  | { readonly type: "failed"; readonly message: string };

export interface CheckProcessOptions {
  /** The bundled program of the process. */
  readonly program: URL;
  /** The maximum heap size of the process, in MiB. */
  readonly memory: number;
}

/** The number of characters of error output to keep. The reason comes first, followed by a long stack trace. */
const LAST_WORDS = 65_536;

/** Matches V8's messages when it runs out of memory or an array exceeds the maximum size. */
const OUT_OF_MEMORY = /out of memory|allocation failed|maximum size exceeded|invalid (typed )?array length/i;

/**
 * Judges histories in a separate process, because running out of memory ends the whole process. A thread with a memory
 * limit is not enough: it ends cleanly only if its last allocation is small.
 */
export class CheckProcess {
  private readonly options: CheckProcessOptions;
  private child: ChildProcess | undefined;
  private lastWords = "";
  private stopped = false;

  constructor(options: CheckProcessOptions) {
    this.options = options;
  }

  /**
   * Judges a history. Call it for one at a time.
   *
   * @param onRead called now and then with the number of operations read
   */
  async judge(request: CheckRequest, onRead: (operations: number) => void = () => undefined): Promise<CheckOutcome> {
    if (this.stopped) return { type: "stopped" };
    const child = (this.child ??= this.start());
    let read = 0;
    return new Promise((resolve) => {
      const onMessage = (message: FromChecker): void => {
        if (message.type === "read") {
          read = message.operations;
          onRead(read);
          return;
        }
        settle(message);
      };
      const onClose = (code: number | null, signal: NodeJS.Signals | null): void => {
        this.child = undefined;
        if (this.stopped) settle({ type: "stopped" });
        else if (this.ranOutOfMemory(signal)) settle({ type: "too-large", read });
        else settle({ type: "failed", message: this.lastWords.trim() || `ended with ${signal ?? String(code)}` });
      };
      // The process could not be started, or ended just before it received the request.
      const onError = (error: Error): void => {
        this.child = undefined;
        settle({ type: "failed", message: error.message });
      };
      const settle = (outcome: CheckOutcome): void => {
        child.off("message", onMessage).off("close", onClose).off("error", onError);
        resolve(outcome);
      };
      child.on("message", onMessage).on("close", onClose).on("error", onError);
      child.send(request);
    });
  }

  /** Stops the current check. All later ones are refused. */
  stop(): void {
    this.stopped = true;
    this.end();
  }

  /** Ends the process. */
  end(): void {
    this.child?.kill("SIGKILL");
  }

  private start(): ChildProcess {
    const { program, memory } = this.options;
    const child = fork(fileURLToPath(program), {
      // Collect garbage before the heap has grown much. It takes a little longer, but a third less memory.
      execArgv: [`--max-old-space-size=${memory}`, "--heap-growing-percent=25", "--max-semi-space-size=4"],
      serialization: "advanced",
      stdio: ["inherit", "ignore", "pipe", "ipc"],
    });
    // Ignore errors between two histories. The next request reports them.
    child.on("error", () => undefined);
    this.lastWords = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.lastWords = (this.lastWords + text).slice(0, LAST_WORDS);
    });
    return child;
  }

  /**
   * Returns whether the process ran out of memory. When the whole machine does, Linux kills the process without a
   * message.
   */
  private ranOutOfMemory(signal: NodeJS.Signals | null): boolean {
    return signal === "SIGKILL" || OUT_OF_MEMORY.test(this.lastWords);
  }
}
