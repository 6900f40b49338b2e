import { dirname, join } from "node:path";
import { shellWord } from "../../explain/replay-command.ts";
import { BOUNDS, SINGLE_VARIATIONS, type Variation } from "../../evaluation/costs.ts";
import { EXPERIMENT_IDS, SPEED_EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { designsIn, keepExhausted, withOnlyOwn, type Measurements } from "../../evaluation/saved/measurements.ts";
import { withShipped } from "../../evaluation/saved/shipped.ts";
import type { Size } from "../../evaluation/scale.ts";
import { MAIN_DESIGNS, STANDARD_NAMES, mainDesignsFor } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { SEEDS, listTooLarge, seriesOf } from "../../evaluation/wanted-runs.ts";
import { designRows, type DesignRow } from "../../report/designs/design-rows.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import { topologies } from "../../topologies/families.ts";
import { BUDGET_OPTION, readBudget } from "../compare/budget-option.ts";
import { compareSystem } from "../compare/compare-system.ts";
import { withEvaluator } from "../compare/evaluator.ts";
import { measureInto, type MeasuringRequest } from "../compare/measure-designs.ts";
import { loadDesigns, measureOwn, nameOfDesign } from "../compare/own-designs.ts";
import { printDesigns, printPairs } from "../compare/print-designs.ts";
import {
  findMeasurements,
  MEASUREMENTS_JSON,
  openMeasurements,
  readMeasurements,
} from "../compare/saved-measurements.ts";
import { readSystemFile, writeTemplate } from "../compare/system-file.ts";
import { REPORT_FOLDER, REPORT_JSON } from "../inputs/saved-report.ts";
import { checkOutput } from "../../files/output-file.ts";
import { figuresMarkdown } from "../../report/designs/copy-figures.ts";
import { examineCandidates } from "../review/examine-candidates.ts";
import { findCurrentRuns, MARKDOWN_OPTION, writeReview, type Review } from "../review/write-review.ts";
import { numberOfWorkers, oneOf, wholeNumber } from "../../terminal/arguments.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { DESIGN_ARGUMENT, WORKERS_OPTION } from "../../terminal/syntax.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";

const DEFAULT_PATH = join(REPORT_FOLDER, MEASUREMENTS_JSON);

const EXPERIMENT_NAMES = new Map<string, ExperimentId>(EXPERIMENT_IDS.map((id) => [id, id]));

const VARIATIONS = new Map([
  ["all", BOUNDS],
  ["each", SINGLE_VARIATIONS],
]);

/** Prints the figures of designs on one system, measures them, or says which design to choose. */
export const compare = defineCommand({
  name: "compare",
  forms: [
    {
      usage: "[DESIGN...]",
      help: "help-compare",
      options: {
        design: DESIGN_ARGUMENT,
        json: { help: "help-compare-json" },
        markdown: MARKDOWN_OPTION,
        measurements: { value: "FILE", help: "help-compare-from", params: { path: DEFAULT_PATH }, aliasOf: ["from"] },
        from: { value: "FILE", hidden: true },
      },
    },
    {
      usage: "--system [DESIGN...]",
      help: "help-compare-system",
      params: { names: STANDARD_NAMES.join(", ") },
      options: {
        system: { value: "FILE" },
        quick: { help: "help-compare-quick" },
        verbose: { help: "help-compare-verbose" },
        sweep: { value: "NAME=FROM..TO", help: "help-compare-sweep" },
      },
    },
    {
      usage: "--measure [DESIGN...]",
      help: "help-compare-measure",
      options: {
        measure: {},
        long: { help: "help-compare-long" },
        seeds: { value: "N", help: "help-compare-seeds", params: { all: SEEDS.all, few: SEEDS.few } },
        only: { value: "NAME,...", help: "help-compare-only", params: { names: SPEED_EXPERIMENTS.join(", ") } },
        vary: { value: "all|each", help: "help-compare-vary" },
        budget: BUDGET_OPTION,
        workers: WORKERS_OPTION,
      },
    },
    {
      usage: "--template",
      help: "help-compare-template",
      options: { template: { value: "FILE", writes: "template" } },
    },
  ],
  maxWords: Infinity,

  // oxlint-disable-next-line complexity
  async run({ values, lists, words: typed }, context) {
    const words = [...new Set([...lists.design, ...typed].map(nameOfDesign))];
    const files = words.filter(isOwnOrVariant);
    const { measure, long, only, vary, from, seeds, workers, system, sweep, quick, verbose, template } = values;
    const { out, err } = context;
    const budget = readBudget(values.budget);
    const { markdown, json } = values;
    const [unreviewed] = Object.entries({ template, sweep }).find(([, value]) => value !== undefined) ?? [];
    if (markdown !== undefined && unreviewed !== undefined)
      throw new UsageError(text("error-exclusive", { one: "--markdown", other: `--${unreviewed}` }));
    const review = markdown === undefined ? undefined : prepareReview(markdown, from ?? DEFAULT_PATH, words, context);
    const show: typeof printFigures = (terminal, measurements, names) => {
      (json === true ? printJson : printFigures)(terminal, measurements, names);
      review?.({ measurements: withShipped(measurements), figures: formatFigures(terminal, measurements, names) });
    };
    if (template !== undefined) {
      writeTemplate(template, out);
      return ExitCode.AS_EXPECTED;
    }
    const [ofChoice] = Object.entries({ sweep, quick, verbose }).find(([, value]) => value !== undefined) ?? [];
    if (system === undefined && ofChoice !== undefined)
      throw new UsageError(text("error-needs-system", { option: ofChoice }));
    if (measure !== true) {
      const ofFiles = files.length === 0 ? { workers, budget } : {};
      const ofMeasuring = { only, vary, ...(system === undefined ? { seeds, long, ...ofFiles } : {}) };
      const given = Object.entries(ofMeasuring).find(([, value]) => value !== undefined);
      if (given !== undefined) throw new UsageError(text("error-needs-measure", { option: given[0] }));
    }
    if (system === undefined && measure !== true) {
      if (files.length > 0) {
        await showOwn(from ?? DEFAULT_PATH, words, { workers: numberOfWorkers(workers), budget }, show, context);
        return context.interrupted.aborted ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
      }
      // Omit the user's designs, which may have changed since they were measured. A design that is named on the command
      // line is measured again if it has changed.
      const saved = from === undefined ? withShipped(findMeasurements(DEFAULT_PATH)) : readMeasurements(from);
      show(out, from === undefined ? { ...saved, designs: [] } : saved, words);
      return ExitCode.AS_EXPECTED;
    }
    const [one, other] = measure === true ? ["--measure", sweep && "--sweep"] : ["--system", from && "--measurements"];
    if (other !== undefined) throw new UsageError(text("error-exclusive", { one, other }));
    if (json === true && sweep !== undefined)
      throw new UsageError(text("error-exclusive", { one: "--sweep", other: "--json" }));
    if (quick === true && (measure ?? sweep ?? seeds) !== undefined) {
      const longer = measure === true ? "--measure" : sweep === undefined ? "--seeds" : "--sweep";
      throw new UsageError(text("error-exclusive", { one: "--quick", other: longer }));
    }
    const file = system === undefined ? undefined : readSystemFile(system);
    const builtIn = file === undefined ? MAIN_DESIGNS : mainDesignsFor(file.system);
    const request = {
      // Add the built-in designs to a choice among only the user's designs, because a built-in design may be better.
      designs: [
        ...new Set([
          ...(words.length === 0 || (measure !== true && files.length === words.length) ? builtIn : []),
          ...(await loadDesigns([...words, ...(file?.variants ?? [])])),
        ]),
      ],
      seeds: seeds === undefined ? undefined : wholeNumber("seeds", seeds, 1, 1_000),
      workers: numberOfWorkers(workers),
      budget,
    };
    const variations = vary === undefined ? [] : oneOf("variation", vary, VARIATIONS);
    const experiments = only?.split(",").map((name) => oneOf("experiment", name, EXPERIMENT_NAMES)) ?? EXPERIMENT_IDS;
    const taken = [...(file?.taken ?? []), ...(measure === true ? [] : (file?.ownNeeds ?? []))];
    const notes = json === true ? err : out;
    if (taken.length > 0) notes.write(`${taken.map((line) => wordsOf(line, out.language)).join("\n")}\n\n`);
    const size = long === true ? "full" : "quick";
    if (measure !== true && file !== undefined) {
      await withEvaluator({ ...request, size }, context, async (evaluator) => {
        const named = [...words, ...(file.variants ?? []).map(nameOfDesign)];
        const answer = await compareSystem(
          { ...request, ...file, named, size, sweep, quick, verbose, json },
          evaluator,
        );
        if (answer === undefined || review === undefined) return;
        const candidates = await examineCandidates(answer, named, evaluator);
        const reviewed = { ...answer, candidates, hasNamed: named.length > 0, written: file.written };
        review({ measurements: answer.measurements, answer: reviewed });
      });
    } else {
      if (only === undefined) printWrapped(err, err.say("console-takes-minutes"));
      const asked = { ...request, system: file?.system, size, experiments, variations } as const;
      const measured = await measureAll(from ?? DEFAULT_PATH, asked, context);
      const known = designsIn(measured);
      if (known.size > 0)
        show(
          out,
          measured,
          words.filter((name) => known.has(name)),
        );
      else review?.({ measurements: withShipped(measured) });
    }
    return context.interrupted.aborted ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
  },
});

/**
 * Checks the place of a review before anything is measured, and returns the function that writes it.
 *
 * @param saved the path of the measurements, beside which `start` saves its report
 * @throws OutputError
 */
function prepareReview(path: string, saved: string, named: readonly string[], { out, interrupted }: CommandContext) {
  checkOutput(path);
  const report = findCurrentRuns(join(dirname(saved), REPORT_JSON), named);
  return (review: Pick<Review, "measurements" | "answer" | "figures">): void => {
    writeReview(path, { ...review, report, named, isInterrupted: interrupted.aborted }, out);
  };
}

function formatFigures(out: Terminal, measurements: Measurements, names: readonly string[]): string {
  const rows = designRows(measurements).filter(({ design }) => names.length === 0 || names.includes(design));
  return figuresMarkdown(rows, measurements, out.language);
}

interface MeasureRequest extends MeasuringRequest {
  readonly system: System | undefined;
  readonly size: Size;
  readonly experiments: readonly ExperimentId[];
  readonly variations: readonly Variation[];
}

/** Adds measurements to the file at `path`. If the request names no system, the file's system is used. */
async function measureAll(path: string, request: MeasureRequest, context: CommandContext): Promise<Measurements> {
  const { err, interrupted } = context;
  const saved = findMeasurements(path);
  const system = request.system ?? (saved === undefined || saved.size === "burst" ? DEFAULT_SYSTEM : saved.system);
  const tooLarge = listTooLarge(request.designs, system).map(({ id }) => id);
  // Leave the saved measurements in their place if nothing could replace them.
  if (tooLarge.length === request.designs.length)
    throw new UsageError(text("error-too-large", { designs: err.list(tooLarge) }));
  if (tooLarge.length > 0) printWrapped(err, err.say("choice-too-large", { designs: err.list(tooLarge) }));
  const only = request.designs
    .flatMap((topology) => seriesOf(topology, system, request.variations))
    .filter(({ experiment }) => request.experiments.includes(experiment));
  const opened = openMeasurements(path, system, request.size, err);
  const measured = await measureInto(path, opened, { ...request, only }, context);
  if (!interrupted.aborted) err.write(`${err.say("designs-saved", { path })}\n`);
  return measured;
}

/**
 * Measures the user's designs unless their code is unchanged, and shows them beside the other named designs, or else
 * beside all.
 */
async function showOwn(
  path: string,
  names: readonly string[],
  request: Pick<MeasuringRequest, "workers" | "budget">,
  show: typeof printFigures,
  context: CommandContext,
): Promise<void> {
  const designs = await loadDesigns(names.filter(isOwnOrVariant));
  const ours = names.filter((name) => !isOwnOrVariant(name));
  // Report a mistyped name now rather than after the measurement.
  for (const name of ours) oneOf("design", name, topologies);
  const own = withOnlyOwn(await measureOwn(path, { ...request, designs }, "all", context), names);
  const joined = withShipped(own);
  // If the user measured on a different system, the shipped figures are not comparable, so show only the user's.
  const measurements = joined.designs === undefined ? own : joined;
  const measured = (name: string): boolean => !isOwnOrVariant(name) || designsIn(measurements).has(name);
  if (!context.interrupted.aborted && !designs.some(({ id }) => measured(id)))
    throw new UsageError(text("error-unmeasured", { design: context.err.list(designs.map(({ id }) => id)) }));
  show(context.out, measurements, ours.length === 0 ? [] : names.filter(measured));
}

function printJson(out: Terminal, measurements: Measurements, names: readonly string[]): void {
  const known = new Map(designRows(measurements).map((row) => [row.design, row]));
  const named = names.map((name) => rowOf(name, known).design);
  const isNamed = ({ design }: { readonly design: string }): boolean => named.length === 0 || named.includes(design);
  const batches = measurements.batches.filter(isNamed);
  out.write(`${JSON.stringify({ ...keepExhausted(measurements, isNamed), batches })}\n`);
}

/** Prints the tables, and how the first of several named designs compares with each of the others. */
function printFigures(out: Terminal, measurements: Measurements, names: readonly string[]): void {
  const known = new Map(designRows(measurements).map((row) => [row.design, row]));
  if (known.size === 0 && names.length === 0) {
    out.write(`${out.say("designs-none")}\n`);
    return;
  }
  const named = names.map((name) => rowOf(name, known));
  printDesigns(out, names.length === 0 ? [...known.values()] : named, measurements);
  printPairs(out, named);
  const unknown = [...new Set(measurements.batches.map(({ design }) => design))].filter((design) => !known.has(design));
  if (names.length === 0 && unknown.length > 0)
    out.write(`${out.say("designs-unknown", { designs: out.list(unknown) })}\n`);
}

/** @throws UsageError for a name that is no design, and for a design that was never measured */
function rowOf(name: string, known: ReadonlyMap<string, DesignRow>): DesignRow {
  if (known.has(name) || !topologies.has(name)) return oneOf("design", name, known);
  throw new UsageError(
    text("error-unmeasured", { design: name }),
    text("error-measure-it", { design: shellWord(name) }),
  );
}
