// The shared disk as the document sketches it: one primary, and two secondaries that read its files.
import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";
import { serverDesign } from "faultline/server";

// That adapter loads the server when it is imported, so the server must be compiled first.
const cwd = new URL("../rocksdb/", import.meta.url);
const changedAt = (name) => statSync(new URL(name, cwd), { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (changedAt("server") < changedAt("server.cc"))
  execFileSync("g++", ["-std=c++17", "-o", "server", "server.cc", "-lrocksdb"], { cwd });
const { options, SERVER } = await import("../rocksdb/shared-disk.mjs");

// A secondary promises neither fresh values nor an answer. The table shows those harms all the same.
export default serverDesign(SERVER, {
  ...options,
  promises: ["values-written", "durable", { property: "linearizable", of: "primary" }],
});
