/**
 * The faults of one program of a node that runs several. What follows is as under systemd: the node's own supervisor may
 * start a killed program again. If nothing has done so when the fault ends, or if the node's main process has ended, the
 * service manager kills what is left and restarts the node.
 */

import type { Machine } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { ProgramControl, ProgramFaultKind } from "../../topologies/definition/compiled-program.ts";
import type { HarnessEvent } from "../events.ts";
import type { Effect } from "./effect.ts";
import type { Fault } from "./fault.ts";

/** A node that runs a real program. */
export interface ProgramHost {
  readonly machine: Machine;
  /** Undefined while the node is down, or if its kind of program cannot start others. */
  readonly programs: ProgramControl | undefined;
}

/** Returns the program that a fault hits; undefined if it is a fault of another kind. */
export function programOfFault(fault: Fault): string | undefined {
  return "program" in fault ? fault.program : undefined;
}

/** The node must run the program. */
export function injectIntoProgram(
  { machine, programs }: ProgramHost,
  program: string,
  how: ProgramFaultKind,
  { kernel }: Pick<Simulation, "kernel">,
): Effect {
  const { name, incarnation } = machine;
  const control = programs as ProgramControl;
  // The program may run only in a task of its machine, and not at all while the machine is paused.
  const wake = (): void => machine.spawn("fault", () => Promise.resolve(control.wake()));
  let hasNodeEnded = false;
  const injected = control.inject(program, how, () => {
    hasNodeEnded = true;
    machine.exit();
  });
  wake();
  return {
    hosts: [name],
    fired: () => true,
    end() {
      // A node that another fault has brought down returns when that one ends.
      if (machine.incarnation !== incarnation || !(machine.running || hasNodeEnded)) return;
      if (machine.running) {
        if (injected.end().isWhole) return wake();
        if (kernel.tracing) kernel.traceWorld(name, { kind: "program-not-restarted", program } satisfies HarnessEvent);
        machine.kill();
      }
      machine.restart();
    },
  };
}
