import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import { SECOND } from "../../../../host/time.ts";
import { DirectConnection } from "../../../../programs/process/sockets/direct-connection.ts";
import { AdapterCall } from "../../../../programs/server/adapter/adapter-call.ts";
import type { ServerClient } from "../../../../programs/server/adapter/adapter.ts";
import { ConnectionPool } from "../../../../programs/server/adapter/connection-pool.ts";

const COUNTED = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi";
const CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n";
const get = async ({ http }: ServerClient): Promise<string> => (await http("GET", "/")).text;

/** Returns a pool for a server that gives the same reply to each request. */
function createPool(reply: string) {
  const connections: DirectConnection[] = [];
  const timers = new Set<() => void>();
  const timer = (_delay: number, expire: () => void) => {
    timers.add(expire);
    return { cancel: () => timers.delete(expire) };
  };
  const host = { name: "n0", clock: { timer } } as unknown as Host;
  const connect = (): DirectConnection => {
    const connection = new DirectConnection(0, ({ kind }) => {
      if (kind === "data") connection.perform({ kind: "send", fd: 0, bytes: Buffer.from(reply) });
    });
    connections.push(connection);
    return connection;
  };
  const pool = new ConnectionPool(host.clock, connect);
  pool.manage("http", "redis", "raw");
  const call = (method: (client: ServerClient) => unknown) =>
    new AdapterCall({ host, node: "n0", nodes: ["n0"], port: 80, callId: 1, pool }, SECOND).run("read", method);
  return { pool, call, connections, timers };
}

test.each([
  [COUNTED, 1],
  [`${CHUNKED}\r\n`, 1],
  [CHUNKED, 2],
  [`${COUNTED}\n`, 2],
  [COUNTED.replace("1.1", "1.0"), 2],
  [COUNTED.replace("OK", "OK\r\nConnection: Close"), 2],
])("two requests with the reply %j need %i connections", async (reply, count) => {
  const { call, connections } = createPool(reply);
  expect([await call(get), await call(get)]).toEqual(["hi", "hi"]);
  expect(connections).toHaveLength(count);
});

test.each([
  ["set", "+OK\r\n", 1],
  ["SELECT", "+OK\r\n", 2],
  ["BEGIN", "+OK\r\n", 2],
  ["SET", "-ERR\r\n", 2],
  ["SET", "+OK\r\n+OK\r\n", 2],
])("two calls that begin with %s and get %j need %i connections", async (command, reply, count) => {
  const { call, connections } = createPool(reply);
  const method = async ({ redis }: ServerClient) => [await redis(command), await redis("GET")];
  await call(method);
  await call(method);
  expect(connections).toHaveLength(count);
});

test.each([
  { kind: "close", fd: 0, hasUnread: false },
  { kind: "send", fd: 0, bytes: Buffer.from("HTTP/1.1 408 Timeout\r\n\r\n") },
] as const)("an idle connection is not used again after the server's $kind", async (order) => {
  const { call, connections } = createPool(COUNTED);
  await call(get);
  connections[0]?.perform(order);
  await setImmediate();
  expect(await call(get)).toBe("hi");
  expect(connections).toHaveLength(2);
});

test("idle connections make room for a new one that the server does not answer", async () => {
  const { pool, call, connections, timers } = createPool(COUNTED);
  await call(get);
  pool.borrow(80, "raw");
  for (const expire of timers) expire();
  await call(get);
  expect(connections.map(({ hasEnded }) => hasEnded)).toEqual([true, false, true]);
});
