/**
 * The simulator checks those of its own rules whose violation would give a wrong verdict. Code that has a `Kernel` calls
 * `Kernel.assert`, which also remembers a failure, because a node's code may catch the error.
 */

/** Thrown if the simulator has broken one of its own rules. This is never a finding about the code under test. */
export class SimulatorAssertionError extends Error {
  override readonly name = "SimulatorAssertionError";

  constructor(rule: string) {
    super(`the simulator has broken its rule that ${rule}`);
  }
}

/**
 * For code whose errors cannot reach the code under test, such as the simulated kernel of Linux.
 *
 * @param rule says what must be true
 */
export function assertRule(holds: boolean, rule: string): void {
  if (!holds) throw new SimulatorAssertionError(rule);
}
