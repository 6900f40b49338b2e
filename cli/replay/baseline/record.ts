import { fork } from "node:child_process";
import { nameMainThread, readUsage } from "../../../host/nodejs/processor-time.ts";
import { readTimeoutFactor, TIMEOUT_FACTOR, Watchdog } from "../../../host/nodejs/watchdog.ts";
import { say, type Language } from "../../../messages/render.ts";
import type { Memory } from "../../../explain/baseline/memory.ts";
import type { BaselineRun } from "../../../explain/baseline/baseline-run.ts";
import type { Plan } from "../../../runs/plans/plan.ts";

/** A run of a plan on one version of a design, or why there is none. */
export type Recorded =
  | {
      readonly is: "run";
      readonly run: BaselineRun;
      /** The operations of the plan that the design does not have, if nothing is left without them. */
      readonly lacks: readonly string[];
    }
  /** "unfit": the plan cannot run on the design. "broken": the design does not build or load, or never ends. */
  | { readonly is: "unfit" | "broken"; readonly reason: string };

export interface ToRecorder {
  readonly plan: Plan;
  readonly language: Language;
  /** Asks for the nodes' memory after this kernel event, instead of the run. */
  readonly step: number | undefined;
}

/** The answer to a request with a step, or to one without. */
export type Answer = Recorded | { readonly is: "memory"; readonly memory: Memory | undefined };

export type FromRecorder = Answer | { readonly is: "running" } | { readonly is: "judging" };

/** Milliseconds of CPU time without a heartbeat, after which the recorder is ended. */
const TIMEOUT = 60_000;

export interface RecordingContext {
  readonly language: Language;
  readonly interrupted: AbortSignal;
  readonly step?: number;
}

/** Runs a plan in a process of its own. @param program the file of cli/record-program.ts in some build */
export function record(
  program: URL | string,
  plan: Plan,
  { language, interrupted, step }: RecordingContext,
): Promise<Answer> {
  return new Promise((resolve) => {
    // What a design prints must not get into the JSON.
    const child = fork(program, {
      stdio: ["ignore", "ignore", "pipe", "ipc"],
      serialization: "advanced",
      signal: interrupted,
    });
    let errors = "";
    const end = (recorded: Answer): void => {
      clearInterval(watch);
      child.kill("SIGKILL");
      resolve(recorded);
    };
    // The time of this process says nothing about the child, so only the child's own thread counts.
    const readChild = () => ({ ...readUsage(nameMainThread(child.pid)), process: 0 });
    const watchdog = new Watchdog(TIMEOUT * readTimeoutFactor(), readChild);
    let isRunning = false;
    const watch = setInterval(() => {
      const hang = isRunning ? watchdog.check() : undefined;
      if (hang === undefined) return;
      const params = { seconds: hang.seconds, variable: TIMEOUT_FACTOR };
      end({ is: "broken", reason: say(language, hang.spent === "computing" ? "twin-silent" : "twin-waiting", params) });
    }, watchdog.interval);
    child.stderr?.on("data", (chunk) => void (errors += String(chunk)));
    child.on("message", (message: FromRecorder) => {
      watchdog.reset();
      // Judging is not watched, because it can take long and runs none of the design's code.
      isRunning = message.is === "running";
      if (message.is !== "running" && message.is !== "judging") end(message);
    });
    child.on("error", ({ message }) => end({ is: "broken", reason: message }));
    child.on("close", (code) => end({ is: "broken", reason: /^\w*Error.*/m.exec(errors)?.[0] ?? `exit code ${code}` }));
    child.send({ plan, language, step } satisfies ToRecorder);
  });
}
