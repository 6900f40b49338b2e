// @module-tag slow
import { expect, test } from "vitest";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { ADAPTER, designOf, fault, run, storeSource } from "../node/hosted/support.ts";

/** It stores every identifier that it meets, and tells of each that it has met before. */
const SUSPICIOUS = storeSource({
  start: `
    const meet = (id) => {
      try { fs.closeSync(fs.openSync("/data/" + id, "wx")); } catch { console.log("repeated " + id); }
    };
    meet("pid " + process.pid);
    const channels = require("node:diagnostics_channel");
    channels.subscribe("http.server.request.start", ({ request, socket }) => {
      if (request.method !== "PUT") return;
      meet("port " + socket.remotePort);
      meet("call " + new URL(request.url, "http://store").searchParams.get("id"));
      request.url = request.url.split("?")[0];
    });
    fs.writeFileSync("/data/gap", "");
    fs.unlinkSync("/data/gap");
    if (!fs.existsSync("/data/inode")) fs.writeFileSync("/data/inode", "");
    console.log("inode " + fs.statSync("/data/inode").ino);
    if (fs.statSync("/data/inode").size === 0) fs.writeFileSync("/data/inode", String(fs.statSync("/data/inode").ino));
    console.log("inode " + fs.readFileSync("/data/inode"))`,
});

const write: NonNullable<ServerOptions["write"]> = (operation, client) =>
  ADAPTER.write?.({ ...operation, key: `${operation.key}?id=${client.callId}` }, client) ?? Promise.resolve(undefined);

test("no id of a process or a call and no port repeats after prepared disks or a restart, and inodes stay", async () => {
  const design = designOf(SUSPICIOUS, { write, preparedDisks: true, keepsConnections: false });
  const faults = [fault(15, 1, { kind: "kill" })];
  const { verdict, beganPrepared, log } = await run(design, faults, 1, undefined, { preparedDisks: "always" });
  expect([verdict, beganPrepared]).toEqual(["holds", true]);
  expect(log).toEqual(Array(4).fill(log[0]));
});

test.each([
  ["power-loss", 1],
  ["kill", 2],
] as const)("after a %s, a server has had %i process ids", async (kind, count) => {
  const design = designOf(storeSource({ start: "console.log(process.pid)" }));
  const { log } = await run(design, [fault(15, 1, { kind })], 1);
  expect([log.length, new Set(log).size]).toEqual([2, count]);
});

test("the servers of two nodes have different process ids", async () => {
  const { log } = await run(
    designOf(storeSource({ start: "console.log(process.pid)" }), { nodes: 2, clients: "first" }),
  );
  expect(new Set(log).size).toBe(2);
});
