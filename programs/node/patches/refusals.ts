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

export interface RefusedFunctions {
  /** What a refusal puts before the name of the function. */
  readonly label: string;
  readonly owners: readonly object[];
  /** In a name, `*` stands for any text. */
  readonly names: readonly string[];
  /** The end of the refusal, if a more exact cure than the usual one is known. */
  readonly reason?: string;
}

const NO_PROCESSES = "but child processes are not simulated: make that program a node";
const NO_UDP = "but UDP is not simulated: use TCP, or replace the client with the option modules";

/** Lists the functions that a program must not call. docs/unsupported.md is generated from this list. */
export function listRefusedFunctions(): RefusedFunctions[] {
  return [
    { label: "child_process.", owners: [childProcess], names: ["exec*", "spawn*", "fork"], reason: NO_PROCESSES },
    { label: "cluster.", owners: [cluster], names: ["fork"], reason: NO_PROCESSES },
    {
      label: "worker_threads.",
      owners: [threads],
      names: ["Worker"],
      reason: "but threads are not simulated: work in the main thread (in pino, leave out the option transport)",
    },
    {
      label: "Atomics.",
      owners: [Atomics],
      names: ["wait*"],
      reason: "which is not simulated: wait with setTimeout()",
    },
    {
      label: "process.",
      owners: [process],
      names: ["dlopen"],
      reason: "but native addons are not simulated: replace it with the option modules",
    },
    { label: "process.", owners: [process], names: ["execve", "initgroups", "set*uid", "set*gid", "setgroups"] },
    { label: "process.report.", owners: [process.report], names: ["writeReport"] },
    { label: "v8.", owners: [v8], names: ["writeHeapSnapshot", "setFlagsFromString", "takeCoverage"] },
    {
      label: "fs.",
      owners: [fs],
      names: ["openAsBlob"],
      reason: "which is not simulated: use new Blob([fs.readFileSync(path)])",
    },
    { label: "os.", owners: [os], names: ["setPriority"] },
    {
      label: "http2.",
      owners: [http2],
      names: ["connect", "create*Server", "performServerHandshake"],
      reason:
        "but HTTP/2 is not simulated, and so neither is gRPC: use HTTP/1.1, or replace the client with the option modules",
    },
    { label: "dgram.", owners: [dgram], names: ["createSocket"], reason: NO_UDP },
    {
      label: "dns.",
      owners: [dns, dns.promises],
      names: ["lookupService"],
      reason: "which is not simulated: use dns.reverse()",
    },
    {
      label: "crypto.",
      owners: [crypto],
      names: ["generateKey*", "generatePrime*", "createECDH", "createDiffieHellman*", "getDiffieHellman"],
      reason: "whose random numbers come from OpenSSL and would not repeat: use fixed keys or crypto.subtle",
    },
  ];
}

export function patchRefusals(patches: Patches): void {
  const refuse = (label: string, owner: object, names: RegExp, reason?: string): void => {
    for (const name of functionsOf(owner, names)) {
      const userAction = /^[A-Z]/.test(name) ? `created a ${label}${name}` : `called ${label}${name}()`;
      patches.replace(owner, name, (node) => node.refuse(userAction, reason));
    }
  };
  for (const { label, owners, names, reason } of listRefusedFunctions()) {
    const pattern = new RegExp(`^(${names.join("|").replaceAll("*", ".*")})$`);
    for (const owner of owners) refuse(label, owner, pattern, reason);
  }
  for (const owner of [globalThis, threads]) {
    patches.replace(owner, "BroadcastChannel", (node) => node.refuse("created a BroadcastChannel"));
  }

  // Refuse these calls at a lower level too, because a library that the test's file has loaded may have kept the
  // original functions.
  const resolver = nodeBinding("cares_wrap");
  refuse("ChildProcess.", childProcess.ChildProcess.prototype, /^spawn$/, NO_PROCESSES);
  refuse("child_process.", nodeBinding("spawn_sync"), /^spawn$/, NO_PROCESSES);
  refuse("dgram.Socket.", dgram.Socket.prototype, /^(bind|connect|send)/, NO_UDP);
  patches.replace(resolver, "getnameinfo", (node) => node.refuse("called dns.lookupService()", KEPT_ORIGINAL));
  const { moduleLoadList = [] } = process as { readonly moduleLoadList?: readonly string[] };
  if (moduleLoadList.includes("NativeModule sqlite")) {
    refuse("node:sqlite ", createRequire(import.meta.url)("node:sqlite") as object, /^(Database|backup)/);
  }
}
