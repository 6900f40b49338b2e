import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const nodes = { redis: { file: "../databases/redis.mjs" } };

const resumesWork = (version, seeds) =>
  simulate({ nodes, seeds, tries: 0 }, async (sim) => {
    const { Queue, Worker } = await sim.import(`bullmq-${version}`);
    const options = { connection: { host: "redis" } };
    let done = 0;
    new Worker("q", async () => void done++, options).on("error", () => {});
    await sim.sleep(1000);
    sim.kill("redis");
    await sim.sleep(sim.random.between(0, 20_000));
    await sim.restart("redis");
    await new Queue("q", options).add("job", {});
    await sim.sleep(60_000);
    assert.equal(done, 1, "the worker is stuck");
  });

test("taskforcesh/bullmq#4585: a worker of 6.1.2 never resumes after an outage of Redis", () =>
  finds(/the worker is stuck/, resumesWork("6.1.2", 30)));

test("one of 6.9.0 does", () => resumesWork("6.9.0", 5));
