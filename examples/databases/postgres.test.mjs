import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "faultline/node";

/** Reads, waits and writes. If three do so at once on a real PostgreSQL, the count ends at 1. */
async function increment(pool, sim) {
  const client = await pool.connect();
  await client.query("begin");
  const { rows } = await client.query("select n from counter");
  await sim.sleep(200);
  await client.query("update counter set n = $1", [rows[0].n + 1]);
  await client.query("commit");
  client.release();
}

test("pg works; the traps: transactions take turns, which hides lost updates, and fsync is off", () =>
  simulate({ seeds: 1, nodes: { db: { file: "./postgres.mjs" } } }, async (sim) => {
    await sim.listening("db", 5432);
    const { Pool } = await sim.import("pg");
    const pool = new Pool({ host: "db", user: "postgres" });
    await pool.query("create table counter as select 0 as n");
    await Promise.all([1, 2, 3].map(() => increment(pool, sim)));
    assert.deepEqual((await pool.query("select n from counter")).rows, [{ n: 3 }]);
    assert.deepEqual((await pool.query("show fsync")).rows, [{ fsync: "off" }]);
    await pool.end();
  }));

test("pg logs in with the right password only", () =>
  simulate({ seeds: 1, nodes: { db: { file: "./password.mjs" } } }, async (sim) => {
    const { Client } = await sim.import("pg");
    const logIn = (password) => new Client({ host: "db", user: "postgres", password }).connect();
    await logIn("secret");
    await assert.rejects(logIn("guess"), /password authentication failed/);
  }));
