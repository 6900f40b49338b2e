import { fork, type ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeOutput } from "../../files/output-file.ts";
import { FIRST_MUTANT } from "./switches.ts";
import { OWN_FAULT, type Baseline, type Effort, type FromJudge, type JudgedMutant, type ToJudge } from "./messages.ts";

/** The heap limit of a judge process in MiB, which stops mutants that allocate without bound. */
const MEMORY = 3_000;

/** What the commands do without a mutant, kept for later processes. */
export class CommandRecords {
  /** The baselines of one bundle. */
  readonly baselinePath: string;
  /** The file with each command's processor time and number of faults. All bundles share it. */
  readonly effortPath: string;
  private readonly baselines: Baseline[];
  private readonly efforts: Record<string, Effort>;

  /** @param bundle the folder of the bundle, in a folder that all share */
  constructor(bundle: string) {
    this.baselinePath = join(bundle, "baselines.json");
    this.effortPath = join(dirname(bundle), "efforts.json");
    this.baselines = readOr<Baseline[]>(this.baselinePath, []);
    this.efforts = readOr<Record<string, Effort>>(this.effortPath, {});
  }

  add(baseline: Baseline): void {
    const { name, seconds, faults } = baseline;
    this.baselines.push(baseline);
    writeOutput(this.baselinePath, JSON.stringify(this.baselines));
    this.efforts[name] = { seconds, faults };
    writeOutput(this.effortPath, JSON.stringify(this.efforts));
  }
}

function readOr<Content>(path: string, empty: Content): Content {
  if (!existsSync(path)) writeOutput(path, JSON.stringify(empty));
  return JSON.parse(readFileSync(path, "utf8")) as Content;
}

type Answer = Extract<FromJudge, { type: "judged" }>;

/** A child process that tests mutants one at a time. It is restarted if a mutant makes it exit. */
export class JudgeProcess {
  private readonly folder: string;
  private readonly records: CommandRecords;
  private readonly count: number;
  private child: ChildProcess | undefined;

  /** @param count the number of mutants in the bundle */
  constructor(folder: string, records: CommandRecords, count: number) {
    this.folder = folder;
    this.records = records;
    this.count = count;
  }

  /** @throws Error if the process fails without a mutant */
  async judge(task: ToJudge): Promise<JudgedMutant> {
    const { judged, load } = await this.ask(task);
    if (load !== true) return judged;
    this.end();
    return (await this.ask(task, task.switch)).judged;
  }

  /** @param first the mutant with which a new process starts */
  private ask(task: ToJudge, first?: number): Promise<Pick<Answer, "judged" | "load">> {
    const child = (this.child ??= this.start(first));
    return new Promise((resolve, reject) => {
      let trying: Extract<FromJudge, { type: "trying" }> | undefined;
      const listen = (message: FromJudge): void => {
        if (message.type === "baseline") {
          trying = undefined;
          this.records.add(message.baseline);
        } else if (message.type === "trying") {
          trying = message;
        } else {
          settle();
          if (message.spoilt) this.end();
          resolve(message);
        }
      };
      const ended = (code: number | null, signal: NodeJS.Signals | null): void => {
        settle();
        this.child = undefined;
        if (trying === undefined && first !== undefined) {
          resolve({ judged: { seconds: 0, runs: 1, changed: 1, alarm: "the program does not start" } });
          return;
        }
        if (trying === undefined || code === OWN_FAULT) {
          reject(new Error(`the program that judges mutants failed (${signal ?? `code ${code}`})`));
          return;
        }
        const { command, soFar } = trying;
        const alarm = signal === "SIGKILL" ? "an endless loop" : `the process ended with ${signal ?? `code ${code}`}`;
        resolve({ judged: { ...soFar, runs: soFar.runs + 1, changed: soFar.changed + 1, alarm, command } });
      };
      const settle = (): void => {
        child.off("message", listen);
        child.off("exit", ended);
      };
      child.on("message", listen);
      child.on("exit", ended);
      child.send(task);
    });
  }

  end(): void {
    this.child?.disconnect();
    this.child = undefined;
  }

  private start(first: number | undefined): ChildProcess {
    const { baselinePath, effortPath } = this.records;
    return fork(join(this.folder, "judge.mjs"), [baselinePath, effortPath, String(this.count)], {
      execArgv: [`--max-old-space-size=${MEMORY}`],
      env: { ...process.env, ...(first === undefined ? {} : { [FIRST_MUTANT]: String(first) }) },
    });
  }
}
