import { expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import { AdapterCall } from "../../../../programs/server/adapter/adapter-call.ts";
import { ConnectionPool } from "../../../../programs/server/adapter/connection-pool.ts";
import type { ServerClient } from "../../../../programs/server/index.ts";
import { splitPauses } from "../../../../topologies/operations/operation.ts";

const TIMEOUT = 1000;

/** Returns what was sent and waited for, in order. Every timer but the timeout fires at once. */
async function follow(reply: string, method: (client: ServerClient) => Promise<unknown>): Promise<unknown[]> {
  const schedule: unknown[] = [];
  const timer = (delay: number, fire: () => void) => {
    if (delay !== TIMEOUT) {
      schedule.push(delay);
      queueMicrotask(fire);
    }
    return { cancel() {} };
  };
  const host = { name: "n0", clock: { timer } } as unknown as Host;
  const pool = new ConnectionPool(host.clock, () => ({
    send: (bytes) => Promise.resolve(void schedule.push(/[a-z]/.exec(Buffer.from(bytes).toString())?.[0])),
    receive: () => Promise.resolve(Buffer.from(reply)),
    close() {},
  }));
  const access = { host, node: "n0", nodes: ["n0"], port: 80, callId: 1, pool };
  await new AdapterCall(access, TIMEOUT, [5, 0, 7]).run("txn", method);
  return schedule;
}

test.each<[string, string, (client: ServerClient, word: string) => Promise<unknown>]>([
  ["http", "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n", ({ http }, word) => http("GET", `/${word}`)],
  ["redis", "+OK\r\n", ({ redis }, word) => redis(word)],
])("the pauses of a transaction come between the requests of %s", async (_name, reply, ask) => {
  const schedule = await follow(reply, async (client) => {
    for (const word of "abcde") await ask(client, word);
  });
  expect(schedule).toEqual(["a", 5, "b", "c", 7, "d", "e"]);
});

test("in the adapter's own protocol, the pieces of one request share a pause and keep their order", async () => {
  const schedule = await follow("ok\n", async ({ connect }) => {
    const connection = await connect();
    for (const pieces of [["a", "b"], ["c", "d"], ["e"]]) {
      await Promise.all(pieces.map((piece) => connection.write(piece)));
      await connection.readLine();
    }
  });
  expect(schedule).toEqual(["a", "b", 5, "c", "d", "e"]);
});

test("a method gets a transaction without its pauses", () => {
  expect(splitPauses({ op: "txn", steps: [], pauses: [5] })).toEqual([{ op: "txn", steps: [] }, [5]]);
});
