// The provider gives up a silent connection after 30 s, but only once it is open. The handshake has no timeout.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

test("y-websocket 3.1.0 never reconnects if its server hangs and loses power during the handshake", () =>
  finds(
    /still connecting/,
    simulate({ nodes: { server: { file: "./y-websocket-server.cjs" } } }, async (sim) => {
      const [{ Doc }, { WebsocketProvider }] = [await sim.import("yjs"), await sim.import("y-websocket")];
      const options = { WebSocketPolyfill: (await sim.import("ws")).WebSocket, disableBc: true };
      const provider = new WebsocketProvider("ws://server", "room", new Doc(), options);
      await sim.sleep(sim.random.between(0, 4));
      sim.pause("server");
      await sim.sleep(1000);
      sim.powerLoss("server");
      await sim.restart("server");
      let connects = 0;
      provider.on("status", ({ status }) => status === "connected" && connects++);
      await sim.sleep(500_000);
      assert.ok(connects > 0, "the provider is still connecting");
    }),
  ));
