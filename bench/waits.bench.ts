/** Times the commands for which people wait, each in an empty folder, with this checkout or another. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isChosen, readOptions } from "./options.ts";
import { bundleSources, timeCommand } from "./time-command.ts";

const USAGE = `usage: npm run bench waits -- [options]
  --only NAME,...    only waits whose names begin so
  --design FILE      the model for the waits that need one; it must import nothing but Faultline
  --checkout FOLDER  time the version of Faultline that is built in this folder`;

const options = readOptions(USAGE, {
  only: { type: "string", default: "" },
  design: { type: "string", default: "cli/project/templates/designs/failover.ts" },
  checkout: { type: "string", default: "." },
});
const design = `./design${options.design.slice(options.design.lastIndexOf("."))}`;

/** The commands of a wait run in the same folder, so that a later one can reuse what an earlier one has left. */
const WAITS: Readonly<Record<string, readonly string[]>> = {
  start: ["start", "start"],
  five: ["compare --system five-machines.json5 --quick"],
  nine: ["compare --system nine-machines.json5 --quick"],
  design: [`start ${design}`, `start ${design}`],
  "without-each": ["start shared-disk:careful --without-each"],
  tune: ["tune wal-stream:semi:supervised --system three-zones.json5"],
  ci: ["run --suite ci --shard 7/40"],
};

bundleSources(options.checkout);
for (const [name, commands] of Object.entries(WAITS).filter(([each]) => isChosen(each, options.only))) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-waits-"));
  cpSync("bench/waits", folder, { recursive: true });
  cpSync(options.design, join(folder, design));
  for (const command of commands) {
    const { seconds, status } = timeCommand(options.checkout, command.split(" "), folder, { usesCache: true });
    console.log(`${name.padEnd(13)} ${seconds.toFixed(1).padStart(6)} s  exit ${status}  faultline ${command}`);
  }
  rmSync(folder, { recursive: true });
}
