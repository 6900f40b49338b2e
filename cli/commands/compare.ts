import { join } from "node:path";
import { compareFigures, FIGURE_IDS } from "../../evaluation/figures/figures.ts";
import { noMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import { shippedMeasurements } from "../../evaluation/saved/shipped.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { FULL } from "../../evaluation/trial.ts";
import { designRows, type DesignRow } from "../../report/designs/design-rows.ts";
import { topologies } from "../../scenarios/catalogue.ts";
import type { Topology } from "../../topologies/topology.ts";
import { numberOfWorkers, oneOf, wholeNumber } from "../terminal/arguments.ts";
import { compareSystem, LIVE_SEEDS } from "../compare/compare-system.ts";
import { ExitCode } from "../terminal/exit-code.ts";
import { loadTopology } from "../files/load-topology.ts";
import { MAIN_DESIGNS } from "../compare/main-designs.ts";
import { MeasuringRun, missingSeeds, type MeasuringRequest } from "../compare/measure-designs.ts";
import { writeOutput } from "../files/output-file.ts";
import { printDesigns } from "../compare/print-designs.ts";
import { Progress } from "../terminal/progress.ts";
import { findMeasurements, MEASUREMENTS_JSON, readMeasurements } from "../compare/saved-measurements.ts";
import { REPORT_FOLDER } from "../files/saved-report.ts";
import { writeTemplate } from "../compare/system-file.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { workerProgram } from "../workers/worker-program.ts";
import { findTopology } from "../files/choose.ts";
import { defineCommand, type CommandContext } from "../terminal/command.ts";
import { WORKERS_OPTION } from "../terminal/syntax.ts";

/** Seeds per experiment: failures scatter more than latencies. */
const SEEDS = { usual: 12, rare: 60 };

/** Prints the figures of designs on one system, or measures them again. */
export const compare = defineCommand({
  name: "compare",
  forms: [
    {
      usage: "[DESIGN...]",
      help: "help-compare",
      options: {
        from: { value: "FILE", help: "help-compare-from", params: { path: join(REPORT_FOLDER, MEASUREMENTS_JSON) } },
      },
    },
    { usage: "--measure [DESIGN...]", help: "help-compare-measure", options: { measure: {} } },
    {
      usage: "--system [DESIGN...]",
      help: "help-compare-system",
      options: {
        system: { value: "FILE" },
        sweep: { value: "NAME=FROM..TO", help: "help-compare-sweep" },
        seeds: { value: "N", help: "help-compare-seeds", params: { usual: SEEDS.usual, rare: SEEDS.rare } },
        workers: WORKERS_OPTION,
      },
    },
    { usage: "--template", help: "help-compare-template", options: { template: { value: "FILE" } } },
  ],
  maxWords: Infinity,

  async run(parsed, context) {
    const { measure, from, seeds, workers, system, sweep, template } = parsed.values;
    if (template !== undefined) {
      writeTemplate(template, context.out);
      return ExitCode.AS_EXPECTED;
    }
    if (system === undefined && sweep !== undefined) {
      throw new UsageError(text("error-needs-system", { option: "sweep" }));
    }
    if (system !== undefined) {
      const other = measure === true ? "--measure" : from === undefined ? undefined : "--from";
      if (other !== undefined) throw new UsageError(text("error-exclusive", { one: "--system", other }));
      const request = {
        file: system,
        designs: await designsNamed(parsed.words),
        seeds: seeds === undefined ? LIVE_SEEDS : wholeNumber("seeds", seeds, 1, 1_000),
        workers: numberOfWorkers(workers),
        sweep,
      };
      return compareSystem(request, measureInto, context);
    }
    const path = from ?? join(REPORT_FOLDER, MEASUREMENTS_JSON);
    if (measure !== true) {
      const given = Object.entries({ seeds, workers }).find(([, value]) => value !== undefined);
      if (given !== undefined) throw new UsageError(text("error-needs-measure", { option: given[0] }));
      const saved = from === undefined ? findMeasurements(path) : readMeasurements(from);
      show(context.out, saved ?? shippedMeasurements, parsed.words);
      return ExitCode.AS_EXPECTED;
    }
    const count = seeds === undefined ? undefined : wholeNumber("seeds", seeds, 1, 1_000);
    const request: MeasuringRequest = {
      designs: await designsNamed(parsed.words),
      seeds: count === undefined ? SEEDS : { usual: count, rare: count },
      workers: numberOfWorkers(workers),
    };
    const before = findMeasurements(path) ?? noMeasurements(DEFAULT_SYSTEM, FULL);
    const measured = await measureInto(path, before, request, context).finally(() => {
      const { err, interrupted } = context;
      err.write(`${err.say(interrupted.aborted ? "designs-interrupted" : "designs-saved", { path })}\n`);
    });
    if (measured.batches.length > 0) show(context.out, measured, parsed.words);
    return context.interrupted.aborted ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
  },
});

/** Returns the designs to measure, which may be a user's own. @throws UsageError */
async function designsNamed(names: readonly string[]): Promise<readonly Topology[]> {
  for (const name of names) await loadTopology(name);
  return names.length === 0 ? MAIN_DESIGNS : names.map(findTopology);
}

/** Measures what is missing, and saves each seed at once, so that an interruption loses only the one in progress. */
async function measureInto(
  path: string,
  before: Measurements,
  request: MeasuringRequest,
  { err, interrupted }: CommandContext,
): Promise<Measurements> {
  const missing = missingSeeds(before, request).length;
  const progress = new Progress(err, missing);
  const run = new MeasuringRun(before, request, {
    program: workerProgram,
    interrupted,
    onSeed: (measurements) => {
      writeOutput(path, measurementsText(measurements));
      progress.advance(false, false);
    },
    onFailure: ({ design, experiment }, seed, reason) => {
      progress.clear();
      err.write(`${err.say("designs-not-measured", { design, experiment, seed, reason })}\n`);
    },
  });
  try {
    return await run.run();
  } finally {
    progress.clear();
  }
}

/** Writes one line for each batch, so that versions of the file can be compared. */
function measurementsText({ batches, ...rest }: Measurements): string {
  const head = JSON.stringify(rest).slice(0, -1);
  return `${head},"batches":[\n${batches.map((batch) => JSON.stringify(batch)).join(",\n")}\n]}\n`;
}

/** Prints the table, and how the first of several named designs compares with each of the others. */
function show(out: Terminal, measurements: Measurements, names: readonly string[]): void {
  const known = new Map(designRows(measurements).map((row) => [row.design, row]));
  if (known.size === 0) {
    out.write(`${out.say("designs-none")}\n`);
    return;
  }
  const rows = names.length === 0 ? [...known.values()] : names.map((name) => rowOf(name, known));
  printDesigns(out, rows, measurements);
  const [first, ...others] = names.length === 0 ? [] : rows;
  if (first === undefined) return;
  for (const other of others) {
    out.write(`\n${out.say("designs-pair", { one: first.design, other: other.design })}\n`);
    for (const line of pairLines(out, first, other)) out.write(`${wrap(line, out.width, "    ").join("\n")}\n`);
  }
}

/** @throws UsageError for a name that is no design, and for a design that was never measured */
function rowOf(name: string, known: ReadonlyMap<string, DesignRow>): DesignRow {
  if (known.has(name) || !topologies.has(name)) return oneOf("design", name, known);
  throw new UsageError(text("error-unmeasured", { design: name }), text("error-measure-it", { design: name }));
}

function pairLines(out: Terminal, one: DesignRow, other: DesignRow): string[] {
  return FIGURE_IDS.flatMap((id) => {
    const [a, b] = [one.figures.get(id), other.figures.get(id)];
    if (a === undefined || b === undefined) return [];
    const { is, ratio } = compareFigures(a, b);
    const title = out.say(`measured-${id}`);
    if (ratio === undefined || ratio.high === 0 || ratio.high === Infinity) return [out.say(`versus-${is}`, { title })];
    const [low, high] = [factorText(ratio.low), factorText(ratio.high)];
    const factor = low === high ? low : out.say("versus-range", { low, high });
    // A difference may be certain, and still too small to prefer a design for it.
    const small = is === "same" && (ratio.low > 1 || ratio.high < 1);
    return [out.say(small ? "versus-close-ratio" : `versus-${is}-ratio`, { title, factor })];
  });
}

/** Formats a factor with at least two digits: "0.88", "0.0045". */
function factorText(factor: number): string {
  return factor >= 0.1 ? factor.toFixed(2) : String(Number(factor.toPrecision(2)));
}
