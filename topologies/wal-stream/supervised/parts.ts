import { Lease } from "./lease.ts";
import { Supervisor } from "./supervisor.ts";

/** The classes that replace a lost primary. A variant of the design replaces one with a subclass. */
export interface SupervisorParts {
  readonly Lease: typeof Lease;
  readonly Supervisor: typeof Supervisor;
}

export const defaultSupervisorParts: SupervisorParts = { Lease, Supervisor };
