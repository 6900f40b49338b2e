import { createHash } from "node:crypto";
import { join } from "node:path";
import {
  chooseDesign,
  isSettled,
  type Candidate,
  type Choice,
  type Judgement,
} from "../../evaluation/choice/judge-needs.ts";
import { LIVE, measuredPart, NEEDED_EXPERIMENTS, planOfWitness } from "../../evaluation/choice/measured-part.ts";
import { nearestChanges } from "../../evaluation/choice/nearest-changes.ts";
import { chooseWithoutDefaults } from "../../evaluation/choice/open-needs.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { System } from "../../evaluation/system.ts";
import { noMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import { fileReplay } from "../../report/replay-command.ts";
import type { Topology } from "../../topologies/topology.ts";
import type { CommandContext } from "../terminal/command.ts";
import { ExitCode } from "../terminal/exit-code.ts";
import { wordsOf } from "../terminal/usage-error.ts";
import type { MeasuringRequest } from "./measure-designs.ts";
import { writeOutput } from "../files/output-file.ts";
import { printChoice, type Replay } from "./print-choice.ts";
import { findMeasurements } from "./saved-measurements.ts";
import { REPORT_FOLDER } from "../files/saved-report.ts";
import { readSweep, sweepSystem } from "./sweep-system.ts";
import { readSystemFile } from "./system-file.ts";

/** The fewest seeds that tell designs apart, because a reader waits for them. */
export const LIVE_SEEDS = MIN_SEEDS;

/** Adds what is missing to measurements, and saves them at a path. */
export type Measure = (
  path: string,
  before: Measurements,
  request: MeasuringRequest,
  context: CommandContext,
) => Promise<Measurements>;

export interface SystemRequest {
  /** The path of the system file. */
  readonly file: string;
  readonly designs: readonly Topology[];
  readonly seeds: number;
  readonly workers: number;
  /** The field or setting to vary, as typed. */
  readonly sweep: string | undefined;
}

/** The settings that a sweep changes. */
export type Settings = Readonly<Record<string, number>>;

/** Measures designs on an architect's system, and says which one to choose. @returns the exit code */
export async function compareSystem(
  request: SystemRequest,
  measure: Measure,
  context: CommandContext,
): Promise<number> {
  const { file, designs, seeds, sweep } = request;
  const { system, defaults, taken } = readSystemFile(file);
  const { out, interrupted } = context;
  if (taken.length > 0) out.write(`${taken.map((line) => wordsOf(line, out.language)).join("\n")}\n\n`);
  const measured = (on: System, which: readonly Topology[], settings: Settings = {}): Promise<Measurements> =>
    measureOn(on, { ...request, designs: which }, settings, measure, context);
  if (sweep !== undefined) {
    await sweepSystem(out, readSweep(sweep), { system, designs, measured, interrupted });
  } else {
    const measurements = await measured(system, designs);
    const choice = chooseDesign(designs, measurements);
    const partial = interrupted.aborted;
    const changes = partial ? [] : nearestChanges(designs, measurements);
    if (isEmpty(choice)) out.write(`${out.say("choice-nothing")}\n`);
    else {
      const without = partial ? undefined : chooseWithoutDefaults(choice, defaults, designs, measurements);
      const replay = (...shown: [Candidate, Judgement]): Replay | undefined => replayOf(system, ...shown);
      printChoice(out, { choice, without, system, defaults, changes, seeds, partial, replay });
    }
  }
  return interrupted.aborted ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
}

function isEmpty({ fitting, others }: Choice): boolean {
  return fitting.length + others.length === 0;
}

/** Measures designs on a system. Results are kept for each system, and used again if only needs or prices change. */
async function measureOn(
  system: System,
  { designs, seeds, workers }: SystemRequest,
  settings: Settings,
  measure: Measure,
  context: CommandContext,
): Promise<Measurements> {
  const path = `${folderOf(system, settings)}.json`;
  const before = findMeasurements(path) ?? noMeasurements(measuredPart(system), LIVE);
  const wanted = (some: readonly Topology[], count: number): MeasuringRequest => ({
    designs: some,
    experiments: NEEDED_EXPERIMENTS,
    seeds: { usual: count, rare: count },
    workers,
    settings,
  });
  const first = await measure(path, before, wanted(designs, 1), context);
  // One run can prove that a design misses a need. Spend the time on the others.
  const { others } = chooseDesign(designs, { ...first, system });
  const settled = new Set(others.filter(isSettled).map(({ topology }) => topology));
  const open = designs.filter((topology) => !settled.has(topology));
  const measurements = seeds === 1 ? first : await measure(path, first, wanted(open, seeds), context);
  const { err, interrupted } = context;
  if (interrupted.aborted) err.write(`${err.say("designs-interrupted", { path })}\n`);
  // Judge with the needs, prices and frequencies of the file.
  return { ...measurements, system };
}

function folderOf(system: System, settings: Settings): string {
  const content = JSON.stringify([
    measuredPart(system),
    LIVE,
    ...(Object.keys(settings).length === 0 ? [] : [settings]),
  ]);
  const id = createHash("sha256").update(content).digest("hex").slice(0, 8);
  return join(REPORT_FOLDER, "systems", id);
}

/** Saves the plan of the run that shows a judgement, and returns the command that replays it. */
function replayOf(system: System, { topology }: Candidate, { witness }: Judgement): Replay | undefined {
  const plan = witness && planOfWitness(witness, topology, measuredPart(system));
  if (witness === undefined || plan === undefined) return undefined;
  const name = `${topology.id.replaceAll(/[^\w-]+/g, "-")}-${witness.experiment}-${witness.seed.seed}.json`;
  const path = join(folderOf(system, {}), name);
  writeOutput(path, `${JSON.stringify(plan)}\n`);
  return { command: fileReplay(path), person: witness.seed.values["person"] === 1 };
}
