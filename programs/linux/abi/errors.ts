/** The ways in which a system call does not succeed: it fails as on Linux, is refused, or ends the run without a verdict. */

import { CallError } from "../../process/calls.ts";
import { ProgramStopped } from "../../program.ts";
import { ERROR_NUMBERS } from "./numbers.ts";

/** A program never sees ERESTART. As in Linux, it becomes EINTR, or the call is repeated after a signal's handler. */
const ERRNO = { ...ERROR_NUMBERS, ENOTCAPABLE: ERROR_NUMBERS.EACCES, ERESTART: 512 };
export type Errno = keyof typeof ERRNO;
/** Of two names for one number, the first one counts. */
const NAMES = new Map(
  Object.entries(ERRNO)
    .map(([name, number]) => [number, name] as const)
    .reverse(),
);

class Failure extends Error {
  readonly code: Errno;

  constructor(code: Errno) {
    super(code);
    this.code = code;
  }
}

export class RefusedFeature extends Failure {
  readonly feature: string;
  readonly remedy: string | undefined;

  constructor(code: Errno, feature: string, remedy: string | undefined) {
    super(code);
    this.feature = feature;
    this.remedy = remedy;
  }
}

/** Calls fail all the time, and recording a stack would cost more than most of them. */
const failures = new Map<Errno, Failure>();

export function fail(code: Errno): never {
  const failure = failures.get(code) ?? new Failure(code);
  failures.set(code, failure);
  throw failure;
}

/**
 * Fails as a Linux without a feature does, although a usual one has it. Most programs fall back. The run of one that ends
 * or stops serving instead has no verdict; see ../kernel/refusals.ts.
 *
 * @param feature continues the words "asked for"
 */
export function refuse(code: Errno, feature: string, remedy?: string): never {
  throw new RefusedFeature(code, feature, remedy);
}

export function numberOfError(code: Errno): number {
  return ERRNO[code];
}

export function nameOfError(number: number): string {
  // ENOTSUP has the same number, but the kernel does not use that name.
  if (number === ERRNO.EOPNOTSUPP) return "EOPNOTSUPP";
  return NAMES.get(number) ?? `error ${number}`;
}

/** Returns the code with which a call has failed; undefined for any other exception. */
export function codeOf(error: unknown): Errno | undefined {
  return error instanceof Failure || error instanceof CallError ? error.code : undefined;
}

/**
 * Ends the run without a verdict, because whatever the program did next might be our gap and not its bug.
 *
 * @param action continues the words "the program"
 */
export function stopAtGap(userAction: string, remedy?: string): never {
  throw new ProgramStopped(describeGap(userAction, remedy));
}

export function describeGap(words: string, remedy = "see docs/limits.md#servers-that-cannot-run"): string {
  return `${words}, which Faultline does not simulate; ${remedy}`;
}
