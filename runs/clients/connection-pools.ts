/** The connections of a client that keeps them open between its requests. */

import type { Host } from "../../host/host.ts";
import { NetworkError } from "../../host/network-error.ts";
import type { Network } from "../../host/network.ts";
import { Requests } from "../../host/requests.ts";
import { MILLISECOND } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import type { NodeNetwork } from "../../sim/network/node-network.ts";
import { ForwardingHost } from "../../topologies/serving/forwarding-host.ts";

/** The network of a simulated node. A client program that runs on the host also asks which ports are still held. */
type NetworkWithPorts = Network & Pick<NodeNetwork, "heldPorts" | "isOrdered">;

/**
 * Returns a host that sends no request on a connection to an earlier incarnation of a node; see `ClientPlan.keepAlive`.
 */
export function keptAlive(host: Host, nodes: ReadonlyMap<string, Machine>, healthChecks: boolean): Host {
  const pools = new Map<string, Requests>();
  const request: Network["request"] = (to, bytes, options) => {
    if (healthChecks && nodes.get(to.host)?.running === false) {
      const error = new NetworkError("EHOSTUNREACH", "request", `${to.host}:${to.port}`);
      // Time must pass, or a client that tries again at once would never give up.
      return host.clock.sleep(MILLISECOND).then(() => Promise.reject(error));
    }
    const peer = `${to.host} ${nodes.get(to.host)?.incarnation}`;
    const pool = pools.get(peer) ?? new Requests(host, host.net);
    pools.set(peer, pool);
    return pool.request(to, bytes, options);
  };
  const net = host.net as NetworkWithPorts;
  const pooled: NetworkWithPorts = {
    hostName: net.hostName,
    isOrdered: net.isOrdered,
    heldPorts: net.heldPorts,
    bind: (port) => net.bind(port),
    listen: (port) => net.listen(port),
    connect: (to) => net.connect(to),
    serve: (port, handler) => net.serve(port, handler),
    request,
  };
  return new HostWithNetwork(host, pooled);
}

/** An object that inherits from the host would have a new shape in each run, which slows V8 down for all hosts. */
class HostWithNetwork extends ForwardingHost {
  private readonly network: Network;

  constructor(host: Host, network: Network) {
    super(host);
    this.network = network;
  }

  override get net(): Network {
    return this.network;
  }
}
