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
import { PerformanceObserver } from "node:perf_hooks";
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
  refuse("worker_threads.", threads, /^(Worker|MessageChannel|BroadcastChannel)$/, "but threads are not simulated");
  for (const name of ["MessageChannel", "BroadcastChannel"]) {
    patches.replaceIfPresent(globalThis, name, (node) => node.refuse(`created a ${name}`));
  }
  refuse("Atomics.", Atomics, /^wait/);
  refuse("process.", process, /^dlopen$/, "but native addons are not simulated");
  refuse("process.", process, /^(execve|initgroups|set(e?[ug]id|groups))$/);
  refuse("process.report.", process.report, /^writeReport$/);
  refuse("v8.", v8, /^(writeHeapSnapshot|setFlagsFromString|takeCoverage)$/);
  refuse("PerformanceObserver.", PerformanceObserver.prototype, /^observe$/);
  refuse("fs.", fs, /^openAsBlob$/);
  refuse("os.", os, /^setPriority$/);

  const noHttp2 = "but HTTP/2 is not simulated, and so neither is gRPC: use HTTP/1.1 in the test, with or without TLS";
  refuse("http2.", http2, /^(connect|create.*Server|performServerHandshake)$/, noHttp2);
  refuse("dgram.", dgram, /^createSocket$/, "but UDP is not simulated");
  const onlyLookup = "but of DNS, only lookup() is simulated";
  const queries = /^(resolve|reverse|lookupService)/;
  for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype]) {
    refuse("dns.", owner, queries, onlyLookup);
  }

  const inOpenSsl = "whose random numbers come from OpenSSL and would not repeat: give the program fixed keys";
  refuse("crypto.", crypto, /^(generate(Key|Prime)|createECDH|createDiffieHellman|getDiffieHellman)/, inOpenSsl);
  refuse("crypto.subtle.", Object.getPrototypeOf(crypto.subtle) as object, /^(?!digest|importKey)/);

  // The same once more at a lower level, for libraries that the test's file has loaded, and that have kept the
  // originals.
  const resolver = nodeBinding("cares_wrap");
  refuse("ChildProcess.", childProcess.ChildProcess.prototype, /^spawn$/, noProcesses);
  refuse("child_process.", nodeBinding("spawn_sync"), /^spawn$/, noProcesses);
  refuse("dgram.Socket.", dgram.Socket.prototype, /^(bind|connect|send)/, "but UDP is not simulated");
  patches.replace(resolver, "getnameinfo", (node) => node.refuse("called dns.lookupService()", KEPT_ORIGINAL));
  const { prototype: channel } = resolver["ChannelWrap"] as { readonly prototype: object };
  for (const name of functionsOf(channel, /^(query|getHostBy)/)) {
    patches.replace(channel, name, (node) => node.refuse("called dns.resolve() or one of its relatives", onlyLookup));
  }
  const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
  if (moduleLoadList.includes("NativeModule sqlite")) {
    refuse("node:sqlite ", createRequire(import.meta.url)("node:sqlite") as object, /^(Database|backup)/);
  }
}
