// The client retries after 5 s. It then removes the listeners of its old socket, but does not close that socket.
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const nodes = {
  server: { file: "./automerge-server.mjs" },
  client: { file: "./automerge-client.mjs", args: ["ws://server"] },
};

test("a client of automerge-repo 2.5.6 crashes if its server hangs and then goes down", () =>
  finds(
    /client crashed: .*(ECONNRESET|socket hang up)/,
    simulate({ nodes, tries: 0 }, async (sim) => {
      sim.pause("server");
      sim.resetConnections("client");
      await sim.sleep(sim.random.between(0, 30_000));
      sim.kill("server");
      await sim.sleep(1000);
    }),
  ));
