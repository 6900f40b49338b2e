/** Hunts each design that should be correct. A finding is either a false alarm or a bug to repair. */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CORRECT_DESIGNS } from "./alarms/correct-designs.ts";
import { isChosen, readOptions, refuse } from "./options.ts";
import { printDecisiveRun, timeHunt } from "./time-hunt.ts";

const USAGE = `usage: npm run bench alarms -- [options]
  --seed S         the first seed of each hunt (default: a new one)
  --runs N         the most runs of each hunt (default 1000)
  --seconds N      the most CPU time of each hunt (default 300)
  --only NAME,...  only designs whose names begin so: ${Object.keys(CORRECT_DESIGNS).join(", ")}`;

const options = readOptions(USAGE, {
  seed: { type: "string", default: String(randomInt(1, 1_000_000_000)) },
  runs: { type: "string", default: "1000" },
  seconds: { type: "string", default: "300" },
  only: { type: "string", default: "" },
});
const chosen = Object.entries(CORRECT_DESIGNS).filter(([name]) => isChosen(name, options.only));
if (chosen.length === 0 || !(Number(options.seconds) > 0)) refuse(USAGE);

console.log(`seed ${options.seed}`);
for (const [name, build] of chosen) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-alarm-"));
  const hunt = timeHunt({
    title: name,
    root: ".",
    folder,
    design: build(folder),
    seed: options.seed,
    runs: options.runs,
    tries: 0,
    maxSeconds: Number(options.seconds),
  });
  const { verdict, interrupted, runs, repeat, run, seconds } = hunt;
  const isQuiet = verdict === "nothing-found" || (interrupted && runs > 0 && run === undefined);
  console.log(
    `  ${name.padEnd(20)}${seconds.toFixed(0).padStart(5)} s  ${isQuiet ? "no alarm" : verdict} in ${runs} runs`,
  );
  if (isQuiet) {
    rmSync(folder, { recursive: true });
    continue;
  }
  printDecisiveRun(hunt);
  console.log(`    in ${folder}: ${repeat}`);
  process.exitCode = 1;
}
