/** Hunts the findings of Jepsen's analyses on the servers of `examples/jepsen/`, and then their controls. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isChosen, readOptions, refuse } from "./options.ts";
import { timeHunt, type TimedHunt } from "./time-hunt.ts";

const EXAMPLES = "examples/jepsen";
/** A control is hunted for as long as the finding took, but a quick finding must not make its control meaningless. */
const MIN_CONTROL_SECONDS = 180;

const USAGE = `usage: npm run bench jepsen -- [options]
  --seed S         the first seed of each hunt (default 1)
  --seconds N      the most CPU seconds for each finding (default 1200)
  --only NAME,...  only analyses whose adapters' paths begin so, such as mysql or redis/wait
  --no-controls    hunt only the findings`;

/** An entry of `bench/jepsen/analyses.json`. Its paths begin in `examples/jepsen/`. */
interface Analysis {
  readonly design: string;
  readonly control: string;
  /** The kind of finding that the analysis's anomaly has. */
  readonly finding: string;
}

const options = readOptions(USAGE, {
  seed: { type: "string", default: "1" },
  seconds: { type: "string", default: "1200" },
  only: { type: "string", default: "" },
  "no-controls": { type: "boolean", default: false },
});

/** The limit of CPU time interrupts a hunt, which makes it undecided. It must have no other reason for that verdict. */
function hasPassed({ verdict, interrupted, undecided }: TimedHunt): boolean {
  return verdict === "undecided" && interrupted && undecided.length === 0;
}

/** Hunts an adapter, and prints a row for it. */
function hunt(design: string, maxSeconds: number): TimedHunt {
  const cases = mkdtempSync(join(tmpdir(), "faultline-jepsen-"));
  const result = timeHunt({
    title: design,
    root: ".",
    folder: EXAMPLES,
    design: `./${design}`,
    seed: options.seed,
    tries: 0,
    maxSeconds,
    untilCaseIn: cases,
  });
  rmSync(cases, { recursive: true });
  const { verdict, runs, run, found, seconds } = result;
  const withoutFinding = hasPassed(result) ? "nothing" : verdict;
  const outcome = found === undefined ? withoutFinding : `${found.kind} in ${run?.scenario ?? ""}`;
  console.log(`  ${design.padEnd(36)}${seconds.toFixed(0).padStart(5)} s ${String(runs).padStart(5)} runs  ${outcome}`);
  return result;
}

/** Returns whether a hunt shows the anomaly, and a hunt of the control shows nothing. */
function reproduce({ design, control, finding }: Analysis): boolean {
  const { found, seconds } = hunt(design, Number(options.seconds));
  if (found?.kind !== finding) return false;
  return options["no-controls"] || hasPassed(hunt(control, Math.max(seconds, MIN_CONTROL_SECONDS)));
}

const all = JSON.parse(readFileSync("bench/jepsen/analyses.json", "utf8")) as Analysis[];
const chosen = all.filter(({ design }) => isChosen(design, options.only));
if (chosen.length === 0 || !(Number(options.seconds) > 0)) refuse(USAGE);
for (const system of new Set(chosen.map(({ design }) => dirname(design))))
  execFileSync("sh", [join(EXAMPLES, system, "prepare.sh")], { stdio: ["ignore", "ignore", "inherit"] });
const reproduced = chosen.filter(reproduce).length;
console.log(`${reproduced} of ${chosen.length} analyses were reproduced`);
if (reproduced < chosen.length) process.exitCode = 1;
