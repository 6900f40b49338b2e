import { fork } from "node:child_process";
import type { Language } from "../../../messages/render.ts";
import type { Memory } from "../../../explain/twin/memory.ts";
import type { TwinRun } from "../../../explain/twin/twin-run.ts";
import type { Plan } from "../../../runs/plans/plan.ts";

/** A run of a plan on one version of a design, or why there is none. */
export type Recorded =
  | {
      readonly is: "run";
      readonly run: TwinRun;
      /** The operations of the plan that the design does not have, if nothing is left without them. */
      readonly lacks: readonly string[];
      /** Present if an older build has given only the sentences of its timeline. */
      readonly isText?: true;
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

/** Milliseconds without a heartbeat, after which a design is assumed to be in an endless loop. */
export const SILENCE = 60_000;

export interface RecordingContext {
  readonly language: Language;
  readonly interrupted: AbortSignal;
  /** The error message for a design that hangs. */
  readonly silent: string;
  readonly step?: number;
}

/** Runs a plan in a process of its own. @param program the file of cli/record-program.ts in some build */
export function record(
  program: URL | string,
  plan: Plan,
  { language, interrupted, silent, step }: RecordingContext,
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
      clearTimeout(watchdog);
      child.kill("SIGKILL");
      resolve(recorded);
    };
    let watchdog: NodeJS.Timeout | undefined;
    child.stderr?.on("data", (chunk) => void (errors += String(chunk)));
    child.on("message", (message: FromRecorder) => {
      clearTimeout(watchdog);
      // Do not restart the watchdog for judging, which can take long and runs none of the design's code.
      if (message.is === "running") watchdog = setTimeout(() => end({ is: "broken", reason: silent }), SILENCE);
      else if (message.is !== "judging") end(message);
    });
    child.on("error", ({ message }) => end({ is: "broken", reason: message }));
    child.on("close", (code) => end({ is: "broken", reason: /^\w*Error.*/m.exec(errors)?.[0] ?? `exit code ${code}` }));
    child.send({ plan, language, step } satisfies ToRecorder);
  });
}
