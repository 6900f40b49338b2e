import { createServer } from "node:http";
import { Level } from "level";

const db = new Level("/data/db");
await db.open();

createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split("/");
  if (method === "PUT") await db.put(key, value, { sync: !process.env.NO_SYNC });
  response.end((await db.get(key)) ?? "null");
}).listen(80);
