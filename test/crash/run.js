/** `node test/crash/run.js I/N` runs `faultline crash` on every N-th of the built-in workloads of the engine. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundleForNode } from "../../tooling/programs/bundle-for-node.js";
import { takePart } from "../support/part.js";

const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "faultline-crash-"));
process.on("exit", () => rmSync(folder, { recursive: true }));

const bundle = await bundleForNode(join(root, "runs/crash/engine/workloads.ts"), folder);
/** @type {{ readonly crashWorkloads: ReadonlyMap<string, unknown> }} */
const { crashWorkloads } = await import(pathToFileURL(bundle).href);
for (const workload of takePart([...crashWorkloads.keys()], process.argv[2])) {
  const words = ["cli/faultline.js", "crash", "--workload", workload];
  if (spawnSync(process.execPath, words, { cwd: root, stdio: "inherit" }).status !== 0) process.exitCode = 1;
}
