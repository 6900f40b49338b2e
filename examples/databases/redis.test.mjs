import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";

const nodes = { redis: { file: "./redis.mjs" } };

async function connect(sim) {
  const { Redis } = await sim.import("ioredis");
  return new Redis({ host: "redis" }).on("error", () => {});
}

test("a client of Redis runs commands and Lua, and reconnects", () =>
  simulate({ seeds: 2, nodes }, async (sim) => {
    const redis = await connect(sim);
    await redis.set("k", 1);
    sim.resetConnections("redis");
    assert.equal(await redis.eval("return redis.call('incr', KEYS[1])", 1, "k"), 2);
  }));

test("the traps: every restart empties js-redis-server, and it lacks some commands", () =>
  simulate({ seeds: 1, nodes }, async (sim) => {
    const redis = await connect(sim);
    await redis.set("k", 1);
    await sim.sleep(60_000);
    await sim.restart("redis");
    assert.equal(await redis.get("k"), null);
    await assert.rejects(redis.brpoplpush("from", "to", 1), /unknown command/);
  }));
