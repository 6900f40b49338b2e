import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Endpoint } from "../../host/network.ts";
import type { RandomStream } from "../../host/random.ts";
import { encodeUtf8 } from "../../host/utf8.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Effect } from "./effect.ts";

/** A request begins with its number; see host/requests.ts. */
const NUMBER = [1, 0, 0, 0] as const;

/** What clients, nodes and operators ask for. None of these requests is complete without further fields. */
const REQUESTS = [
  "read",
  "write",
  "write-many",
  "delete",
  "cas",
  "increment",
  "add",
  "transfer",
  "deposit",
  "read-accounts",
  "txn",
  "scan",
  "promise",
  "promote",
  "seal",
  "convert",
  "join",
  "remove",
  "advance",
  "open",
  "change",
  "lock",
  "release",
  "settle",
  "forget",
  "expect",
  "fill",
  "hand-over",
  "call-off",
] as const;
/** How many of them a foreign host sends to each port. */
const TRIES = 3;

/**
 * Returns the messages that a foreign host sends. None may be a valid request, or the fault would carry out an
 * operation that no client asked for. Damaged copies of real messages are left out, because connections damage nothing.
 */
function greetings(random: RandomStream): readonly Uint8Array[] {
  const codec = new Codec();
  const request = (content: unknown): Uint8Array => Uint8Array.of(...NUMBER, ...codec.encode(content));
  return [
    // A program of another version has other fields.
    ...Array.from({ length: TRIES }, () => {
      const name = random.pick(REQUESTS);
      return request({ op: name, ask: name, do: name, fields: 0 });
    }),
    new Uint8Array(0),
    Uint8Array.of(...NUMBER),
    // A monitoring tool looks for a web server, without and with TLS.
    encodeUtf8("GET /health HTTP/1.1\r\n\r\n"),
    Uint8Array.of(0x16, 0x03, 0x01, 0x00, 0x05, 0x01, 0x00, 0x00, 0x01, 0x03),
    // A node or an operator's tool of a later version.
    request({ version: 1_000, of: "another", ask: "unheard-of", op: "unheard-of" }),
    request([1_000, "another", 0]),
    codec.encode([1_000, "another", 0]),
  ];
}

/**
 * Lets a program outside the cluster connect to each port of a host: once for each of its messages, and once without
 * sending anything, like a load balancer that checks whether a port is open.
 * @param name of the program's machine
 */
export function sendForeignMessages(simulation: Simulation<SimulatedNetwork>, name: string, host: string): Effect {
  const { listening, bound } = simulation.network.portsOf(host);
  let finished = false;
  let sentence = 0;
  const machine = simulation.host(name, async (foreignHost) => {
    const messages = greetings(foreignHost.random("greetings"));
    const socket = foreignHost.net.bind(0);
    for (const port of bound) for (const message of messages) socket.send({ host, port }, message);
    sentence = bound.length;
    await Promise.all(
      listening.flatMap((port) =>
        [undefined, ...messages].map(async (message) => {
          if (await send(foreignHost, { host, port }, message)) sentence++;
        }),
      ),
    );
    finished = true;
  });
  return { hosts: [host], fired: () => sentence > 0, end: () => (finished ? undefined : machine.kill()) };
}

/** @returns whether the host accepted the connection */
async function send(foreignHost: Host, to: Endpoint, message: Uint8Array | undefined): Promise<boolean> {
  try {
    const connection = await foreignHost.net.connect(to);
    if (message !== undefined) await connection.send(message);
    connection.close();
    return true;
  } catch (error) {
    if (!isNetworkError(error)) throw error;
    return false;
  }
}
