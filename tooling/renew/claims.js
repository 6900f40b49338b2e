/** The records of claims, in scenarios/claims/outcomes.json. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { movedFigures, outdatedClaims } from "./claim-differences.js";
import { faultline, loadProduct, readState, readText, RenewError, ROOT, updateState } from "./step.js";

/** The claims that the full gate runs with all their seeds: some of each design, among those that take only seconds. */
const SAMPLE = ["SD-6", "SD-10", "SD-11", "SD-26", "RA-7", "RA-10", "WS-9", "WS-10", "SH-7", "SH-10"];
const SAMPLE_REPORT = "out/renew/claims-sample.json";

/** @returns {import("../../scenarios/claims/expected-outcomes.ts").RecordedClaims} */
function readRecords() {
  return JSON.parse(readText("scenarios/claims/outcomes.json"));
}

async function runFirstSeeds() {
  if (faultline(["--version"]).status !== 0) throw new RenewError("the command line could not be bundled");
  const { build, digestClaims } = await loadProduct();
  return { build, digests: await digestClaims(pathToFileURL(join(ROOT, "dist/cli/worker.js"))) };
}

/** @type {import("./step.js").Step} */
export const claims = {
  // Most plans of the sampled runs choose their own options of the engine, so only the measurements show another default.
  inputs: { sample: ["runs", "measurements", "claims"], files: [] },

  async renew() {
    const { build, digests } = await runFirstSeeds();
    const before = readState().claims;
    const changed = Object.keys(digests).filter((id) => !isDeepStrictEqual(before[id], digests[id]));
    // A record of this build is current: someone has examined and recorded it since the last try.
    const unrecorded = () => changed.filter((id) => readRecords()[id]?.build !== build);
    if (unrecorded().length > 0) faultline(["claims", ...unrecorded(), "--renew"], { prints: true });
    const left = unrecorded();
    const current = Object.entries(digests).flatMap(([id, now]) => {
      const kept = left.includes(id) ? before[id] : now;
      return kept === undefined ? [] : [[id, kept]];
    });
    updateState(() => ({ claims: Object.fromEntries(current) }));
    if (left.length > 0) {
      throw new RenewError(`${left.join(", ")} could not be recorded; see above, and then run npm run renew -- claims`);
    }
    return changed;
  },

  async check() {
    const outdated = outdatedClaims(readState().claims, (await runFirstSeeds()).digests);
    const { status } = faultline(["claims", ...SAMPLE, "--run", "--reporter", `json=${SAMPLE_REPORT}`]);
    if (status !== 0) return [...outdated, `faultline claims ${SAMPLE.join(" ")} --run ended with exit code ${status}`];
    return [...outdated, ...movedFigures(readRecords(), JSON.parse(readText(SAMPLE_REPORT)).claims)];
  },
};
