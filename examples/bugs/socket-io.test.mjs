// The server replays missed events before it confirms the connection, and the client buffers them until then. If the
// connection breaks in between, the client keeps that buffer, but asks for the same events again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

test("socket.io 4.8.4 delivers an event twice if the recovery of a session is interrupted", () =>
  finds(
    /delivered twice/,
    simulate({ nodes: { server: { file: "./socket-io-server.cjs" } }, seeds: 100 }, async (sim) => {
      const received = [];
      const socket = (await sim.import("socket.io-client")).io("http://server", { transports: ["websocket"] });
      socket.on("count", (count) => received.push(count));
      await sim.sleep(1000);
      sim.resetConnections("server");
      await sim.after("server", "send", { count: sim.random.between(1, 6), fault: "resetConnections" });
      await sim.sleep(10_000);
      socket.close();
      assert.equal(new Set(received).size, received.length, `an event was delivered twice: ${received}`);
    }),
  ));
