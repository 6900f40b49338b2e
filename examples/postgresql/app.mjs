// An ordinary application, which keeps its data in PostgreSQL through a pool of the package "pg".
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const UPSERT = "insert into kv values ($1, $2) on conflict (k) do update set v = $2";
// Without the timeouts, connections to a machine that has lost its power would fill the pool.
const pool = new pg.Pool({ host: "db", user: "postgres", max: 4, connectionTimeoutMillis: 1000, query_timeout: 1000 });
pool.on("error", (error) => console.error(`lost an idle connection: ${error.message}`));

createServer(async (request, response) => {
  try {
    if (request.method === "PUT") {
      await pool.query(UPSERT, [request.url, await text(request)]);
      response.end();
    } else {
      const { rows } = await pool.query("select v from kv where k = $1", [request.url]);
      response.writeHead(rows.length === 0 ? 404 : 200).end(rows[0]?.v);
    }
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(8080);
