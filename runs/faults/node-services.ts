import type { Machine } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { OperatorTools } from "../../topologies/definition/compiled-program.ts";
import { Shutdown, type StopProcedure } from "./graceful-stop.ts";

/**
 * Lets the operator of a server stop and start the processes of nodes. Each change is an event of its own, because it must
 * not happen within a task of the operator's machine.
 */
export function controlServices(
  simulation: Simulation,
  machines: ReadonlyMap<string, Machine>,
  procedure: StopProcedure | undefined,
): Pick<OperatorTools, "stop" | "start"> {
  /** For each node, the last incarnation that the operator has stopped. */
  const stopped = new Map<string, { readonly incarnation: number; readonly shutdown?: Shutdown }>();
  return {
    stop(node, how) {
      const machine = machines.get(node) as Machine;
      const { incarnation } = machine;
      const hasEnded = (): boolean => !machine.running || machine.incarnation !== incarnation;
      simulation.at(0, () => {
        if (hasEnded()) return;
        if (how === "kill" || procedure === undefined) {
          stopped.set(node, { incarnation });
          machine.kill();
        } else if (!machine.stopping) {
          stopped.set(node, { incarnation, shutdown: new Shutdown(simulation, machine, procedure) });
        }
      });
      return hasEnded;
    },
    start(node) {
      const machine = machines.get(node) as Machine;
      simulation.at(0, () => {
        const { incarnation, shutdown } = stopped.get(node) ?? {};
        // A machine that a fault has brought down, before or during the shutdown, starts when that fault ends.
        if (incarnation !== machine.incarnation || shutdown?.wasInterrupted === true) return;
        if (!machine.running) machine.restart();
      });
    },
  };
}
