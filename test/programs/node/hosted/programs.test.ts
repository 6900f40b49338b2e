// @module-tag posix
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { serverDesign } from "../../../../programs/server/index.ts";
import { wasiDesign } from "../../../../programs/server/maelstrom/index.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { folderWith } from "../support/programs.ts";
import { ADAPTER, designOf, fault, run, storeSource } from "./support.ts";

const SLOW = { tags: ["slow"] };

const PACKAGE = {
  "node_modules/store/package.json": JSON.stringify({ name: "store", bin: { store: "bin/serve", other: "cli.js" } }),
  "node_modules/store/bin/serve": '#!/usr/bin/env node\nrequire("../lib");',
  "node_modules/store/lib/index.js": storeSource(),
};

test("a server that exits without a word has its last failed disk call traced", SLOW, async () => {
  const start = 'try { fs.mkdirSync("/data/lock"); } catch { process.exit(1); }';
  const { events } = await run(designOf(storeSource({ start })), [fault(100, 1, { kind: "kill" })]);
  expect(events).toContainEqual({ kind: "last-failed-call", call: 'mkdir("/data/lock") = -1 EEXIST' });
});

test("a package's bin is found by its folder and by its link", () => {
  const folder = folderWith(PACKAGE);
  const bin = join(folder, "node_modules/store/bin/serve");
  symlinkSync(bin, join(folder, "link"));
  for (const path of ["node_modules/store", "link"])
    expect(serverDesign(join(folder, path), ADAPTER).wasiProgram?.path).toBe(bin);
});

test.each([
  ["missing.mjs", pattern`^${saying("node-missing", { path: /.*missing\.mjs/ })}$`],
  ["library", saying("node-no-bin")],
])("%s is refused", (path, message) => {
  expect(() => serverDesign(join(folderWith({ "library/package.json": "{}" }), path), ADAPTER)).toThrow(message);
});

test("the hash covers the modules of a program, but neither its folder nor other files", () => {
  const files = { ...PACKAGE, "main.mjs": 'import "./own.cjs";', "own.cjs": 'require("store/lib");', "other.js": "" };
  const hashAfter = (changed?: string): string | undefined => {
    const folder = folderWith(files);
    if (changed !== undefined) writeFileSync(join(folder, changed), " ", { flag: "a" });
    return serverDesign(join(folder, "main.mjs"), ADAPTER).wasiProgram?.hash;
  };
  expect(hashAfter("other.js")).toBe(hashAfter());
  const modules = ["own.cjs", "node_modules/store/lib/index.js", "node_modules/store/package.json"];
  expect(new Set([undefined, ...modules].map((file) => hashAfter(file))).size).toBe(4);
});

test("a crash of a server in TypeScript is a finding, with its stack", SLOW, async () => {
  const main = `import "./store.cjs";
    interface Row { size: number }
    function measure(row?: Row): number {
      return row!.size;
    }
    setTimeout(() => measure(), 25);`;
  const folder = folderWith({ "main.ts": main, "store.cjs": storeSource() });
  const { kinds, events, findings } = await run(serverDesign(join(folder, "main.ts"), ADAPTER));
  expect(kinds).toContain("node-crashed");
  expect(JSON.stringify(findings)).toContain(
    "status 1: TypeError: Cannot read properties of undefined (reading 'size')",
  );
  expect(events).toContainEqual({ kind: "program-stack", frames: "measure (main.ts:4) ← main.ts:6" });
});

test("a server that cannot start names its error", SLOW, async () => {
  const { failure } = await run(designOf('require("./missing.js")'));
  expect(failure?.reason).toMatch(/^store.cjs ended with status 1: Error: Cannot find module '.\/missing.js'/);
});

test("a node that speaks Maelstrom's protocol answers clients", SLOW, async () => {
  const node = `
    import { createInterface } from "node:readline";
    const data = new Map();
    for await (const line of createInterface({ input: process.stdin })) {
      const { src, dest, body } = JSON.parse(line);
      const reply = (fields) => console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, ...fields } }));
      if (body.type === "write") data.set(body.key, body.value);
      reply(body.type === "read" && !data.has(body.key) ? { type: "error", code: 20 } : { value: data.get(body.key) });
    }`;
  const file = join(folderWith({ "node.mjs": node }), "node.mjs");
  const { verdict, writes } = await run(wasiDesign(file, { nodes: 1, disk: "none", operations: ["read", "write"] }));
  expect([verdict, ...writes.map(({ outcome }) => outcome)]).toEqual(["holds", "ok", "ok", "ok"]);
});

test("the messages of a WebSocket have names, and short writes arrive whole", SLOW, async () => {
  const start = `
    const net = require("node:net"), json = Buffer.from('{"type":"vote"}');
    const frame = Buffer.from([0x81, 0x80 | json.length, 1, 2, 3, 4, ...json.map((byte, at) => byte ^ (1 + (at % 4)))]);
    net.createServer((socket) => socket.on("data", ({ length }) => console.log(length % frame.length))).listen(81);
    if (require("node:os").hostname() === "n1")
      setTimeout(() => { const socket = net.connect(81, "n0"); setInterval(() => socket.write(frame), 1); }, 5)`;
  const { events, log } = await run(designOf(storeSource({ start }), { nodes: 2, clients: "first" }));
  expect(events).toContainEqual(expect.objectContaining({ kind: "message-sent", name: "WebSocket vote" }));
  expect(new Set(log)).toEqual(new Set(["0"]));
});
