// aedes is an MQTT broker. With QoS 2, MQTT delivers each message exactly once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const nodes = { broker: { file: "./aedes-broker.cjs" } };

async function connect(sim, clientId) {
  const { connectAsync } = await sim.import("mqtt");
  return (await connectAsync("mqtt://broker", { clientId, clean: false })).on("error", () => {});
}

test("aedes 1.2.0 delivers a completed message again after a burst and a reconnect", () =>
  finds(
    /delivered twice/,
    simulate({ nodes }, async (sim) => {
      const [publisher, subscriber] = [await connect(sim, "publisher"), await connect(sim, "subscriber")];
      const received = [];
      await subscriber.on("message", (_, message) => received.push(String(message))).subscribeAsync("t", { qos: 2 });
      await Promise.all(["a", "b", "c"].map((message) => publisher.publishAsync("t", message, { qos: 2 })));
      await sim.sleep(2000);
      assert.deepEqual(received.toSorted(), ["a", "b", "c"]);
      sim.resetConnections("broker");
      await sim.sleep(3000);
      assert.equal(received.length, 3, `a message was delivered twice: ${received}`);
    }),
  ));

const completesPublishing = (aedes, seeds) =>
  simulate({ nodes, modules: { aedes }, seeds }, async (sim) => {
    const publisher = await connect(sim, "publisher");
    let isComplete = false;
    const reset = sim.after("test", "send", { count: sim.random.between(1, 2), fault: "resetOneEnd" });
    publisher.publish("t", "a", { qos: 2 }, () => (isComplete = true));
    await reset;
    await sim.sleep(5000);
    assert.ok(isComplete, "the publisher is stuck");
  });

test("moscajs/aedes#634: 0.42.5 disconnects a client that repeats a PUBREL, again and again", () =>
  finds(/the publisher is stuck/, completesPublishing("aedes-0.42.5", 30)));

test("1.2.0 answers it", () => completesPublishing("aedes", 10));
