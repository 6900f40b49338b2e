import { formatMoment } from "../../../messages/format.ts";
import type { Faults } from "../faults/faults.ts";
import { TEST } from "../options.ts";
import type { ProgramWorld } from "../world.ts";

const MAX_CONNECTIONS = 10;

/** Lists what may explain why a test hangs: faults that last, programs that cannot answer, and open connections. */
export function describeOpenThings({ nodes, simulation, traffic }: ProgramWorld, faults: Faults): string[] {
  const programs = [...nodes.values()].filter((node) => !node.isTest);
  const states = programs.flatMap(({ name, machine, exitCode, ports }) => {
    if (!machine.running) return `${name} is not running; it ended with code ${exitCode}`;
    return ports.length === 0 ? `${name} listens on no port` : [];
  });
  const ends = [TEST, ...programs.map(({ name }) => name)].flatMap((name) => simulation.network.connectionsOf(name));
  const connections = ends
    .filter((end) => !end.accepted || !end.other.isOpen)
    .map((end) => {
      const [client, server] = end.accepted ? [end.peer, end.local] : [end.local, end.peer];
      const last = traffic.lastWrite(end);
      const state = end.other.isOpen ? "" : `, open only at ${end.local.host}`;
      const use = last === undefined ? "nothing was sent" : `${last.host} sent last, at ${formatMoment(last.time)}`;
      return `a connection from ${client.host} to ${server.host}:${server.port}${state}: ${use}`;
    });
  const more = connections.length - MAX_CONNECTIONS;
  return [
    ...faults.unhealed().map((text) => `the fault "${text}" has not ended`),
    ...states,
    ...connections.slice(0, MAX_CONNECTIONS),
    ...(more > 0 ? [`${more} more connections`] : []),
  ];
}
