/** Tells the mistakes of a user's workload from those of the design. */
import { describeError } from "../../sim/failure.ts";
import { StrictMode } from "../../sim/strict-mode.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { guardOf } from "../design-guard.ts";
import { withOrigin, type ErrorOrigin } from "../../host/error-origin.ts";
import { withoutStack } from "../../host/without-stack.ts";

/** The code of a workload has thrown its `cause`, or was used wrongly. */
export class WorkloadError extends Error {
  override readonly name = "WorkloadError";

  /** @param part words for the code that has failed, such as "the workload's judge" */
  constructor(part: string, cause: unknown) {
    super(`${part} failed: ${describeError(cause)}`, { cause });
  }
}

/**
 * Calls code of a workload outside a simulation. It must be as deterministic as a design, so it gets the same guards.
 *
 * @throws WorkloadError
 */
export function callWorkload<Result>(part: string, call: () => Result): Result {
  const strictMode = new StrictMode({ active: true });
  strictMode.install();
  try {
    return call();
  } catch (error) {
    throw new WorkloadError(part, error);
  } finally {
    strictMode.uninstall();
  }
}

/** Says what has failed, and at which line of the user's code. */
export function describeMistake(topology: Topology, { message, cause }: WorkloadError): string {
  const place = guardOf(topology)?.locate(cause);
  return place === undefined ? message : `${message} (at ${place})`;
}

/**
 * Returns an error that names a place in the user's code. It has no stack, which would name the test that has started
 * the run instead.
 *
 * @param problem a text, or an error of Faultline's own code
 */
export function blame(problem: unknown, origin: ErrorOrigin | undefined): TypeError {
  const message = problem instanceof Error ? problem.message : String(problem);
  return withOrigin(
    withoutStack(() => new TypeError(message)),
    origin,
  );
}
