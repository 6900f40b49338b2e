import type { Machine } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { OperatorTools } from "../../topologies/topology.ts";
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
  const stopped = new Map<string, number>();
  return {
    stop(node, how) {
      const machine = machines.get(node) as Machine;
      const { incarnation } = machine;
      const hasEnded = (): boolean => !machine.running || machine.incarnation !== incarnation;
      simulation.at(0, () => {
        if (hasEnded()) return;
        stopped.set(node, incarnation);
        if (how === "kill" || procedure === undefined) machine.kill();
        else if (!machine.stopping) void new Shutdown(simulation, machine, procedure);
      });
      return hasEnded;
    },
    start(node) {
      const machine = machines.get(node) as Machine;
      simulation.at(0, () => {
        // A machine that a fault has brought down starts when that fault ends.
        if (!machine.running && stopped.get(node) === machine.incarnation) machine.restart();
      });
    },
  };
}
