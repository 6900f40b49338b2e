/** Compares the file system of `crashTest` with the real one under this version of Node. Throws at the first difference. */
import { deepStrictEqual } from "node:assert";
import fc from "fast-check";
import { onBothDisks, sameAsNode } from "../programs/crash/support/compare-with-node.ts";
import { probes } from "../programs/crash/support/probes.ts";

const [, , sequences = "300", seed = "1"] = process.argv;

for (const [name, probe] of Object.entries(probes)) {
  const { real, simulated } = await onBothDisks(probe);
  deepStrictEqual({ [name]: simulated }, { [name]: real });
}
await fc.assert(sameAsNode, { numRuns: Number(sequences), seed: Number(seed) });
const compared = `${Object.keys(probes).length} probes and ${sequences} random sequences of calls`;
process.stdout.write(`Node ${process.versions.node}: crashTest's file system agrees with node:fs in ${compared}\n`);
