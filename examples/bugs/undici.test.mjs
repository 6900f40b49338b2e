import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const deliversWholeBodies = (version, seeds) =>
  simulate({ nodes: { web: { file: "./undici-server.cjs" } }, seeds }, async (sim) => {
    const { Agent, RetryAgent, fetch } = await sim.import(`undici-${version}`);
    const answer = fetch("http://web/", { dispatcher: new RetryAgent(new Agent()) }).then((response) =>
      response.text(),
    );
    const outcome = answer.catch(() => undefined); // It may fail, but must not return another text.
    await sim.sleep(sim.random.between(0, 150));
    sim.resetConnections("web");
    const text = await outcome;
    assert.ok(text === undefined || text === "Hello World", `the body is "${text}"`);
  });

test("nodejs/undici#3356: a retry of 6.19.2 repeats the beginning of a body", () =>
  finds(/the body is "Hello Hello World"/, deliversWholeBodies("6.19.2", 30)));

test("6.29.2 does not", () => deliversWholeBodies("6.29.2", 10));
