/** Decides whether the shipped measurements still hold. */
import { isDeepStrictEqual } from "node:util";

/** @typedef {import("../../evaluation/saved/measurements.ts").Measurements} Measurements */
/** @typedef {Measurements["batches"][number]} Batch */

/**
 * A change of a protocol makes a seed take another course, which moves its values as another seed would. Medians and rates hardly
 * scatter, so they may move by less than the factor that decides between designs.
 */
const STEADY = { names: ["writeP50", "readP50", "rate", "traffic"], factor: 1.2 };
/** Tails and elections scatter this much between seeds. */
export const SCATTERING = 2;

/**
 * Compares the first seed of repeated measurements with all seeds of the shipped ones.
 *
 * @param {Measurements} shipped
 * @param {Measurements} repeated
 * @returns {{ equal: number, compared: number, wrong: string[] }}
 */
export function differences(shipped, repeated) {
  const found = { equal: 0, compared: 0, wrong: /** @type {string[]} */ ([]) };
  const designs = new Set(repeated.batches.map(({ design }) => design));
  const isVaried = repeated.batches.some(({ variation }) => variation !== undefined);
  for (const batch of shipped.batches) {
    const isSampled = designs.has(batch.design) && (isVaried || batch.variation === undefined);
    if (!isSampled || repeated.batches.some(isSame(batch))) continue;
    found.wrong.push(`${nameOf(batch)}: could not be measured again`);
  }
  for (const batch of repeated.batches) {
    const known = shipped.batches.find(isSame(batch));
    for (const [name, [value = null]] of Object.entries(batch.values)) {
      const seeds = known?.values[name] ?? [];
      const factor = STEADY.names.includes(name) ? STEADY.factor : SCATTERING;
      const numbers = seeds.filter((each) => each !== null);
      found.compared++;
      if (value === seeds[0]) found.equal++;
      else if (value === null || !(value >= Math.min(...numbers) / factor && value <= Math.max(...numbers) * factor)) {
        found.wrong.push(`${nameOf(batch)} ${name}: ${value}; shipped: ${seeds.join(", ") || "none"}`);
      }
    }
  }
  if (found.compared === 0) found.wrong.push("nothing was measured");
  return found;
}

/**
 * The experiments of a design that have failures, or those that have none. Each kind is renewed together, because one
 * experiment's first seed may keep its values by chance.
 *
 * @typedef {{ design: string, hasFailures: boolean, experiments: string[] }} Outdated
 */

/**
 * Lists the experiments of which the first seed no longer gives exactly what is shipped, with the system's own costs.
 *
 * @param {Measurements} shipped
 * @param {Measurements} repeated
 * @param {readonly string[]} failures the experiments that have a failure
 * @returns {Outdated[]}
 */
export function outdatedExperiments(shipped, repeated, failures) {
  const isSameSystem = isDeepStrictEqual(shipped.system, repeated.system);
  return [...new Set(repeated.batches.map(({ design }) => design))].flatMap((design) =>
    [false, true].flatMap((hasFailures) => {
      const select = (/** @type {Measurements} */ { batches }) =>
        batches.filter((batch) => batch.design === design && failures.includes(batch.experiment) === hasFailures);
      const experiments = [...new Set(select(repeated).map(({ experiment }) => experiment))];
      const holds = isSameSystem && isDeepStrictEqual(firstSeedOf(select(shipped)), firstSeedOf(select(repeated)));
      return holds || experiments.length === 0 ? [] : [{ design, hasFailures, experiments }];
    }),
  );
}

/**
 * Returns the fresh batches of outdated experiments, and the shipped ones of all others that are still measured.
 *
 * @param {Measurements} shipped
 * @param {Measurements} fresh
 * @param {readonly Outdated[]} outdated
 */
export function mergeBatches(shipped, fresh, outdated) {
  const isOutdated = (/** @type {Batch} */ batch) =>
    outdated.some(({ design, experiments }) => design === batch.design && experiments.includes(batch.experiment));
  const isMeasured = (/** @type {Batch} */ batch) =>
    fresh.batches.some(({ design, experiment }) => design === batch.design && experiment === batch.experiment);
  return [
    ...shipped.batches.filter((batch) => isMeasured(batch) && !isOutdated(batch)),
    ...fresh.batches.filter(isOutdated),
  ];
}

/** @param {readonly Batch[]} batches */
function firstSeedOf(batches) {
  return new Map(
    batches
      .filter(({ variation, seeds }) => variation === undefined && seeds[0] === 1)
      .flatMap(({ experiment, values }) =>
        Object.entries(values).map(([name, [value]]) => [`${experiment} ${name}`, value]),
      ),
  );
}

/** @param {Batch} one */
function isSame(one) {
  return (/** @type {Batch} */ other) => nameOf(one) === nameOf(other);
}

/** @param {Batch} batch */
function nameOf({ design, experiment, variation }) {
  return [design, experiment, variation ?? []].flat().join(" ");
}
