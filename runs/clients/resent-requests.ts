import type { Host } from "../../host/host.ts";
import { decodedValue } from "../../host/message-name.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Endpoint, Network } from "../../host/network.ts";
import { SECOND } from "../../host/time.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { PlanError } from "../plans/plan-error.ts";
import { PROXY } from "../plans/machine-names.ts";
import type { Plan } from "../plans/plan.ts";

/** The longest delay is halved up to this many times, so that some copies arrive at once and others much later. */
const HALVINGS = 12;

/**
 * Returns the design with a proxy that sends its idempotent requests again, if the plan asks for that. A copy stands
 * for an attempt that timed out and was overtaken by its retry, which faults of the network bring about only rarely.
 *
 * @param isHealed ends the copies, because a cluster cannot clean up while requests keep arriving
 * @throws PlanError if the design does not say which of its requests are idempotent
 */
export function withResentRequests(
  topology: Topology,
  { resentRequests }: Plan,
  simulation: Simulation,
  isHealed: () => boolean,
): Topology {
  if (resentRequests === undefined) return topology;
  if (topology.isIdempotent === undefined)
    throw new PlanError(`the plan has 'resentRequests', but ${topology.id} has no 'isIdempotent' to select them`);
  const { copies, within } = resentRequests;
  let resend: ((to: Endpoint, request: Uint8Array) => void) | undefined;
  simulation.host(PROXY, async (proxy) => {
    const random = proxy.random("delays");
    resend = (to, request) =>
      void proxy.spawn("resend a request", async () => {
        await proxy.clock.sleep(random.between(0, Math.floor(within / (1 << random.between(0, HALVINGS)))));
        if (isHealed()) return;
        await proxy.net.request(to, request, { deadline: SECOND }).catch((error: unknown) => {
          if (!isNetworkError(error)) throw error;
        });
      });
    await proxy.stop.whenRequested;
  });

  const startNode: Topology["startNode"] = (host, config) => {
    const serve: Network["serve"] = (port, answer) =>
      host.net.serve(port, async (bytes, from) => {
        // The node owns the bytes that it receives, and may change them.
        const request = bytes.slice();
        const reply = await answer(bytes, from);
        if (from.host !== PROXY && topology.isIdempotent?.(decodedValue(request), decodedValue(reply), port) === true)
          for (let copy = 0; copy < copies; copy++) resend?.({ host: host.name, port }, request);
        return reply;
      });
    const net: unknown = Object.create(host.net, { serve: { value: serve } });
    return topology.startNode(Object.create(host, { net: { value: net } }) as Host, config);
  };
  return Object.create(topology, { startNode: { value: startNode } }) as Topology;
}
