/** @typedef {Record<string, () => Promise<void> | void>} Parts */

/**
 * Runs the parts that the command line names, by their names or as "first-tier" or "second-tier" of the gate; all by default.
 *
 * @param {Parts} firstTier
 * @param {Parts} secondTier
 * @param {(hasSecondTier: boolean) => Promise<void>} prepare called once the names are checked
 */
export async function runParts(firstTier, secondTier, prepare) {
  const parts = { ...firstTier, ...secondTier };
  const tiers = new Map([
    ["first-tier", Object.keys(firstTier)],
    ["second-tier", Object.keys(secondTier)],
  ]);
  const given = process.argv.slice(2).flatMap((word) => tiers.get(word) ?? word);
  const unknown = given.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) throw new Error(`unknown part '${unknown}'; known: ${Object.keys(parts).join(", ")}`);

  await prepare(given.length === 0 || given.some((name) => Object.hasOwn(secondTier, name)));
  for (const [name, part] of Object.entries(parts)) {
    if (given.length > 0 && !given.includes(name)) continue;
    const start = performance.now();
    try {
      await part();
      console.log(`✔ ${name}: ${((performance.now() - start) / 1000).toFixed(0)} s`);
    } catch (error) {
      console.error(`✘ ${name}:`, error);
      process.exitCode = 1;
    }
  }
}
