import { getSystemErrorMap } from "node:util";

/** Each error code with its number and its description, as Node prints them. */
const ERRORS: ReadonlyMap<string, readonly [errno: number, description: string]> = new Map(
  [...getSystemErrorMap()].map(([errno, [code, description]]) => [code, [errno, description]]),
);

/** Returns an error with the message and the fields that Node gives a failed file system call. */
export function systemError(code: string, syscall: string, path?: string, dest?: string): Error {
  const [errno, description] = ERRORS.get(code) ?? [-1, "unknown error"];
  const on = path === undefined ? "" : ` '${path}'`;
  const to = dest === undefined ? "" : ` -> '${dest}'`;
  const error = new Error(`${code}: ${description}, ${syscall}${on}${to}`);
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
