const { rmSync } = require("node:fs");
const { createServer } = require("node:http");
const { Database } = require("node-sqlite3-wasm");

// The lock is a folder, which a crash leaves behind. A machine has one process, so at the start nobody holds it.
if (!process.env.KEEP_LOCK) rmSync("/data/db.sqlite.lock", { recursive: true, force: true });
const db = new Database("/data/db.sqlite");
db.exec("pragma locking_mode = exclusive; pragma journal_mode = wal");
db.exec("create table if not exists kv (k primary key, v)");

createServer(({ method, url }, response) => {
  const [, key, value] = url.split("/");
  if (method === "PUT") db.run("insert or replace into kv values (?, ?)", [key, value]);
  response.end(db.get("select v from kv where k = ?", [key])?.v ?? "null");
}).listen(80);
