import { StrictModeError } from "../../../sim/strict-mode.ts";
import { ProgramStopped } from "../../program.ts";
import { excerpt } from "../maelstrom/protocol.ts";

/** Returns the error that ends a run without a verdict, because of a mistake in the adapter's `method`. */
export function blameAdapter(method: string, userAction: string): ProgramStopped {
  return new ProgramStopped(`cannot be tested: the adapter's '${method}' ${userAction}`);
}

/** Returns the error for an adapter's `method` that has thrown. */
export function blameThrow(method: string, error: unknown, exchange?: string): ProgramStopped {
  if (error instanceof ProgramStopped) return error;
  // The advice in this error is for a design that has a host.
  if (error instanceof StrictModeError)
    return blameAdapter(
      method,
      `used ${error.what}; an adapter may use nothing but its arguments, which have callId for a unique number`,
    );
  return blameAdapter(method, `threw ${excerpt(String(error))}${exchange === undefined ? "" : ` (${exchange})`}`);
}

/** Calls an option that is a function. @throws ProgramStopped if it throws */
export function callOption<Result>(name: string, call: () => Result): Result {
  try {
    return call();
  } catch (error) {
    throw blameThrow(name, error);
  }
}
