import { createHash } from "node:crypto";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as v from "valibot";
import type { NeedJudgement, Witness } from "../../evaluation/choice/judgements.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { splitOutage, type OutageParts } from "../../evaluation/figures/worst-runs.ts";
import { keepExhausted, withOnlyOwn, type Batch, type Measurements } from "../../evaluation/saved/measurements.ts";
import { systemOfRuns } from "../../evaluation/saved/shipped.ts";
import { verdictSchema, type Verdict } from "../../evaluation/saved/verdicts.ts";
import type { Size } from "../../evaluation/scale.ts";
import { measuredPart, type System } from "../../evaluation/system.ts";
import { nameDeployed } from "../../evaluation/variants/deployed.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { checkWritable, OutputError, writeOutput } from "../../files/output-file.ts";
import { parseJsonFile } from "../../files/parse-json-file.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { workerProgram } from "../../files/worker-program.ts";
import { isFailureRun, topicOfFigure } from "../../report/designs/figure-runs.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { FINDING_KINDS } from "../../runs/scenario.ts";
import { comparison, SEEDS_PER_CELL } from "../../scenarios/suites/comparison-suite.ts";
import { printWrapped } from "../../terminal/terminal.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { readSavedReport, REPORT_FOLDER } from "../inputs/saved-report.ts";
import { requestGeneralSuite } from "../run/own-suite.ts";
import { optionsWithSeeds } from "../run/run-options.ts";
import { seedsToRun } from "../run/suite-request.ts";
import { SuiteRun } from "../run/suite-runner.ts";
import type { CommandContext } from "../shell/command.ts";
import { Progress } from "../shell/progress.ts";
import { withWatchedRunner, type WatchedRunner } from "../workers/watched-runner.ts";
import type { SeedThread } from "../workers/worker-pool.ts";
import { buildOf, measureInto, type MeasuringRequest } from "./measure-designs.ts";
import { loadDesigns } from "./own-designs.ts";
import { openMeasurements, type OpenMeasurements } from "./saved-measurements.ts";
import { listColumnsFor, testVariant, type TestExtent } from "./test-variant.ts";

export interface EvaluatorOptions extends Pick<MeasuringRequest, "workers" | "budget"> {
  /** Default "quick". */
  readonly size?: Size;
  /** The first seed of each hunt. Default 1. */
  readonly seed?: number;
  /** The folder of the cache. Default: that of the reports. */
  readonly folder?: string;
  /** What makes the runs. */
  readonly runners?: { readonly measure: typeof measureInto; readonly test: typeof testVariant };
}

/** Lends `use` an evaluator, whose threads end with it. */
export function withEvaluator<Result>(
  options: EvaluatorOptions,
  context: CommandContext,
  use: (evaluator: Evaluator) => Promise<Result>,
): Promise<Result> {
  const idle: SeedThread[] = [];
  return withWatchedRunner(context.interrupted, (run) => use(new Evaluator(options, { run, idle }, context)), idle);
}

/**
 * Measures and tests designs for `compare --system`, `tune`, `why` and `start`. It keeps each result in a file at once, and
 * uses it again for the same build and the same code of the user. So an interrupted command continues where it stopped.
 */
export class Evaluator {
  readonly context: CommandContext;
  private readonly options: Required<Omit<EvaluatorOptions, "budget">> & Pick<EvaluatorOptions, "budget">;
  private readonly threads: { readonly run: WatchedRunner; readonly idle: SeedThread[] };
  /** By the paths of their files. */
  private readonly measured = new Map<string, OpenMeasurements>();
  private readonly builds = new Map<string, string>();

  constructor(options: EvaluatorOptions, threads: Evaluator["threads"], context: CommandContext) {
    const { size = "quick", seed = 1, runners = { measure: measureInto, test: testVariant } } = options;
    this.options = { ...options, size, seed, runners, folder: findFolder(options.folder ?? REPORT_FOLDER, context) };
    this.threads = threads;
    this.context = context;
  }

  /** Returns the folder for the files about a system. Other needs, prices or failure rates share it. */
  folderOf(system: System): string {
    return join(this.options.folder, "systems", hashOf([measuredPart(system), this.options.size]));
  }

  /** Returns what this build has measured of some designs on a system, and their verdicts. */
  measurementsOf(designs: readonly Topology[], system: System): Measurements {
    const saved = this.open(system);
    const builds = new Map(designs.map(({ id }) => [id, this.buildOf(id)]));
    const isCurrent = ({ design, build }: Pick<Batch, "design" | "build">): boolean => build === builds.get(design);
    const current = { ...keepExhausted(saved, isCurrent), batches: saved.batches.filter(isCurrent) };
    return { ...withOnlyOwn(current, [...builds.keys()]), system, verdicts: this.listVerdicts(designs, system) };
  }

  async measure(
    system: System,
    request: Pick<MeasuringRequest, "designs" | "only" | "seeds" | "title">,
  ): Promise<void> {
    const { workers, budget, size, runners } = this.options;
    if (this.context.interrupted.aborted) return;
    const path = `${this.folderOf(system)}.json`;
    const whole = { ...request, workers, budget, idle: this.threads.idle };
    this.measured.set(path, { ...(await runners.measure(path, this.open(system), whole, this.context)), size });
  }

  /** Lists the verdicts that tests have given for the settings of a system. */
  listVerdicts(designs: readonly Topology[], system: System): Verdict[] {
    return designs.flatMap((design) => {
      const variant = nameDeployed(design, system);
      const brief = this.readVerdict(variant, "brief");
      const verdict = brief?.is === "broken" ? brief : this.readVerdict(variant, "whole");
      return verdict === undefined ? [] : { ...verdict, design: design.id };
    });
  }

  /** Tests a design with the settings that it has on a system, unless that has been done. */
  async test(design: Topology, system: System, extent: TestExtent, title = design.id): Promise<void> {
    const { err, interrupted } = this.context;
    const name = nameDeployed(design, system);
    const isKnown = this.listVerdicts([design], system).length > 0 || this.readVerdict(name, extent) !== undefined;
    if (isKnown || interrupted.aborted) return;
    err.write(`${err.dim(err.say(`phase-test-${extent}`, { design: title }))}\n`);
    // The timers of a system can hide a flaw that the design shows at once as the user has named it.
    const asNamed =
      isOwnOrVariant(design.id) && design.id !== name ? await this.runTest(design.id, "brief") : undefined;
    const verdict = asNamed?.is === "broken" ? asNamed : await this.runTest(name, extent);
    if (verdict.is === "broken" || !this.context.interrupted.aborted)
      writeOutput(this.pathOf(name, extent, this.options.seed), `${JSON.stringify(verdict)}\n`);
  }

  private async runTest(name: string, extent: TestExtent): Promise<Verdict> {
    const [design] = (await loadDesigns([name])) as [Topology];
    const { seed, workers, folder, runners } = this.options;
    const runHazards = (): Promise<SuiteReport> => this.runHazards(name);
    const cases = join(folder, "variants", "cases");
    return runners.test({ design, extent, seed, workers, cases, run: this.threads.run, runHazards }, this.context);
  }

  /** Runs the cells of a variant in the table of hazards. Any finding counts as expected, so that the report has no opinion. */
  async runHazards(variant: string, seeds = SEEDS_PER_CELL): Promise<SuiteReport> {
    const { err, interrupted } = this.context;
    const [design] = (await loadDesigns([variant])) as [Topology];
    const path = this.pathOf(variant, "hazards", seeds);
    if (existsSync(path)) return readSavedReport(path);
    const entries = listColumnsFor(design).map(({ name }) => ({ scenario: name, topologies: [variant], seeds }));
    const asked = await requestGeneralSuite(comparison.name, entries, optionsWithSeeds(undefined), undefined);
    const expectation = { kind: "holds", except: FINDING_KINDS } as const;
    const modes = asked.modes.map((mode) => ({ ...mode, expectation, seeds }));
    const request = { ...asked, modes, workers: this.options.workers, listed: true };
    const progress = Progress.ofUnequalRuns(err, seedsToRun(request));
    const onResult = (): void => progress.advance();
    const suiteRun = new SuiteRun(request, { program: workerProgram, interrupted, threads: this.threads, onResult });
    const report = await suiteRun.run().finally(() => progress.clear());
    if (report.ended === "complete") writeOutput(path, `${JSON.stringify(report)}\n`);
    return report;
  }

  /** Repeats a run with a failure, to divide its outage. Returns undefined after an interruption. */
  async splitOutage(design: Topology, run: Witness, measurements: Measurements): Promise<OutageParts | undefined> {
    const result = await this.threads.run(this.planOf(design, run, measurements), undefined, { answersOnly: true });
    return result && splitOutage(result.metrics);
  }

  /** Returns the command that replays the run behind a judgement, and saves the plan that it needs. */
  findReplay(design: Topology, judged: Partial<NeedJudgement>, measurements: Measurements): string | undefined {
    const { witness, finding } = judged;
    if (finding !== undefined) return formatCommand("replay", ...finding.replay);
    if (witness === undefined) return undefined;
    const name = `${design.id.replaceAll(/[^\w-]+/g, "-").slice(0, NAME_LENGTH)}-${hashOf(design.id)}`;
    const path = join(this.folderOf(measurements.system), `${name}-${witness.experiment}-${witness.seed}.json`);
    writeOutput(path, `${JSON.stringify(this.planOf(design, witness, measurements))}\n`);
    const isExplained = "figure" in judged && isFailureRun(witness);
    return formatCommand("replay", path, ...(isExplained ? ["--finding", topicOfFigure(judged.figure)] : []));
  }

  private planOf(topology: Topology, { experiment, seed }: Witness, measurements: Measurements): Plan {
    const system = systemOfRuns(measurements, { design: topology.id, experiment });
    return EXPERIMENTS[experiment].plan({ system, topology, size: this.options.size, seed });
  }

  private open(system: System): OpenMeasurements {
    const path = `${this.folderOf(system)}.json`;
    const saved = this.measured.get(path) ?? openMeasurements(path, system, this.options.size, this.context.err);
    this.measured.set(path, saved);
    return { ...saved, system };
  }

  /** Hashing the user's files takes long, and their code is loaded only once. */
  private buildOf(design: string): string {
    const build = this.builds.get(design) ?? buildOf(design);
    this.builds.set(design, build);
    return build;
  }

  private pathOf(variant: string, kind: TestExtent | "hazards", seeds: number): string {
    return join(this.options.folder, "variants", `${hashOf([this.buildOf(variant), variant, seeds])}-${kind}.json`);
  }

  private readVerdict(variant: string, extent: TestExtent): Verdict | undefined {
    const path = this.pathOf(variant, extent, this.options.seed);
    if (!existsSync(path)) return undefined;
    const read = v.safeParse(verdictSchema, parseJsonFile("measurements", path, readTextFile("measurements", path)));
    return read.success ? read.output : undefined;
  }
}

/** The name of a variant may be longer than that of a file may be. */
const NAME_LENGTH = 26;

function hashOf(content: unknown): string {
  return createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 12);
}

/** Nobody has asked for the cache, so a folder that cannot be written must not cost the answer. */
function findFolder(wanted: string, { err }: CommandContext): string {
  try {
    checkWritable(wanted);
    return wanted;
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    const folder = mkdtempSync(join(tmpdir(), "faultline-"));
    printWrapped(err, err.say("evaluator-other-folder", { wanted, folder }));
    return folder;
  }
}
