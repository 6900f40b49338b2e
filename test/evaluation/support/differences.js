/**
 * A change of a protocol makes a seed take another course, which moves its values as another seed would. Medians and rates hardly
 * scatter, so they may move by less than the factor that decides between designs.
 */
const STEADY = { names: ["writeP50", "readP50", "rate", "traffic"], factor: 1.2 };
/** Tails and elections scatter this much between seeds. */
const SCATTERING = 2;

/**
 * Compares the first seed of repeated measurements with all seeds of the shipped ones.
 *
 * @returns {{ equal: number, compared: number, wrong: string[] }}
 */
export function differences(shipped, repeated) {
  const found = { equal: 0, compared: 0, wrong: [] };
  const isSame = (one) => (other) => one.design === other.design && one.experiment === other.experiment;
  const designs = new Set(repeated.batches.map(({ design }) => design));
  for (const batch of shipped.batches) {
    if (!designs.has(batch.design) || repeated.batches.some(isSame(batch))) continue;
    found.wrong.push(`${batch.design} ${batch.experiment}: could not be measured again`);
  }
  for (const batch of repeated.batches) {
    const known = shipped.batches.find(isSame(batch));
    for (const [name, [value]] of Object.entries(batch.values)) {
      const seeds = known?.values[name] ?? [];
      const factor = STEADY.names.includes(name) ? STEADY.factor : SCATTERING;
      const numbers = seeds.filter((each) => each !== null);
      found.compared++;
      if (value === seeds[0]) found.equal++;
      else if (value === null || !(value >= Math.min(...numbers) / factor && value <= Math.max(...numbers) * factor)) {
        found.wrong.push(
          `${batch.design} ${batch.experiment} ${name}: ${value}; shipped: ${seeds.join(", ") || "none"}`,
        );
      }
    }
  }
  if (found.compared === 0) found.wrong.push("nothing was measured");
  return found;
}
