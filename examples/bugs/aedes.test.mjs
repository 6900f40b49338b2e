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

/** Publishes three messages at once, and later lets the clients reconnect. */
const publishBurst = (check) =>
  simulate({ nodes, tries: 0 }, async (sim) => {
    const [publisher, subscriber] = [await connect(sim, "publisher"), await connect(sim, "subscriber")];
    const received = [];
    await subscriber.on("message", (_, message) => received.push(String(message))).subscribeAsync("t", { qos: 2 });
    await Promise.all(["a", "b", "c"].map((message) => publisher.publishAsync("t", message, { qos: 2 })));
    await sim.sleep(2000);
    sim.resetConnections("broker");
    await sim.sleep(3000);
    check(received, new Set(received).size);
  });

// Both have one cause: aedes-persistence takes a pending PUBREL for the next one, and overwrites its packet identifier.
test("aedes 1.2.0 delivers a message of a burst twice", () =>
  finds(
    /delivered twice/,
    publishBurst((received, distinct) => assert.equal(distinct, received.length, `delivered twice: ${received}`)),
  ));

test("aedes 1.2.0 loses a message of a burst", () =>
  finds(
    /delivered only/,
    publishBurst((received, distinct) => assert.equal(distinct, 3, `delivered only ${received}`)),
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
