import { expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import type { TraceEvent } from "../../../../host/trace.ts";
import type { ByteChannel } from "../../../../programs/program.ts";
import { AdapterCall } from "../../../../programs/server/adapter/adapter-call.ts";
import { ConnectionPool } from "../../../../programs/server/adapter/connection-pool.ts";

function replyWith(head: string): ByteChannel {
  return {
    send: () => Promise.resolve(),
    receive: () => Promise.resolve(Buffer.from(`HTTP/1.1 ${head}\r\nContent-Length: 0\r\n\r\n`)),
    close() {},
  };
}

test.each([
  ["a redirect", "307 Moved\r\nLocation: http://n0/k", ["/k"], ["n0"]],
  ["the node's own answer", "200 OK", ["/k"], []],
  ["answers of two nodes", "200 OK", ["http://n0/k", "/k"], []],
])("another node is recorded only if it alone has answered: %s", async (_, ownReply, targets, nodes) => {
  const events: TraceEvent[] = [];
  const host = {
    name: "n1",
    clock: { timer: () => ({ cancel() {} }) },
    net: { connect: () => Promise.resolve(replyWith("200 OK")) },
    recorder: { trace: (event: TraceEvent) => events.push(event) },
  } as unknown as Host;
  const call = new AdapterCall(
    {
      host,
      node: host.name,
      nodes: ["n0", "n1"],
      port: 80,
      callId: 1,
      pool: new ConnectionPool(host.clock, () => replyWith(ownReply)),
    },
    1,
  );
  await call.run("read", ({ http }) => Promise.all(targets.map((target) => http("GET", target))));
  expect(events.filter(({ kind }) => kind === "answer-relayed").map(({ node }) => node)).toEqual(nodes);
});
