/** Runs a `node:fs` call on the simulated disk: at once if it is synchronous, or else letting other calls run between its steps. */
import fs from "node:fs";
import { transferOf } from "./arguments.ts";
import { callersNow, type Callers } from "./call-site.ts";
import { SimulatedFileHandle } from "./file-handle.ts";
import { OPERATIONS } from "./operations.ts";
import { callOriginal } from "./replace.ts";
import { nextTurn, outsideOfProcesses, type SimulatedProcess } from "./scope.ts";
import type { Context, Sequence, Style } from "./sequence.ts";

type Operation = (context: Context, ...args: readonly unknown[]) => unknown;

/** These functions are simulated even for real paths: Node's watchers and `Dir` would use the real event loop. */
const LASTING = /^(watch|watchFile|unwatchFile|opendir)$/;

/** A call of one of Node's functions by a library. */
export interface Call {
  readonly simulatedProcess: SimulatedProcess;
  /** The name of the function without "Sync". */
  readonly name: string;
  readonly style: Style;
  readonly args: readonly unknown[];
  /** Where the library makes the call, if that is recorded. */
  readonly callers: Callers;
  /** Whether the call reads the real disk. The read itself is then synchronous, and only its result is delayed. */
  readonly isReal?: boolean;
}

/** Performs a call without pausing. */
export function performSync(call: Call): unknown {
  const { simulatedProcess } = call;
  // Restore these afterwards, because calls can nest: cp and copyFile call other functions of node:fs.
  const { callers, isSynchronous } = simulatedProcess;
  simulatedProcess.callers = call.callers;
  simulatedProcess.isSynchronous = true;
  try {
    const steps = stepsOf(call);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    if (call.name !== "mkdtempDisposable") return step.value;
    return disposable(step.value, "dispose", () => performSync(removalOf(call, step.value)));
  } finally {
    simulatedProcess.callers = callers;
    simulatedProcess.isSynchronous = isSynchronous;
  }
}

/** Performs a call. Other calls may run between its system calls. */
export async function perform(call: Call): Promise<unknown> {
  const { simulatedProcess, name, callers } = call;
  const steps = stepsOf(call);
  let resume = (): IteratorResult<unknown> => steps.next();
  simulatedProcess.pending++;
  try {
    // A sync begins at once: it must not cover a write that the program has begun and not waited for.
    if (name !== "fsync" && name !== "fdatasync") await nextTurn(simulatedProcess, call.args[0]);
    for (;;) {
      simulatedProcess.callers = callers;
      const step = resume();
      if (step.done === true) return step.value;
      try {
        const result: unknown = step.value === undefined ? undefined : await Promise.resolve(step.value);
        resume = () => steps.next(result);
      } catch (error) {
        resume = () => steps.throw(error);
      }
      await nextTurn(simulatedProcess, call.args[0]);
    }
  } finally {
    simulatedProcess.pending--;
  }
}

/** Performs a call as the functions of `fs.promises` do. */
export async function performPromised(call: Call): Promise<unknown> {
  const { simulatedProcess, name, callers } = call;
  const result = await perform(call);
  if (name === "mkdtempDisposable") return disposable(result, "asyncDispose", () => perform(removalOf(call, result)));
  if (name !== "open") return result;
  return new SimulatedFileHandle(result as number, async (own, ...args) => {
    simulatedProcess.machine?.checkArguments(own, "promise", args);
    // When a stream uses the handle, the library is not on the stack, so fall back to the line that opened the file.
    return performPromised({
      ...call,
      name: own,
      args,
      callers: simulatedProcess.traced ? callersNow(callers) : callers,
    });
  });
}

function* stepsOf(call: Call): Sequence {
  const { machine } = call.simulatedProcess;
  try {
    const result = yield* stepsOfOperation(call);
    machine?.noteResult?.(call.name, undefined);
    return result;
  } catch (error) {
    machine?.noteResult?.(call.name, error);
    throw error;
  }
}

function* stepsOfOperation({ simulatedProcess: { disk }, name, style, args, isReal = false }: Call): Sequence {
  if (isReal && name === "read" && style === "promise") {
    // A handle accepts more forms of arguments than the synchronous function.
    const { bytes, position } = transferOf(...(args.slice(1) as [unknown]));
    return callForRealDisk("readSync", [args[0], bytes, 0, bytes.length, position ?? null]);
  }
  if (isReal && !LASTING.test(name)) return callForRealDisk(`${name}Sync`, args);
  const result = (OPERATIONS[name] as Operation)({ disk, style, isReal }, ...args);
  const isSequence = Object.prototype.toString.call(result) === "[object Generator]";
  return isSequence ? yield* result as Sequence : result;
}

/**
 * Calls a function of Node for the real disk. A library such as graceful-fs may have wrapped an earlier replacement of
 * that function, which would send a call of the process back here without end.
 */
function callForRealDisk(name: string, args: readonly unknown[]): unknown {
  return outsideOfProcesses(() => callOriginal(fs, name, args));
}

function removalOf(call: Call, path: unknown): Call {
  return { ...call, name: "rm", args: [path, { recursive: true, force: true }] };
}

/** Returns a temporary folder as `mkdtempDisposable` does. */
function disposable(path: unknown, symbol: "dispose" | "asyncDispose", remove: () => unknown): object {
  return { path, remove, [Symbol[symbol]]: remove };
}
