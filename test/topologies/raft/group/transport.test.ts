import { expect, test } from "vitest";
import type { Connection } from "../../../../host/network.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { SimulatedNetwork } from "../../../../sim/network/network.ts";
import { Simulation } from "../../../../sim/simulation.ts";
import { decodeFrame } from "../../../../topologies/raft/group/frames.ts";
import { type MessageEndpoint, MESSAGE_PORT, Transport } from "../../../../topologies/raft/group/transport.ts";
import { run } from "../../../sim/support/simulate.ts";

const ENDPOINT: MessageEndpoint<number> = {
  hostOf: () => "there",
  encode: (message) => Uint8Array.of(message),
  take: () => undefined,
};

/** Runs a program with a transport. @returns the messages that arrived on each connection, and how many connections are still open */
async function received(
  program: (transport: Transport<number>, sleep: (milliseconds: number) => Promise<void>) => Promise<void>,
): Promise<{ readonly messages: readonly (readonly number[])[]; readonly open: number }> {
  const simulation = new Simulation({ seed: "1", network: (kernel) => new SimulatedNetwork(kernel) });
  const messages: number[][] = [];
  const open = new Set<Connection>();
  simulation.host("there", async (host) => {
    const listener = host.net.listen(MESSAGE_PORT);
    for (;;) {
      const connection = await listener.accept();
      const own: number[] = [];
      messages.push(own);
      open.add(connection);
      host.spawn("receive", async () => {
        for (let bytes; (bytes = await connection.receive().catch(() => undefined)) !== undefined;) {
          for (const message of decodeFrame(bytes) as readonly Uint8Array[]) own.push(message[0] as number);
        }
        open.delete(connection);
      });
    }
  });
  const here = simulation.host("here", (host) =>
    program(new Transport(host, SECOND, ENDPOINT), (milliseconds) => host.clock.sleep(milliseconds * MILLISECOND)),
  );
  await run(simulation, { until: () => here.mainFinished, deadline: 10 * SECOND });
  return { messages, open: open.size };
}

test("messages that are sent before there is a connection share one", async () => {
  const { messages } = await received(async (transport, sleep) => {
    transport.send([1]);
    transport.send([2]);
    await sleep(100);
    transport.send([3]);
    await sleep(100);
  });
  expect(messages).toEqual([[1, 2, 3]]);
});

test("a transport that ends while it connects leaves no connection", async () => {
  const { open } = await received(async (transport, sleep) => {
    transport.send([1]);
    // The task that connects has begun by then, and no message has arrived yet.
    await sleep(0.01);
    transport.end();
    await sleep(100);
  });
  expect(open).toBe(0);
});
