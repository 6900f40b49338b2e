/** What cannot be simulated. Loading such a module is allowed, since many libraries do so without using it. */
import childProcess from "node:child_process";
import cluster from "node:cluster";
import crypto from "node:crypto";
import dgram from "node:dgram";
import dns from "node:dns";
import fs from "node:fs";
import http2 from "node:http2";
import { createRequire } from "node:module";
import os from "node:os";
import process from "node:process";
import v8 from "node:v8";
import threads from "node:worker_threads";
import { nodeBinding, type Patches } from "./patches.ts";

export const KEPT_ORIGINAL =
  "probably through a function of Node that a module has kept since before the test: load that module with sim.import()";

/** Lists the functions of an object whose names match. */
export function functionsOf(owner: object, names: RegExp): string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(owner)).flatMap(([name, { value }]) =>
    typeof value === "function" && name !== "constructor" && names.test(name) ? name : [],
  );
}

export function patchRefusals(patches: Patches): void {
  const refuse = (label: string, owner: object, names: RegExp, reason?: string): void => {
    for (const name of functionsOf(owner, names)) {
      const deed = /^[A-Z]/.test(name) ? `created a ${label}${name}` : `called ${label}${name}()`;
      patches.replace(owner, name, (node) => node.refuse(deed, reason));
    }
  };
  const noProcesses = "but child processes are not simulated: make that program a node";
  refuse("child_process.", childProcess, /^(exec|spawn|fork)/, noProcesses);
  refuse("cluster.", cluster, /^fork$/, noProcesses);
  const noThreads = "but threads are not simulated: work in the main thread (in pino, leave out the option transport)";
  refuse("worker_threads.", threads, /^Worker$/, noThreads);
  for (const owner of [globalThis, threads]) {
    patches.replace(owner, "BroadcastChannel", (node) => node.refuse("created a BroadcastChannel"));
  }
  refuse("Atomics.", Atomics, /^wait/, "which is not simulated: wait with setTimeout()");
  refuse("process.", process, /^dlopen$/, "but native addons are not simulated: replace it with the option modules");
  refuse("process.", process, /^(execve|initgroups|set(e?[ug]id|groups))$/);
  refuse("process.report.", process.report, /^writeReport$/);
  refuse("v8.", v8, /^(writeHeapSnapshot|setFlagsFromString|takeCoverage)$/);
  refuse("fs.", fs, /^openAsBlob$/, "which is not simulated: use new Blob([fs.readFileSync(path)])");
  refuse("os.", os, /^setPriority$/);

  const noHttp2 =
    "but HTTP/2 is not simulated, and so neither is gRPC: use HTTP/1.1, or replace the client with the option modules";
  refuse("http2.", http2, /^(connect|create.*Server|performServerHandshake)$/, noHttp2);
  const noUdp = "but UDP is not simulated: use TCP, or replace the client with the option modules";
  refuse("dgram.", dgram, /^createSocket$/, noUdp);
  for (const owner of [dns, dns.promises]) {
    refuse("dns.", owner, /^lookupService$/, "which is not simulated: use dns.reverse()");
  }

  const inOpenSsl = "whose random numbers come from OpenSSL and would not repeat: use fixed keys or crypto.subtle";
  refuse("crypto.", crypto, /^(generate(Key|Prime)|createECDH|createDiffieHellman|getDiffieHellman)/, inOpenSsl);

  // Refuse these calls at a lower level too, because a library that the test's file has loaded may have kept the
  // original functions.
  const resolver = nodeBinding("cares_wrap");
  refuse("ChildProcess.", childProcess.ChildProcess.prototype, /^spawn$/, noProcesses);
  refuse("child_process.", nodeBinding("spawn_sync"), /^spawn$/, noProcesses);
  refuse("dgram.Socket.", dgram.Socket.prototype, /^(bind|connect|send)/, noUdp);
  patches.replace(resolver, "getnameinfo", (node) => node.refuse("called dns.lookupService()", KEPT_ORIGINAL));
  const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
  if (moduleLoadList.includes("NativeModule sqlite")) {
    refuse("node:sqlite ", createRequire(import.meta.url)("node:sqlite") as object, /^(Database|backup)/);
  }
}
