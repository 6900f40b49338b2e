// antietcd is a replicated key-value store from npm, with Raft elections. With --stale_read 0, it promises strict
// serializability.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";

const NAMES = ["a", "b", "c"];
const cluster = NAMES.map((name) => `${name}=http://${name}:2379`).join();
const nodes = Object.fromEntries(
  NAMES.map((name) => {
    const args = `--node_id ${name} --cluster ${cluster} --cluster_key secret --data db.gz --stale_read 0`;
    return [name, { file: "antietcd/antietcd-app.js", args: args.split(" ") }];
  }),
);

async function call(node, method, fields) {
  const response = await fetch(`http://${node}:2379/v3/kv/${method}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ key: btoa("/k"), ...fields }),
    signal: AbortSignal.timeout(2000),
  });
  if (!response.ok) throw new Error(`${response.status} ${(await response.text()).trim()}`);
  return response.json();
}

const write = (node, value) => call(node, "put", { value: btoa(value) });

async function read(node) {
  const { kvs } = await call(node, "range");
  return kvs?.[0] && Number(atob(kvs[0].value));
}

/** A client at each node reads and writes one key while faults come and go. What they saw must be linearizable. */
const isLinearizable = (kinds, options) =>
  simulate({ nodes, tries: 0, ...options }, async (sim) => {
    let written = 0;
    let isOver = false;
    await sim.sleep(8000); // the first election
    const clients = NAMES.map(async (node, process) => {
      while (!isOver) {
        const value = sim.random.chance(1, 2) ? ++written : undefined;
        if (value === undefined) await sim.record({ process, f: "read" }, () => read(node));
        else await sim.record({ process, f: "write", value }, () => write(node, value));
        await sim.sleep(sim.random.between(1, 3000));
      }
    });
    await sim.randomFaults({ kinds, duration: 30_000 });
    await sim.sleep(15_000);
    isOver = true;
    await Promise.all(clients);
    sim.check("register");
  });

test("two seeds with partitions are linearizable, if crashed servers are restarted", () =>
  isLinearizable(["partition"], { seeds: 2, onCrash: "restart" }));

test("a server of antietcd 1.3.1 crashes when a partition heals", () =>
  finds(/crashed: BUG: revision \d+ not locked/, isLinearizable(["partition"], { seeds: 100 })));

// It syncs its file and renames it, but does not sync the folder.
test("antietcd 1.3.1 loses an acknowledged write when the power fails", () =>
  finds(
    /the write is lost/,
    simulate({ nodes, tries: 0 }, async (sim) => {
      await sim.sleep(8000);
      await write("a", 1);
      await sim.sleep(sim.random.between(0, 1000));
      sim.powerLoss(...NAMES);
      await sim.restart(...NAMES);
      await sim.sleep(15_000);
      assert.equal(await read("a"), 1, "the write is lost");
    }),
  ));
