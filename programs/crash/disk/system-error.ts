/** Creates the errors of the simulated disk with the same message and fields as Node's, because libraries test for codes like ENOENT. */
import { getSystemErrorMap } from "node:util";
import { Errno } from "../../../sim/fs/errno.ts";

/** Each error code with its number and its description, as Node prints them. */
const ERRORS: ReadonlyMap<string, readonly [errno: number, description: string]> = new Map(
  [...getSystemErrorMap()].map(([errno, [code, description]]) => [code, [errno, description]]),
);

const simulated = new WeakSet<object>();

/** Whether the simulated disk has thrown an error, and not the real one. */
export function isSimulatedError(error: unknown): boolean {
  return simulated.has(error as object);
}

/** Returns an error with the message and the fields that Node gives a failed file system call. */
export function systemError(code: string, syscall: string, path?: string, dest?: string): Error {
  const [errno, description] = ERRORS.get(code) ?? [-1, "unknown error"];
  const on = path === undefined ? "" : ` '${path}'`;
  const to = dest === undefined ? "" : ` -> '${dest}'`;
  const error = new Error(`${code}: ${description}, ${syscall}${on}${to}`);
  simulated.add(error);
  return Object.assign(error, {
    errno,
    code,
    syscall,
    ...(path === undefined ? {} : { path }),
    ...(dest === undefined ? {} : { dest }),
  });
}

/** Returns the code of a failed file system call, or undefined for any other error. */
export function codeOf(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Performs a system call, and converts its {@link Errno} into Node's error. @param paths as the program passed them */
export function systemCall<T>(syscall: string, paths: readonly string[], action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof Errno) throw systemError(error.code, syscall, ...paths);
    throw error;
  }
}

/** Returns one of the errors that Node raises itself, such as ERR_INVALID_ARG_TYPE. */
export function nodeError(code: string, message: string, type: new (message: string) => Error = Error): Error {
  return Object.assign(new type(message), { code });
}
