/** Hunts ordinary mistakes in servers, which a language model wrote. It needs a C compiler, a JDK and Python. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExitCode } from "../cli/shell/exit-code.ts";
import { isChosen, readOptions, refuse } from "./options.ts";
import { timeCommand } from "./time-command.ts";
import { timeHunt } from "./time-hunt.ts";

const MISTAKES = "bench/mistakes";
/** The folders of each set of servers. */
const SETS: ReadonlyMap<string, readonly string[]> = new Map([
  ["storage", ["c", "java", "python"]],
  ["replication", ["backups", "paxos"]],
  ["unseen", ["zab", "chain"]],
]);

const USAGE = `usage: npm run bench mistakes -- [options]
  --set NAME         storage (default) has twenty mistakes; replication and unseen have twelve each
  --seed S           the first seed of each hunt (default 1)
  --seconds N        the most processor seconds of each hunt (default 120)
  --only NAME,...    only mistakes whose names begin so, such as java or c-3
  --checkout FOLDER  hunt with the version of Faultline that is built in this folder
  --plans            do not hunt, but check that each mistake fails its plan, and that the correct server passes it`;

/** An entry of `mistakes.json`. */
interface Mistake {
  readonly id: string;
  readonly design: string;
  readonly mistake: number;
  /** The arguments of the command that shows it. */
  readonly show: readonly string[];
}

const options = readOptions(USAGE, {
  set: { type: "string", default: "storage" },
  seed: { type: "string", default: "1" },
  seconds: { type: "string", default: "120" },
  only: { type: "string", default: "" },
  checkout: { type: "string", default: "." },
  plans: { type: "boolean", default: false },
});

function listMistakes(server: string): Mistake[] {
  const all = JSON.parse(readFileSync(join(MISTAKES, server, "mistakes.json"), "utf8")) as Mistake[];
  return all.filter(({ id }) => isChosen(id, options.only));
}

/** Prints a row for a mistake, and returns whether a hunt has found it. */
function hunt({ id, design, mistake }: Mistake, folder: string): boolean {
  process.env["MISTAKE"] = String(mistake);
  const { verdict, runs, run, found, seconds } = timeHunt({
    title: id,
    root: options.checkout,
    folder,
    design: `./${design}`,
    seed: options.seed,
    tries: 0,
    maxSeconds: Number(options.seconds),
    untilCaseIn: mkdtempSync(join(folder, "cases-")),
  });
  const result = verdict === "found" ? `${found?.kind ?? ""} in ${run?.scenario ?? ""}` : "nothing";
  console.log(`  ${id.padEnd(10)}${seconds.toFixed(0).padStart(4)} s  ${String(runs).padStart(4)} runs  ${result}`);
  return verdict === "found";
}

/** Prints a row for a mistake, and returns whether its plan fails only with the mistake. */
function runPlan({ id, mistake, show }: Mistake, folder: string): boolean {
  const [broken, correct] = [mistake, 0].map((number) => {
    process.env["MISTAKE"] = String(number);
    return timeCommand(options.checkout, show, folder).status;
  });
  console.log(`  ${id.padEnd(10)}exit code ${broken} with the mistake, and ${correct} without it`);
  return broken === ExitCode.VIOLATION && correct === ExitCode.AS_EXPECTED;
}

const chosen = (SETS.get(options.set) ?? []).map((server) => ({ server, mistakes: listMistakes(server) }));
const count = chosen.flatMap(({ mistakes }) => mistakes).length;
if (count === 0 || !(Number(options.seconds) > 0)) refuse(USAGE);
// The first start may bundle the sources, which must not be measured.
timeCommand(options.checkout, ["--version"]);
let shown = 0;
for (const { server, mistakes } of chosen.filter((each) => each.mistakes.length > 0)) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-mistakes-"));
  cpSync(join(MISTAKES, server), folder, { recursive: true });
  if (existsSync(join(folder, "build.sh"))) execFileSync("sh", [join(folder, "build.sh")]);
  shown += mistakes.filter((mistake) => (options.plans ? runPlan : hunt)(mistake, folder)).length;
  rmSync(folder, { recursive: true });
}
console.log(`${shown} of ${count} mistakes were ${options.plans ? "shown by their plans" : "found"}`);
if (options.plans && shown < count) process.exitCode = 1;
