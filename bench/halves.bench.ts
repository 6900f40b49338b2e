/**
 * Asks whether a choice depends on the seeds that happened to run: splits those of the saved comparison into random halves, and counts
 * what one half says and the other denies.
 */
import { MAIN_DESIGNS } from "../cli/compare/main-designs.ts";
import { compareFigures, FIGURE_IDS, figureOf, MIN_SEEDS } from "../evaluation/figures/figures.ts";
import type { Measurements } from "../evaluation/saved/measurements.ts";
import { shippedMeasurements } from "../evaluation/saved/shipped.ts";
import { NamedStream } from "../sim/random.ts";
import { print } from "./measure.ts";

const SPLITS = 20;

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
  const sentence = new Map<string, string>();
  for (const id of FIGURE_IDS) {
    const figures = MAIN_DESIGNS.flatMap((topology) => {
      const figure = figureOf(id, topology, measurements);
      return figure === undefined ? [] : [{ name: topology.id, figure }];
    });
    for (const [place, one] of figures.entries()) {
      for (const other of figures.slice(place + 1)) {
        sentence.set(`${id}: ${one.name}, ${other.name}`, compareFigures(one.figure, other.figure).is);
      }
    }
  }
  return sentence;
}

const seeds = [...new Set(shippedMeasurements.batches.flatMap((batch) => batch.seeds))];
if (seeds.length < 2 * MIN_SEEDS) {
  console.log(`The saved comparison has ${seeds.length} seeds; halves need ${2 * MIN_SEEDS}.`);
  process.exitCode = 1;
} else {
  const random = new NamedStream("halves");
  const pairs = Array.from({ length: SPLITS }, () => {
    const half = drawHalf(seeds, random);
    const other = preferences(only(shippedMeasurements, (seed) => !half.has(seed)));
    return [...preferences(only(shippedMeasurements, (seed) => half.has(seed)))].map(
      ([what, sentence]) => [what, sentence, other.get(what)] as const,
    );
  }).flat();
  const opposite = pairs.filter(([, sentence, again]) => sentence !== again && sentence !== "same" && again !== "same");
  console.log(`Comparison of designs, ${SPLITS} random splits of ${seeds.length} seeds`);
  print([
    ["statements", String(pairs.length)],
    ["the same in both halves", String(pairs.filter(([, sentence, again]) => sentence === again).length)],
    ["opposite", String(opposite.length)],
    ...opposite.map(([what, sentence, denied]): readonly [string, string] => [
      "",
      `${what}: ${sentence}, ${denied ?? "–"}`,
    ]),
  ]);
  if (opposite.length > 0) process.exitCode = 1;
}
