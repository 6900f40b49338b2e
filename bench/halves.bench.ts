/**
 * Asks whether a choice depends on the seeds that happened to run: splits the seeds of some measurements into random
 * halves, and counts what one half says and the other denies. The argument is a file that
 * `faultline compare --measure --seeds 12` has written; by default out/measurements.json.
 */
import { readMeasurements } from "../cli/compare/saved-measurements.ts";
import { FIGURE_IDS } from "../evaluation/figures/definitions.ts";
import { compareFigures, figureOf, MIN_SEEDS } from "../evaluation/figures/figures.ts";
import type { Measurements } from "../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../evaluation/standard-systems.ts";
import { NamedStream } from "../sim/random.ts";
import { print } from "./measure.ts";

const SPLITS = 20;
const DECIDED: ReadonlySet<string> = new Set(["better", "worse"]);

/** Draws half of some seeds. */
function drawHalf(seeds: readonly number[], random: NamedStream): ReadonlySet<number> {
  const left = [...seeds];
  return new Set(
    Array.from({ length: seeds.length >> 1 }, () => left.splice(random.below(left.length), 1)[0] as number),
  );
}

function only(measurements: Measurements, keeps: (seed: number) => boolean): Measurements {
  return {
    ...measurements,
    batches: measurements.batches.map(({ seeds, values, ...batch }) => ({
      ...batch,
      seeds: seeds.filter(keeps),
      values: Object.fromEntries(
        Object.entries(values).map(([name, all]) => [name, all.filter((_, place) => keeps(seeds[place] as number))]),
      ),
    })),
  };
}

/** Returns which design of each pair is better by each figure. */
function preferences(measurements: Measurements): ReadonlyMap<string, string> {
  const verdict = new Map<string, string>();
  for (const id of FIGURE_IDS) {
    const figures = MAIN_DESIGNS.flatMap((topology) => {
      const figure = figureOf(id, topology, measurements);
      return figure === undefined ? [] : [{ name: topology.id, figure }];
    });
    for (const [place, one] of figures.entries()) {
      for (const other of figures.slice(place + 1)) {
        verdict.set(`${id}: ${one.name}, ${other.name}`, compareFigures(one.figure, other.figure).is);
      }
    }
  }
  return verdict;
}

const saved = readMeasurements(process.argv[2] ?? "out/measurements.json");
const seeds = [...new Set(saved.batches.flatMap((batch) => batch.seeds))];
if (seeds.length < 2 * MIN_SEEDS) {
  console.log(`These measurements have ${seeds.length} seeds; halves need ${2 * MIN_SEEDS}.`);
  process.exitCode = 1;
} else {
  const random = new NamedStream("halves");
  const pairs = Array.from({ length: SPLITS }, () => {
    const half = drawHalf(seeds, random);
    const other = preferences(only(saved, (seed) => !half.has(seed)));
    return [...preferences(only(saved, (seed) => half.has(seed)))].map(
      ([what, verdict]) => [what, verdict, other.get(what)] as const,
    );
  }).flat();
  const opposite = pairs.filter(
    ([, verdict, again]) => verdict !== again && DECIDED.has(verdict) && DECIDED.has(again ?? ""),
  );
  console.log(`Comparison of designs, ${SPLITS} random splits of ${seeds.length} seeds`);
  print([
    ["statements", String(pairs.length)],
    ["the same in both halves", String(pairs.filter(([, verdict, again]) => verdict === again).length)],
    ["opposite", String(opposite.length)],
    ...opposite.map(([what, verdict, denied]): readonly [string, string] => [
      "",
      `${what}: ${verdict}, ${denied ?? "–"}`,
    ]),
  ]);
  if (opposite.length > 0) process.exitCode = 1;
}
