import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { bytesOf, optionsOf } from "./arguments.ts";
import { callSite } from "./call-site.ts";
import { SimulatedFileHandle } from "./file-handle.ts";
import { OPERATIONS, type Sequence } from "./operations.ts";
import { nextTurn, type SimulatedProcess } from "./scope.ts";

/** A library called a function that no simulated disk has. */
export class NotSimulatedError extends Error {
  override readonly name = "NotSimulatedError";

  constructor(name: string) {
    super(`fs.${name}() is not simulated in a crash test; use another function, or ask for it`);
  }
}

type Operation = (disk: SimulatedDisk, ...args: readonly unknown[]) => unknown;

/** A call of one of Node's functions by a library. */
export interface Call {
  readonly incarnation: SimulatedProcess;
  /** The name of the function without "Sync". */
  readonly name: string;
  readonly args: readonly unknown[];
  /** Where the library makes the call, if that is recorded. */
  readonly caller: string | undefined;
}

/** Performs a call without pausing. */
export function performSync(call: Call): unknown {
  const result = begin(call);
  if (!isSequence(result)) return result;
  for (;;) {
    const { done, value } = result.next();
    if (done === true) return value;
  }
}

/** Performs a call. Other calls may run between its system calls. */
export async function perform(call: Call): Promise<unknown> {
  const { incarnation, caller } = call;
  await nextTurn(incarnation);
  const result = begin(call);
  if (!isSequence(result)) return result;
  for (;;) {
    incarnation.caller = caller;
    const { done, value } = result.next();
    if (done === true) return value;
    await nextTurn(incarnation);
  }
}

/** Performs a call as the functions of `fs.promises` do. */
export async function performPromised(call: Call): Promise<unknown> {
  const { incarnation, name, args, caller } = call;
  if (name === "writeFile" || name === "appendFile") {
    const [target, data, options] = args;
    return perform({ ...call, args: [target, await gathered(data, options), options] });
  }
  const result = await perform(call);
  if (name !== "open") return result;
  return new SimulatedFileHandle(result as number, (own, ...rest) =>
    // Node's streams pass the number of the file instead of the handle. They also call without the library on the stack: then
    // the line that opened the file tells most.
    performPromised({
      incarnation,
      name: own,
      args: rest,
      caller: incarnation.traced ? (callSite() ?? caller) : undefined,
    }),
  );
}

/** Functions that return promises also accept data from an iterable or a stream. */
async function gathered(data: unknown, options: unknown): Promise<unknown> {
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return data;
  if (!(Symbol.asyncIterator in data) && !(Symbol.iterator in data)) return data;
  const pieces: Uint8Array[] = [];
  for await (const piece of data as AsyncIterable<unknown>) pieces.push(bytesOf(piece, optionsOf(options).encoding));
  return Buffer.concat(pieces);
}

function begin({ incarnation, name, args, caller }: Call): unknown {
  const operation = (OPERATIONS as Readonly<Record<string, unknown>>)[name] as Operation | undefined;
  if (operation === undefined) throw new NotSimulatedError(name);
  incarnation.caller = caller;
  return operation(incarnation.disk, ...args);
}

function isSequence(result: unknown): result is Sequence {
  return (
    typeof result === "object" && result !== null && Object.prototype.toString.call(result) === "[object Generator]"
  );
}
