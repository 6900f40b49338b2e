// @module-tag slow
import fs, { readdirSync, readFileSync } from "node:fs";
import net, { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { folderWith } from "../support/programs.ts";
import { ADAPTER, designOf, run, storeSource } from "./support.ts";

/** Starts a real server on the loopback, which counts its connections. */
async function startRealServer() {
  const real = { port: 0, connections: 0 };
  const server = createServer((socket) => {
    real.connections++;
    socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  real.port = (server.address() as AddressInfo).port;
  return real;
}

test("a program sees no real file but its own modules, and changes none", async () => {
  const other = folderWith({ "secret.json": '"real"' });
  const start = `
    const attempt = (action) => { try { return action(); } catch (error) { return error.code; } };
    console.log(attempt(() => fs.readFileSync("${other}/secret.json")), attempt(() => require("${other}/secret.json")));
    console.log(fs.readdirSync(__dirname).join(), attempt(() => fs.readFileSync(__dirname + "/.env")));
    fs.writeFileSync(__dirname + "/own.json", "2");
    fs.mkdirSync("${other}", { recursive: true });
    fs.writeFileSync("${other}/secret.json", "changed");
    fs.writeFileSync("${other}/added", "");`;
  const design = designOf(storeSource({ start }), {}, { "own.json": "1", ".env": "KEY=real" });
  expect((await run(design)).log).toEqual(["ENOENT MODULE_NOT_FOUND", "store.cjs ENOENT"]);
  expect(readdirSync(other)).toEqual(["secret.json"]);
  expect(readFileSync(join(other, "secret.json"), "utf8")).toBe('"real"');
  expect(readFileSync(join(design.wasiProgram?.path ?? "", "../own.json"), "utf8")).toBe("1");
});

test("a program finds a given file under a relative name", async () => {
  const start = 'console.log(fs.readFileSync("./own.conf", "utf8"))';
  expect((await run(designOf(storeSource({ start }), { files: { "own.conf": "given" } }))).log).toEqual(["given"]);
});

test("a program reaches no real server, neither in its run nor through what it leaves behind", async () => {
  const real = await startRealServer();
  const folder = folderWith({});
  const start = `
    const reach = () => {
      require("node:net").connect(${real.port}, "localhost").on("error", ({ code }) => console.log(code));
      fetch("http://127.0.0.1:${real.port}").catch(() => {});
      try { fs.writeFileSync("${folder}/late", ""); } catch {}
    };
    reach();
    setInterval(reach, 20);
    setTimeout(reach, 1e6).unref();
    process.on("exit", reach).on("beforeExit", reach);
    (async () => { for (;;) { await crypto.subtle.digest("SHA-1", Buffer.alloc(1)); await require("node:timers/promises").setTimeout(30); reach(); } })()`;
  const { log, verdict } = await run(designOf(storeSource({ start })));
  await sleep(100);
  expect([verdict, ...new Set(log)]).toEqual(["holds", "ECONNREFUSED"]);
  expect([real.connections, readdirSync(folder)]).toEqual([0, []]);
});

test("a program gets the clock and the random numbers of its seed", async () => {
  const design = designOf(
    storeSource({ start: `console.log(new Date(), fs.statSync("/data").birthtimeMs, Math.random())` }),
  );
  const [first, again, other] = await Promise.all([1, 1, 2].map(async (seed) => (await run(design, [], seed)).log));
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
});

test.each([
  [
    'require("node:dns").lookup("db.test", () => {})',
    /looked up db.test at \S*store.cjs:6, but real hosts are out of reach\. .*#real-node/,
  ],
  ['try { require("node:child_process").execSync("true") } catch {}', /called child_process.execSync\(\) at/],
  ["fs.readFileSync(0)", /read from process.stdin/],
])("%s ends the run without a verdict", async (start, reason) => {
  const { verdict, failure } = await run(designOf(storeSource({ start })));
  expect(verdict).toBe("failed");
  expect(failure?.reason).toMatch(reason);
});

test.each<[string, (real: { port: number; file: string }) => unknown]>([
  ["Math.random", () => Math.random()],
  ["Date.now", () => Date.now()],
  ["performance.now", () => performance.now()],
  ["setTimeout", () => setTimeout(() => undefined)],
  ["fs.readFileSync", ({ file }) => fs.readFileSync(file)],
  ["net.connect", ({ port }) => net.connect(port, "127.0.0.1")],
])("the adapter may not use %s", async (name, use) => {
  const real = { ...(await startRealServer()), file: join(folderWith({ file: "" }), "file") };
  const write: typeof ADAPTER.write = async (...args) => {
    const result = await ADAPTER.write(...args);
    use(real);
    return result;
  };
  const { failure, events } = await run(designOf(storeSource(), { write }));
  expect(JSON.stringify([failure, events.filter(({ kind }) => kind === "host-crashed")])).toContain(name);
});

test("after a run, Node has its own functions again", async () => {
  const design = designOf(storeSource({ start: "Array.prototype.added = 1; globalThis.added = 1" }));
  await run(design);
  const before = [Date, Math.random, fs.readFileSync, setTimeout];
  await run(design);
  expect([Date, Math.random, fs.readFileSync, setTimeout]).toEqual(before);
  expect(["added" in [], "added" in globalThis]).toEqual([false, false]);
});
