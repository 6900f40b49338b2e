// @module-tag slow
import { execFile, execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import fs, { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import http from "node:http";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { gzip, gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { replaceMethod } from "../../../loading/guard/replace-method.ts";
import { replaceFunctions } from "../../../programs/crash/node-fs/replace-functions.ts";
import { originalOf } from "../../../programs/crash/node-fs/replace.ts";
import { firstCrash, runDesign, storeWith } from "./support.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-io-"));
const file = join(folder, "data");
const server = http.createServer((_, response) => response.end()).listen(0, "127.0.0.1");
await once(server, "listening");
const { port } = server.address() as net.AddressInfo;
const url = `http://127.0.0.1:${port}`;
/** An earlier file of this worker may have loaded the crash tests, whose functions then stand in place of Node's. */
const takenEarly = originalOf(fs.writeFileSync);

afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

test.each<[string, string, () => unknown]>([
  ["fs.appendFileSync", "openLog", () => fs.appendFileSync(file, "x")],
  ["fs.writeFileSync", "openLog", () => takenEarly(file, "x")],
  ["fs.createWriteStream", "openLog", () => fs.createWriteStream(file)],
  ["fs/promises.writeFile", "openLog", () => writeFile(file, "x")],
  ["net.connect", "serveCalls", () => net.connect(port, "127.0.0.1")],
  ["net.Server.listen", "serveCalls", () => net.createServer().listen(0, "127.0.0.1")],
  ["http.get", "serveCalls", () => http.get(url)],
  ["fetch", "serveCalls", () => fetch(url)],
  ["child_process.execFileSync", "host.spawn", () => execFileSync(process.execPath, ["-v"])],
  ["child_process.", "host.spawn", () => promisify(execFile)(process.execPath, ["-v"])],
  ["timers/promises.setTimeout", "host.clock.sleep", () => sleep(1)],
  ["crypto.randomUUID", "host.random", () => randomUUID()],
  ["zlib.gzip", "synchronous", () => promisify(gzip)("x")],
])("%s is named with its line, even if the design catches the error", async (call, remedy, use) => {
  const { error, source } = await firstCrash(
    storeWith(() =>
      Promise.resolve()
        .then(use)
        .catch(() => undefined),
    ),
  );
  expect(error).toContain(`simulated code used ${call}`);
  expect(error).toContain(remedy);
  expect(source).toContain(`["${call}"`);
  expect(readdirSync(folder)).toEqual([]);
});

test("no write reaches the real disk if the program has loaded the crash tests too", async () => {
  replaceFunctions();
  const { error } = await firstCrash(storeWith(() => fs.appendFileSync(file, "x")));
  expect(error).toContain("simulated code used fs.appendFileSync");
  expect(readdirSync(folder)).toEqual([]);
});

test("Node's functions that only compute stay allowed", async () => {
  const design = storeWith((_host, _log, key) => createHash("sha1").update(gzipSync(key)).digest());
  expect((await runDesign(design)).verdict).toBe("holds");
});

test("outside a run, a guarded function is called directly, so that crash tests still find the user's line", () => {
  const module = { findCaller: () => new Error("for its stack").stack?.split("\n")[2] };
  replaceMethod(
    module,
    "findCaller",
    () => "guarded",
    () => false,
  );
  expect(module.findCaller()).toContain("real-io.test.ts");
});
