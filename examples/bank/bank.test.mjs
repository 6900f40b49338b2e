// A client that retries after a timeout cannot know whether its first attempt was carried out.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";

async function depositWithRetries(bank, headers) {
  for (;;) {
    try {
      return await fetch(`${bank}/deposit`, { method: "POST", headers, signal: AbortSignal.timeout(1000) });
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

const countsOnce = (headers) =>
  simulate({ seeds: 30, nodes: { bank: { file: "./server.mjs" } } }, async (sim) => {
    await fetch("http://bank/balance");
    sim.drop("bank", "test"); // answers are lost for a while
    setTimeout(sim.heal, sim.random.between(0, 3000));
    await depositWithRetries("http://bank", headers);
    assert.equal(await (await fetch("http://bank/balance")).json(), 1);
  });

test("without an idempotency key, a deposit that is retried counts twice", () =>
  assert.rejects(countsOnce({}), (error) => {
    console.log(error.message);
    return error.cause.actual === 2;
  }));

test("with an idempotency key, it counts once", () => countsOnce({ "Idempotency-Key": "deposit-1" }));
