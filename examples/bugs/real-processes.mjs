// The findings once more, without Faultline: real processes, loopback and a real disk. It needs Linux with strace,
// and real time decides these tests, so the gate does not run them. Run them with `npm run test:real`.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import fs, { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { connectAsync } from "mqtt";
import sqlite from "node-sqlite3-wasm";
import { io } from "socket.io-client";

const cwd = import.meta.dirname;
const source = (code) => ["--input-type=module", "--eval", code];

function start(t, args, env) {
  const child = spawn(process.execPath, args, { cwd, env });
  t.after(() => child.kill("SIGKILL"));
  return child;
}

function newPath(t) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-real-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return join(folder, "data");
}

async function listen(t, accept) {
  const server = createServer((socket) => {
    t.after(() => socket.destroy());
    accept(socket.on("error", () => {}));
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, port: server.address().port };
}

/** Starts a server that accepts connections, and never answers. */
async function silentServer(t) {
  const sockets = [];
  const { port } = await listen(t, (socket) => sockets.push(socket));
  return { sockets, url: `ws://127.0.0.1:${port}` };
}

/** Returns the names of a program's calls that sync or rename, in their order. */
function syncsAndRenames(t, code) {
  const log = newPath(t);
  const calls = "trace=/sync|rename";
  const { status } = spawnSync("strace", ["-f", "-o", log, "-e", calls, process.execPath, ...source(code)], { cwd });
  assert.equal(status, 0);
  return readFileSync(log, "utf8").match(/(?<=^\d+ +)(\w*sync|rename)(?=\w*\()/gm);
}

/** Publishes three messages at once, while the subscriber's acknowledgements are held back or not. */
async function publishBurst(t, holdsBack) {
  const broker = start(t, ["aedes-broker.cjs"], { HOST: "127.0.0.1", PORT: "0" });
  const url = `mqtt://127.0.0.1:${Number(await once(broker.stdout, "data"))}`;
  const [publisher, subscriber] = await Promise.all(
    ["publisher", "subscriber"].map((clientId) => connectAsync(url, { clientId, clean: false })),
  );
  t.after(() => [publisher, subscriber].forEach((client) => client.on("error", () => {}).end(true)));
  const received = [];
  await subscriber.on("message", (_, message) => received.push(String(message))).subscribeAsync("t", { qos: 2 });
  if (holdsBack) subscriber.stream.cork();
  await Promise.all(["a", "b", "c"].map((message) => publisher.publishAsync("t", message, { qos: 2 })));
  await sleep(500);
  if (holdsBack) subscriber.stream.uncork();
  await sleep(2000);
  subscriber.stream.destroy();
  await sleep(4000);
  t.diagnostic(`received: ${received}`);
  return received;
}

test("aedes delivers a message twice", async (t) => {
  const received = await publishBurst(t, false);
  assert.ok(new Set(received).size < received.length);
});

test("aedes loses a message if it reads several acknowledgements at once", async (t) => {
  assert.ok(new Set(await publishBurst(t, true)).size < 3);
});

test("socket.io delivers an event twice", async (t) => {
  const server = start(t, ["socket-io-server.cjs"], { HOST: "127.0.0.1", PORT: "0" });
  const serverPort = Number(await once(server.stdout, "data"));
  // The proxy ends the first connection after a second, and the next one just before the server's confirmation.
  let connections = 0;
  const { port } = await listen(t, (near) => {
    const number = ++connections;
    const far = connect(serverPort, "127.0.0.1").on("error", () => {});
    near.on("close", () => far.destroy()).pipe(far);
    if (number === 1) setTimeout(() => near.destroy(), 1000);
    far.on("data", (bytes) => {
      const confirmation = number === 2 ? bytes.indexOf('40{"sid"') : -1;
      if (confirmation < 0) near.write(bytes);
      else near.end(bytes.subarray(0, confirmation));
    });
  });
  const received = [];
  const socket = io(`http://127.0.0.1:${port}`, { transports: ["websocket"] });
  socket.on("count", (count) => received.push(count));
  await sleep(10_000);
  socket.close();
  assert.ok(new Set(received).size < received.length, String(received));
});

test("redis 3.1.2 blocks its process", async (t) => {
  const code = `
    import { createServer } from "node:net"; import redis from "redis-3.1.2";
    const answer = (socket) => socket.write("$9\\r\\nloading:0\\r\\n", () => socket.resetAndDestroy());
    const server = createServer((socket) => socket.once("data", () => answer(socket))).listen(0, "127.0.0.1", () => {
      const client = redis.createClient(server.address().port, "127.0.0.1").on("error", () => {});
      for (const key of ["a", "b", "c"]) client.get(key, () => {});
      setTimeout(process.exit, 1000);
    });`;
  const client = start(t, ["--trace-sigint", ...source(code)]);
  const stderr = client.stderr.toArray();
  await sleep(5000);
  client.kill("SIGINT");
  assert.match((await stderr).join(""), /send_offline_queue/);
});

test("automerge-repo crashes when a connection that it has given up is reset", async (t) => {
  const { sockets, url } = await silentServer(t);
  const client = start(t, ["automerge-client.mjs", url]);
  while (sockets.length < 2) await sleep(100);
  sockets[0].resetAndDestroy();
  assert.match((await client.stderr.toArray()).join(""), /Unhandled 'error' event[^]*ECONNRESET/);
});

test("y-websocket waits for a handshake for three times its timeout, and does not try again", async (t) => {
  const { sockets, url } = await silentServer(t);
  const client = start(
    t,
    source(`
      import { WebSocket } from "ws"; import { WebsocketProvider } from "y-websocket"; import { Doc } from "yjs";
      new WebsocketProvider("${url}", "room", new Doc(), { WebSocketPolyfill: WebSocket, disableBc: true });`),
  );
  await sleep(95_000);
  assert.deepEqual([sockets.length, client.exitCode], [1, null]);
});

for (const [name, save] of Object.entries({ "write-file-atomic": "default", atomically: "writeFile" })) {
  test(`${name} reports success for a part of a file`, (t) => {
    const path = newPath(t);
    const code = `
      import { readFileSync, writeFileSync } from "node:fs";
      writeFileSync("${path}", "old");
      await (await import("${name}")).${save}("${path}", "x".repeat(6000));
      process.stdout.write(readFileSync("${path}"));`;
    // A file system of two pages, which only this process sees.
    const mount = ["sh", "-c", 'mount -t tmpfs -o size=8k tmpfs "$0" && exec "$@"', dirname(path)];
    const { stdout, stderr } = spawnSync("unshare", ["-rm", ...mount, process.execPath, ...source(code)], { cwd });
    assert.equal(String(stdout), "x".repeat(4096), String(stderr));
  });
}

test("Utf8Stream writes a character again that a short write has split", { skip: !fs.Utf8Stream }, async (t) => {
  const dest = newPath(t);
  const limits = [2];
  const writeSync = (fd, text) => fs.writeSync(fd, Buffer.from(text).subarray(0, limits.pop()));
  const stream = new fs.Utf8Stream({ dest, sync: true, fs: { writeSync } });
  stream.write("a€b");
  stream.end();
  await once(stream, "close");
  assert.equal(readFileSync(dest, "utf8"), "a\uFFFD€b");
});

test("node-sqlite3-wasm keeps a part of a transaction that was never committed", (t) => {
  const path = newPath(t);
  const code = `
    import sqlite from "node-sqlite3-wasm";
    const db = new sqlite.Database("${path}");
    db.exec("create table t (n, padding)");
    for (let row = 0; row < 100; row++) db.exec("insert into t values (0, zeroblob(3000))");
    db.exec("pragma cache_size = 10; begin; update t set n = 1");
    process.kill(process.pid, "SIGKILL");`;
  spawnSync(process.execPath, source(code), { cwd });
  rmSync(`${path}.lock`, { recursive: true });
  const db = new sqlite.Database(path);
  assert.deepEqual(db.all("select distinct n from t order by n"), [{ n: 0 }, { n: 1 }]);
  db.close();
});

test("a kill leaves node-persist with a file that it cannot read", async (t) => {
  let isDamaged = false;
  for (let kills = 0; kills < 30 && !isDamaged; kills++) {
    const open = `import storage from "node-persist"; await storage.init({ dir: "${newPath(t)}" });`;
    const writer = start(t, source(`${open} for (;;) { await storage.setItem("k", 1); console.log(); }`));
    await once(writer.stdout, "data");
    await sleep(20);
    writer.kill("SIGKILL");
    await once(writer, "exit");
    const { stderr } = spawnSync(process.execPath, source(`${open} await storage.getItem("k")`), { cwd });
    isDamaged = /does not look like a valid storage file/.test(stderr);
  }
  assert.ok(isDamaged);
});

test("lowdb renames its file without a sync", (t) => {
  const code = `import { JSONFile } from "lowdb/node"; await new JSONFile("${newPath(t)}").write({});`;
  assert.deepEqual(syncsAndRenames(t, code), ["rename"]);
});

test("antietcd acknowledges a write without a sync after the rename", (t) => {
  const code = `
    import AntiEtcd from "antietcd";
    const server = new AntiEtcd({ ip: "127.0.0.1", port: "0", data: "${newPath(t)}" });
    await server.start();
    await server.api("kv_put", { key: btoa("/k"), value: btoa("1") });
    process.exit();`;
  assert.deepEqual(syncsAndRenames(t, code).slice(-2), ["fsync", "rename"]);
});

test("a server of antietcd crashes when a partition heals", { timeout: 600_000 }, async (t) => {
  const names = ["a", "b", "c"];
  const ports = {};
  for (const name of names) {
    const { server, port } = await listen(t);
    ports[name] = port;
    server.close();
  }
  // Each pair of servers talks through a proxy, which holds back the traffic of the one that is cut off.
  let cutOff, crash;
  const held = [];
  const proxy = (from, to) =>
    listen(t, (near) => {
      const far = connect(ports[to], "127.0.0.1").on("error", () => {});
      const pass = (act) => ([from, to].includes(cutOff) ? held.push(act) : act());
      const forward = (one, other) =>
        one.on("data", (bytes) => pass(() => other.write(bytes))).on("close", () => pass(() => other.destroy()));
      forward(near, far);
      forward(far, near);
    });
  for (const name of names) {
    const cluster = [];
    for (const peer of names) cluster.push(`${peer}=http://127.0.0.1:${(await proxy(name, peer)).port}`);
    const place = `--ip 127.0.0.1 --port ${ports[name]} --data ${newPath(t)}`;
    const args = `${place} --node_id ${name} --cluster ${cluster} --cluster_key secret --stale_read 0`;
    const { stderr } = start(t, ["../node_modules/antietcd/antietcd-app.js", ...args.split(" ")]);
    stderr.toArray().then((chunks) => (crash ??= chunks.join("")));
  }
  const write = (name) =>
    fetch(`http://127.0.0.1:${ports[name]}/v3/kv/put`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ key: btoa("/k"), value: btoa(Date.now()) }),
      signal: AbortSignal.timeout(2000),
    }).catch(() => {});
  await sleep(8000);
  const writing = setInterval(() => names.forEach(write), 700);
  t.after(() => clearInterval(writing));
  for (let round = 0; crash === undefined && !t.signal.aborted; round++) {
    cutOff = names[round % 3];
    await sleep(Math.random() * 8000);
    cutOff = undefined;
    for (const act of held.splice(0)) act();
    await sleep(2000);
  }
  assert.match(crash, /BUG: revision \d+ not locked/);
});
