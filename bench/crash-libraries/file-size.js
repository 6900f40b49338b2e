/**
 * Prints the CPU time that `crashTest` takes for two saves in the safe way of docs/crash-testing.md, by the size
 * of the file.
 *
 * `npm run build && node bench/crash-libraries/file-size.js [posix]`
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const module = pathToFileURL(join(import.meta.dirname, "../../dist/lib/crash.js")).href;
const { crashTest } = /** @type {typeof import("../../programs/crash/index.ts")} */ (await import(module));
const { safeProgram } = await import("./libraries.js");

const fileSystem = process.argv.includes("posix") ? "posix" : "ext4";
for (const kilobytes of [10, 100, 1_000, 2_000, 4_000]) {
  const begun = process.cpuUsage();
  const { states } = await crashTest({ ...safeProgram("x".repeat(kilobytes * 1_000)), fileSystem });
  const { user, system } = process.cpuUsage(begun);
  process.stdout.write(`${kilobytes} KB: ${((user + system) / 1e6).toFixed(1)} s for ${states} disk states\n`);
}
