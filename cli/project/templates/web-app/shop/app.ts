// A shop that has three of each product. A background worker ships each order.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const STOCK = 3;

// Without the timeouts, connections to a machine that has lost its power would fill the pool.
const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: 4,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
});
// An error event without a listener would end the process. The pool listens only to its idle connections.
const logError = (error: Error) => console.error(error.message);
pool.on("error", logError).on("connect", (client) => client.on("error", logError));

async function inTransaction<Result>(work: (db: pg.PoolClient) => Promise<Result>): Promise<Result> {
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await work(db);
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    // PostgreSQL rolls back when the connection closes.
    db.release(true);
    throw error;
  }
}

/** Returns false if the product is sold out. */
function placeOrder(product: string, id: string): Promise<boolean> {
  return inTransaction(async (db) => {
    const sell =
      "insert into products values ($1, 1) on conflict (name) do update set sold = products.sold + 1 where products.sold < $2";
    if ((await db.query(sell, [product, STOCK])).rowCount === 0) return false;
    await db.query("insert into orders values ($1, $2)", [id, product]);
    await db.query("insert into jobs values ($1)", [id]);
    return true;
  });
}

async function listOrders(product: string): Promise<object[]> {
  const shipments = "select count(*)::int from shipments where order_id = id";
  return (
    await pool.query(`select id, (${shipments}) as shipments from orders where product = $1 order by id`, [product])
  ).rows;
}

/** Returns false if there was no job. */
async function shipOneOrder(): Promise<boolean> {
  const { rows } = await pool.query(`
    update jobs set claimed_at = now() where order_id = (
      select order_id from jobs where claimed_at is null
      or claimed_at < now() - interval '5 seconds' -- BREAK ME: remove this line, and nobody takes over an abandoned job.
      limit 1 for update skip locked)
    returning order_id`);
  if (rows.length === 0) return false;
  // If another worker has taken the job over, only one of the two can delete it.
  const ship =
    "with done as (delete from jobs where order_id = $1 returning order_id) insert into shipments select * from done";
  await pool.query(ship, [rows[0].order_id]);
  return true;
}

createServer(async (request, response) => {
  const [, product] = /^\/products\/([^/]+)\/orders$/.exec(request.url ?? "") ?? [];
  try {
    if (product === undefined) return response.writeHead(404).end();
    if (request.method === "GET") return response.end(JSON.stringify(await listOrders(product)));
    const { id } = (await json(request)) as { id: string };
    response.writeHead((await placeOrder(product, id)) ? 201 : 409).end();
  } catch (error) {
    logError(error as Error);
    response.writeHead(500).end();
  }
}).listen(Number(process.env.PORT));

for (;;) if (!(await shipOneOrder().catch(logError))) await sleep(1000);
