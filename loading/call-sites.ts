import { ownerOfCode } from "./code-owner.ts";

/**
 * Returns the frames below a function that is running, innermost first, without those that merely await it. There are
 * none while a stack is being formatted, which is when test runners read their source maps.
 */
export function callersOf(running: (...args: never[]) => unknown, limit: number): NodeJS.CallSite[] {
  return framesBelow(running, limit).filter((site) => !site.isAsync());
}

/** Like {@link callersOf}, but includes the functions that await the running one. */
export function framesBelow(running: (...args: never[]) => unknown, limit: number): NodeJS.CallSite[] {
  const { stackTraceLimit } = Error;
  const prepare: unknown = Reflect.get(Error, "prepareStackTrace");
  const holder: { stack?: NodeJS.CallSite[] | string } = {};
  Error.stackTraceLimit = limit;
  Error.prepareStackTrace = (_, sites) => sites;
  try {
    Error.captureStackTrace(holder, running);
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace: prepare });
  }
}

export function ownerOfSite(site: NodeJS.CallSite | undefined): ReturnType<typeof ownerOfCode> {
  return ownerOfCode(site?.getFileName() ?? "");
}
