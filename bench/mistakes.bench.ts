/** Counts how often hunts find ordinary mistakes in servers, which a language model wrote. It needs Linux, a C compiler, a JDK and Python. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExitCode } from "../cli/shell/exit-code.ts";
import { total } from "../runs/results/tested.ts";
import { describeRate, describeMeanRate, type Exposure } from "./finding-rate.ts";
import { isChosen, readOptions, refuse } from "./options.ts";
import { buildHunter } from "./search/build-hunter.ts";
import type { HuntJob, HuntRecord } from "./search/mistake-hunter.ts";
import { NODE_OPTIONS } from "./search/start-searcher.ts";
import { timeCommand } from "./time-command.ts";

const MISTAKES = "bench/mistakes";
/** The folders of each set of servers. */
const SETS: ReadonlyMap<string, readonly string[]> = new Map([
  ["replication", ["zab", "chain", "paxos", "backups"]],
  ["unseen", ["fresh"]],
  ["storage", ["c", "java", "python"]],
]);
/** A hunt switches a mistake off after this many findings. */
const MAX_FINDINGS = 3;

const USAGE = `usage: npm run bench mistakes -- [options]
  --set NAME         one of ${[...SETS.keys()].join(", ")} (default replication)
  --seeds S,...      the first seed of each hunt (default 1,100001,200001)
  --seconds N        the most CPU seconds of each hunt (default 120)
  --only NAME,...    only mistakes whose names begin so, such as zab or c-3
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
  set: { type: "string", default: "replication" },
  seeds: { type: "string", default: "1,100001,200001" },
  seconds: { type: "string", default: "120" },
  only: { type: "string", default: "" },
  checkout: { type: "string", default: "." },
  plans: { type: "boolean", default: false },
});
const seeds = options.seeds.split(",").map(Number);

function listMistakes(server: string): Mistake[] {
  const all = JSON.parse(readFileSync(join(MISTAKES, server, "mistakes.json"), "utf8")) as Mistake[];
  return all.filter(({ id }) => isChosen(id, options.only));
}

/** Hunts with some mistakes of one adapter switched on together, in a new process, and prints what each finding was. */
function hunt(hunter: string, folder: string, together: readonly Mistake[], seed: number): HuntRecord {
  const job: HuntJob = {
    design: together[0]?.design ?? "",
    mistakes: together.map(({ mistake }) => mistake),
    seed,
    seconds: Number(options.seconds),
    maxFindings: MAX_FINDINGS,
  };
  const printed = execFileSync(process.execPath, [...NODE_OPTIONS, hunter, JSON.stringify(job)], {
    cwd: folder,
    env: { ...process.env, FAULTLINE_CACHE: "off" },
    encoding: "utf8",
  });
  const record = JSON.parse(printed) as HuntRecord;
  if (record.alarm !== undefined) refuse(`the correct server fails in ${folder}: ${record.alarm}`);
  for (const { mistake, seconds, scenario } of record.sightings) {
    const id = together.find((each) => each.mistake === mistake)?.id ?? "only together";
    console.log(`    seed ${seed}, after ${seconds.toFixed(0)} s: ${id} in ${scenario}`);
  }
  return record;
}

function measureExposure({ mistake }: Mistake, records: readonly HuntRecord[]): Exposure {
  const hunts = records.map(({ sightings, seconds }) => {
    const own = sightings.filter((each) => each.mistake === mistake);
    return { findings: own.length, seconds: own[MAX_FINDINGS - 1]?.seconds ?? seconds };
  });
  return {
    findings: total(hunts, ({ findings }) => findings),
    minutes: total(hunts, ({ seconds }) => seconds) / 60,
    hunts: hunts.length,
    findingHunts: hunts.filter(({ findings }) => findings > 0).length,
  };
}

/** Prints a row for each mistake of a server. */
function huntServer(hunter: string, folder: string, mistakes: readonly Mistake[]): Exposure[] {
  // A server of storage takes only one mistake at a time.
  const groups = options.set === "storage" ? mistakes.map((each) => [each]) : [mistakes];
  return groups.flatMap((together) => {
    const records = seeds.map((seed) => hunt(hunter, folder, together, seed));
    return together.map((each) => {
      const exposure = measureExposure(each, records);
      console.log(`  ${each.id.padEnd(12)}${describeRate(exposure)}`);
      return exposure;
    });
  });
}

/** Prints a row for a mistake, whose plan must fail only with the mistake. */
function runPlan({ id, mistake, show }: Mistake, folder: string): void {
  const [broken, correct] = [mistake, 0].map((number) => {
    process.env["MISTAKE"] = String(number);
    return timeCommand(options.checkout, show, folder).status;
  });
  console.log(`  ${id.padEnd(12)}exit code ${broken} with the mistake, and ${correct} without it`);
  if (broken !== ExitCode.VIOLATION || correct !== ExitCode.AS_EXPECTED) process.exitCode = 1;
}

const chosen = (SETS.get(options.set) ?? [])
  .map((server) => ({ server, mistakes: listMistakes(server) }))
  .filter(({ mistakes }) => mistakes.length > 0);
if (chosen.length === 0 || !(Number(options.seconds) > 0) || !seeds.every(Number.isSafeInteger)) refuse(USAGE);
const hunter = options.plans ? undefined : await buildHunter(options.checkout);
const exposures: Exposure[] = [];
for (const { server, mistakes } of chosen) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-mistakes-"));
  cpSync(join(MISTAKES, server), folder, { recursive: true });
  if (existsSync(join(folder, "build.sh"))) execFileSync("sh", [join(folder, "build.sh")]);
  if (hunter === undefined) for (const mistake of mistakes) runPlan(mistake, folder);
  else exposures.push(...huntServer(hunter, folder, mistakes));
  rmSync(folder, { recursive: true });
}
if (hunter !== undefined) console.log(describeMeanRate(exposures));
