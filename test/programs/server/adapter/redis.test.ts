import { expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import { AdapterCall } from "../../../../programs/server/adapter/adapter-call.ts";
import { ConnectionPool } from "../../../../programs/server/adapter/connection-pool.ts";
import type { ServerClient } from "../../../../programs/server/index.ts";

/** Runs a method against a server that sends `replies` one byte at a time. */
async function ask(replies: string, method: (client: ServerClient) => unknown) {
  const unsent = [...Buffer.from(replies)];
  const sent: string[] = [];
  let connections = 0;
  const host = { name: "n0", clock: { timer: () => ({ cancel() {} }) } } as unknown as Host;
  const connect = () => {
    connections++;
    return {
      send: (bytes: Uint8Array) => Promise.resolve(void sent.push(Buffer.from(bytes).toString())),
      receive: () => Promise.resolve(Uint8Array.from(unsent.splice(0, 1))),
      close() {},
    };
  };
  const call = new AdapterCall(
    { host, node: "n0", nodes: ["n0"], port: 6379, callId: 1, pool: new ConnectionPool(host.clock, connect) },
    1,
  );
  return { result: await call.run("read", method), call, sent, connections };
}

test.each([
  ["+OK\r\n", { value: "OK" }],
  ["-LOADING wait\r\n", { error: "LOADING wait" }],
  [":-7\r\n", { value: -7 }],
  ["$6\r\né\r\nab\r\n", { value: "é\r\nab" }],
  ["$0\r\n\r\n", { value: "" }],
  ["$-1\r\n", { value: null }],
  ["*3\r\n$1\r\na\r\n*-1\r\n-ERR no\r\n", { value: ["a", null, { error: "ERR no" }] }],
  ["%1\r\n+k\r\n~2\r\n_\r\n,1.5\r\n", { value: ["k", [null, 1.5]] }],
  ["$5\r\nab", undefined],
  ["HTTP/1.1 400 Bad Request\r\n", undefined],
])("the reply %j is read as %j", async (reply, expected) => {
  expect((await ask(reply, ({ redis }) => redis("GET", "k"))).result).toEqual(expected);
});

test("the commands of a call share one connection, and each gets its own reply", async () => {
  const { result, sent, connections, call } = await ask("+OK\r\n-BUSY script\r\n", ({ redis }) =>
    Promise.all([redis("SET", "é", 1), redis("GET", "k")]),
  );
  expect(result).toEqual([{ value: "OK" }, { error: "BUSY script" }]);
  expect(sent).toEqual(["*3\r\n$3\r\nSET\r\n$2\r\né\r\n$1\r\n1\r\n", "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"]);
  expect(connections).toBe(1);
  expect(call.describe()).toBe("GET k → -BUSY script");
  expect(call.replyUnclassified()).toMatchObject({ code: "unavailable" });
});

test("a command with a missing word is the adapter's mistake", async () => {
  await expect(ask("", ({ redis }) => redis("GET", undefined as never))).rejects.toThrow("redis takes strings");
});

test("a reply in the adapter's own protocol is quoted whole, although it came in pieces", async () => {
  const { call } = await ask("OK\n", async ({ connect }) => {
    const server = await connect();
    await server.write("SET k v\n");
    return await server.readLine();
  });
  expect(call.describe()).toBe("SET k v → OK");
});
