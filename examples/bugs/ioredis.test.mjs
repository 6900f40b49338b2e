import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const settlesCommands = (version, seeds) =>
  simulate({ nodes: { redis: { file: "../databases/redis.mjs" } }, seeds }, async (sim) => {
    const { Redis } = await sim.import(`ioredis-${version}`);
    const redis = new Redis({ host: "redis", autoResendUnfulfilledCommands: false }).on("error", () => {});
    await redis.ping();
    let isSettled = false;
    Promise.allSettled([redis.blpop("list", 1)]).then(() => (isSettled = true));
    await sim.sleep(sim.random.between(0, 2000));
    sim.resetConnections("redis");
    await sim.sleep(60_000);
    assert.ok(isSettled, "the command never settles");
  });

test("redis/ioredis#2193: 6.0.0 never settles a command that it does not resend", () =>
  finds(/the command never settles/, settlesCommands("6.0.0", 30)));

test("6.2.0 settles it", () => settlesCommands("6.2.0", 10));
