import type { Host } from "../../host/host.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { OperationError } from "../../topologies/clients/client-interface.ts";
import type { HarnessEvent } from "../events.ts";
import type { Effect } from "./effect.ts";

/**
 * Has an operator, on a machine of its own, carry out an action on some hosts, one after the other. The operator skips
 * a host for which the action is refused. If the effect is ended early, the operator stops in the middle.
 *
 * @param name of the operator's machine
 * @param whenDone called after the last host
 */
export function operate(
  simulation: Simulation<SimulatedNetwork>,
  name: string,
  subjects: readonly string[],
  act: (operator: Host, subject: string) => Promise<void>,
  whenDone: () => void,
): Effect {
  let done = 0;
  let finished = false;
  const machine = simulation.host(name, async (host) => {
    for (const subject of subjects) {
      try {
        await act(host, subject);
        done++;
        host.trace({ kind: "operator-done", subject } satisfies HarnessEvent);
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        host.trace({
          kind: "operator-refused",
          subject,
          code: error.code,
          reason: error.message,
        } satisfies HarnessEvent);
      }
    }
    finished = true;
    whenDone();
  });
  return { hosts: subjects, fired: () => done > 0, end: () => (finished ? undefined : machine.kill()) };
}
