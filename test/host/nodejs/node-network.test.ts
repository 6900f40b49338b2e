// @module-tag posix
/** What only a real network has: descriptors, and other programs. The rest is in ../contract/. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Connection } from "../../../host/network.ts";
import { createNetworkedNodeHost, type NetworkedNodeHost } from "../../../host/nodejs/node-host.ts";
import type { NodeAddress } from "../../../host/nodejs/node-network.ts";
import { SystemPorts } from "../../../host/nodejs/system-ports.ts";
import { codeOf } from "../contract/hosts.ts";

const LOOPBACK = "127.0.0.1";
const onLinux = test.runIf(process.platform === "linux");

function hostAt(address: Omit<NodeAddress, "address">): NetworkedNodeHost {
  const host = createNetworkedNodeHost({ name: "node", mounts: {} }, { node: { address: LOOPBACK, ...address } });
  onTestFinished(() => host.end());
  return host;
}

/** Starts another program's server, which accepts connections and never reads or closes them. */
async function silentServer(): Promise<number> {
  const sockets: Socket[] = [];
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) =>
    sockets.push(socket.on("error", () => undefined)),
  );
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, LOOPBACK), "listening");
  return (server.address() as AddressInfo).port;
}

/** Returns a header that announces `length` bytes, and the part of them that is sent. */
function truncatedFrame({ length, body }: { length: number; body: number[] }): number[] {
  const header = Buffer.alloc(4);
  header.writeUInt32LE(length);
  return [...header, ...body];
}

const frame = (body: number[]): number[] => truncatedFrame({ length: body.length, body });

/** Connects to a node without the help of a host, and sends a greeting and these frames. */
async function connectAndSend(...frames: number[][]): Promise<{ socket: Socket; accepted: Connection }> {
  const ports = new SystemPorts();
  const listener = hostAt({ ports }).net.listen(7000);
  await expect.poll(() => ports.find(listener.local)).toBeDefined();
  const socket = connect(ports.find(listener.local) as number, LOOPBACK).on("error", () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(Buffer.of(1, 0x61, ...frames.flat()));
  return { socket, accepted: await listener.accept() };
}

/** Returns the columns of /proc/net/tcp for the socket with this port of its own (proc_net(5)). */
function rowOf(port: number): string[] | undefined {
  const local = `0100007F:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const rows = readFileSync("/proc/net/tcp", "utf8").split("\n");
  return rows.map((row) => row.trim().split(/\s+/)).find((row) => row[1] === local && row[9] !== "0");
}

test("a port that another program has is refused at once, and the node goes on", async () => {
  const port = await silentServer();
  const host = hostAt({});
  expect(await codeOf(() => host.net.listen(port))).toBe("EADDRINUSE");
  expect((await host.net.connect({ host: "node", port })).peer.port).toBe(port);
});

test("a header that announces more than the longest message resets the connection at once", async () => {
  const { accepted } = await connectAndSend(truncatedFrame({ length: 2 ** 32 - 1, body: [] }));
  expect(await codeOf(accepted.receive())).toBe("ECONNRESET");
});

test("a stream that ends within a message was not closed", async () => {
  const { socket, accepted } = await connectAndSend(frame([7]), truncatedFrame({ length: 2, body: [8] }));
  socket.end();
  expect(await accepted.receive()).toEqual(Uint8Array.of(7));
  expect(await codeOf(accepted.receive())).toBe("ECONNRESET");
});

onLinux("reset() frees the descriptor at any moment after close()", async () => {
  const port = await silentServer();
  const { net, clock } = hostAt({});
  const moments = [
    () => undefined,
    () => new Promise((resolve) => process.nextTick(resolve)),
    () => clock.sleep(5_000_000),
  ];
  for (const moment of moments) {
    const connection = await net.connect({ host: "node", port });
    await clock.sleep(2_000_000);
    expect(rowOf(connection.local.port)).toBeDefined();
    connection.close();
    await moment();
    connection.reset();
    // A socket without a descriptor has inode 0.
    await expect.poll(() => rowOf(connection.local.port)).toBeUndefined();
  }
});

onLinux("an idle connection has a keep-alive timer, so that it notices a machine that is gone", async () => {
  const connection = await hostAt({}).net.connect({ host: "node", port: await silentServer() });
  await expect.poll(() => rowOf(connection.local.port)?.[5]).toMatch(/^02:/);
});
