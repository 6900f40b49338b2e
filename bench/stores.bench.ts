/** Hunts small native stores that use the rarer file calls of Linux, and counts the right verdicts. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { isChosen, readOptions, refuse } from "./options.ts";
import { printDecisiveRun, timeHunt } from "./time-hunt.ts";

const STORES = "bench/stores";
/** The right verdict of a hunt, by the folder of the store. */
const VERDICTS = { correct: "nothing-found", broken: "found" } as const;

const USAGE = `usage: npm run bench stores -- [options]
  --seed S           the first seed of each hunt (default 1)
  --runs N           the most runs of each hunt (default 100)
  --only NAME,...    only stores whose names begin so, such as correct/ or broken/stale_socket
  --checkout FOLDER  hunt with the version of Faultline that is built in this folder`;

const { seed, runs, only, checkout } = readOptions(USAGE, {
  seed: { type: "string", default: "1" },
  runs: { type: "string", default: "100" },
  only: { type: "string", default: "" },
  checkout: { type: "string", default: "." },
});

/** Prints a row for a store, and returns the verdict of its hunt. */
function huntStore(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-store-"));
  execFileSync("cc", ["-O1", join(STORES, `${name}.c`), "-o", join(folder, "store")]);
  cpSync(join(STORES, "design.mjs"), join(folder, "design.mjs"));
  const hunt = timeHunt({ title: name, root: checkout, folder, design: "./design.mjs", seed, runs, tries: 0 });
  const { verdict, seconds } = hunt;
  console.log(`  ${name.padEnd(26)}${seconds.toFixed(0).padStart(4)} s  ${verdict} in ${hunt.runs} runs`);
  printDecisiveRun(hunt);
  rmSync(folder, { recursive: true });
  return verdict;
}

const stores = Object.entries(VERDICTS)
  .flatMap(([kind, verdict]) =>
    readdirSync(join(STORES, kind)).map((file) => ({ name: `${kind}/${basename(file, ".c")}`, verdict })),
  )
  .filter(({ name }) => isChosen(name, only));
if (stores.length === 0) refuse(USAGE);
let right = 0;
for (const { name, verdict } of stores) if (huntStore(name) === verdict) right++;
console.log(`${right} of ${stores.length} stores got the right verdict`);
if (right < stores.length) process.exitCode = 1;
