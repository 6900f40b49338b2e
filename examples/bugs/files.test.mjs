// Libraries that save files, under crashTest. Each saves a text of 6 KB twice.
import { crashTest } from "faultline/crash";
import { once } from "node:events";
import fs, { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as atomically from "atomically";
import { JSONFile } from "lowdb/node";
import persist from "node-persist";
import sqlite from "node-sqlite3-wasm";
import writeFileAtomic from "write-file-atomic";
import { finds } from "../finds.mjs";

/** The promise "whole" lets a crash take the last saves, but not damage the data. */
const staysWhole = (save, load, options) =>
  crashTest({
    promise: "whole",
    workload: async ({ folder, saved }) => {
      for (const digit of "12") {
        await save(join(folder, "data"), digit.repeat(6000));
        saved(digit.repeat(6000));
      }
    },
    check: ({ folder }) => load(join(folder, "data")),
    ...options,
  });

const read = (path) => (existsSync(path) ? readFileSync(path, "utf8") : null);

test("write-file-atomic 7.0.1 replaces a file by a part of the new one if the disk is nearly full", () =>
  finds(/after the disk was full/, staysWhole(writeFileAtomic, read, { faults: "only" })));

test("atomically 2.1.1 does the same", () =>
  finds(/after the disk was full/, staysWhole(atomically.writeFile, read, { faults: "only" })));

test("lowdb 7.0.1 leaves a damaged file after a power loss", () => {
  const save = (path, text) => new JSONFile(path).write(text);
  return finds(
    /after a power loss, data is damaged/,
    staysWhole(save, (path) => new JSONFile(path).read()),
  );
});

test("node-persist 4.0.4 leaves a damaged file after a kill", () => {
  async function open(dir) {
    const storage = persist.create({ dir, expiredInterval: false });
    await storage.init();
    return storage;
  }
  const save = async (dir, text) => (await open(dir)).setItem("k", text);
  const load = async (dir) => (await open(dir)).getItem("k");
  return finds(/after the process was killed, data is damaged/, staysWhole(save, load));
});

test("Node's Utf8Stream writes a character again that a short write has split", { skip: !fs.Utf8Stream }, () => {
  // Each character has three bytes, so the end of a block splits one.
  const text = "€".repeat(2000);
  const workload = async ({ folder, saved }) => {
    const stream = new fs.Utf8Stream({ dest: join(folder, "log"), sync: true });
    const closed = once(stream, "close");
    // On a full disk, both of the next calls report an error, and `closed` takes only the first.
    stream.on("error", () => {});
    stream.write(text);
    stream.end();
    await closed;
    saved("all");
  };
  // A log may lack its end, but nothing may follow a part of a character.
  const check = ({ folder }) =>
    /\uFFFD€/.test(read(join(folder, "log"))) ? "repeated" : read(join(folder, "log")) === text ? "all" : null;
  return finds(/found 'repeated'/, crashTest({ promise: "whole", faults: "only", workload, check }));
});

function sqliteStaysWhole(pragmas) {
  function run(path, sql, values) {
    rmSync(`${path}.lock`, { recursive: true, force: true }); // A killed process leaves its lock behind.
    const db = new sqlite.Database(path);
    try {
      db.exec(pragmas);
      return db.get(sql, values);
    } finally {
      db.close();
    }
  }
  const setup = ({ folder }) => run(join(folder, "data"), "create table t as select printf('%.6000c', '0') as text");
  const save = (path, text) => run(path, "update t set text = ?", [text]);
  return staysWhole(save, (path) => run(path, "select text from t").text, { setup, faults: false, states: 300 });
}

test("node-sqlite3-wasm 0.8.60 does not roll back a transaction that a kill has cut off", () =>
  finds(/after the process was killed/, sqliteStaysWhole("")));

test("with a write-ahead log, it does", () =>
  sqliteStaysWhole("pragma locking_mode = exclusive; pragma journal_mode = wal"));
