/**
 * The public module "faultline/node": runs unmodified Node programs on simulated machines.
 *
 * 1. patches/ replaces what reaches the world, for the time of a test. Each replacement asks which process is running
 *    (process/current.ts), and calls Node's own function if none is.
 * 2. run-seed.ts builds a world with a machine for each node and one for the test. At every start, a program gets a
 *    process of its own (process/), and loader/ evaluates its modules anew.
 * 3. net/ puts Node's sockets on the simulated network. Files are those of crash tests (programs/crash/node-fs/), on a
 *    simulated disk.
 * 4. The test asks for faults (faults/) and records operations (history.ts). traffic/ follows what programs send.
 * 5. unfinished/ finds the requests that the test leaves open, and sees what its other work does after its end.
 * 6. simulate.ts repeats a seed that fails, leaves out the faults that do not matter, and lets failure/ tell the rest.
 */
export type {
  FaultKind,
  Moment,
  MomentOptions,
  NodeOptions,
  OperationToRecord,
  Outcome,
  RandomFaultOptions,
  Sim,
  SimulateOptions,
  SimulationReport,
} from "./api.ts";
export { simulate, SimulationError } from "./simulate.ts";
