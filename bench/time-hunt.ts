import { refuse } from "./options.ts";
import { bundleSources, timeCommand } from "./time-command.ts";

/** The CPU time ends a hunt long before this many runs. */
const MAX_RUNS = "100000";

interface HuntToTime {
  /** Names the hunt in an error. */
  readonly title: string;
  /** The checkout or package of Faultline that hunts. */
  readonly root: string;
  readonly folder: string;
  readonly design: string;
  readonly seed: string;
  /** The most runs. Default: only `maxSeconds` ends the hunt. */
  readonly runs?: string | undefined;
  readonly tries: number;
  /** The CPU time after which the hunt is interrupted. Default: no limit. */
  readonly maxSeconds?: number;
  /**
   * An empty folder for cases. The hunt is interrupted once it has saved one there, because it would otherwise go on after a
   * finding about progress.
   */
  readonly untilCaseIn?: string;
}

/** The fields of `faultline-hunt/1` that benchmarks read, and the CPU time of the hunt. */
export interface TimedHunt {
  readonly verdict: string;
  readonly interrupted: boolean;
  readonly runs: number;
  readonly repeat: string;
  readonly undecided: readonly string[];
  readonly run?: { readonly scenario: string; readonly seed: number; readonly error?: string };
  readonly found?: { readonly kind: string; readonly text: string };
  readonly seconds: number;
}

/** Hunts with one worker in a new process. Ends the benchmark if the hunt gives no result. */
export function timeHunt(hunt: HuntToTime): TimedHunt {
  const { title, root, folder, design, seed, runs = MAX_RUNS, tries, maxSeconds, untilCaseIn } = hunt;
  const words = ["hunt", design, "--seed", seed, "--runs", runs, "--tries", String(tries), "--workers", "1", "--json"];
  if (untilCaseIn !== undefined) words.push("--cases", untilCaseIn);
  // The time for bundling must not count.
  bundleSources(root);
  const { status, stdout, stderr, seconds } = timeCommand(root, words, folder, {
    maxSeconds,
    untilFolder: untilCaseIn,
  });
  if (status === null || stdout === "") refuse(`${title}: ${stderr.trim()}`);
  return { ...(JSON.parse(stdout) as Omit<TimedHunt, "seconds">), seconds };
}

/** Prints the run that has decided a hunt, if there is one. */
export function printDecisiveRun({ verdict, run, found }: TimedHunt): void {
  if (run !== undefined) console.log(`    ${run.scenario}, seed ${run.seed}: ${found?.text ?? run.error ?? verdict}`);
}
