// Once it is ready, the client sends its queued commands. If a write fails, it queues the next command again, and takes
// it from the queue again, without end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

test("redis 3.1.2, which bee-queue uses, loops for ever if its connection is reset as it becomes ready", () =>
  finds(
    /an endless loop/,
    simulate({ nodes: { redis: { file: "../databases/redis.mjs" } }, seeds: 100, tries: 0 }, async (sim) => {
      const client = (await sim.import("redis-3.1.2")).createClient({ host: "redis" }).on("error", () => {});
      // The loop would hang this test too, so count its turns.
      const send = client.internal_send_command.bind(client);
      let turns = 0;
      client.internal_send_command = (command) => (++turns < 1000 ? send(command) : assert.fail("an endless loop"));
      for (const key of ["a", "b", "c"]) client.get(key, () => {});
      await sim.after("redis", "send", { fault: "resetConnections" });
      await sim.sleep(5000);
    }),
  ));
