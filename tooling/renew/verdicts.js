/** The verdicts of the main designs with the settings of each standard system. */
import { mkdirSync } from "node:fs";
import { faultline, loadProduct, RenewError, replaceFile, WORK } from "./step.js";

const FILE = "evaluation/saved/verdicts.json";

/** @typedef {import("../../evaluation/saved/verdicts.ts").Verdict} Verdict */

/** @type {import("./step.js").Step} */
export const verdicts = {
  inputs: { sample: ["runs", "measurements"], files: ["cli/compare/test-variant.ts"] },

  async renew() {
    const { MAIN_DESIGNS, STANDARD_NAMES } = await loadProduct();
    // The command tests only what has no verdict. It keeps each result, so an interruption loses nothing.
    replaceFile(FILE, "[]\n");
    mkdirSync(WORK, { recursive: true });
    const all = STANDARD_NAMES.flatMap((system) => {
      const words = ["compare", "--system", system, "--json", ...MAIN_DESIGNS.map(({ id }) => id)];
      const { status, stdout } = faultline(words, { cwd: WORK });
      if (status !== 0) throw new RenewError(`faultline ${words.join(" ")} ended with exit code ${status}`);
      const { fitting, others } = /** @type {Record<"fitting" | "others", { verdict: Verdict }[]>} */ (
        JSON.parse(stdout)
      );
      return [...fitting, ...others].map(({ verdict }) => verdict);
    });
    const failed = all.find(({ is }) => is !== "held");
    if (failed !== undefined) throw new RenewError(`a main design does not pass its test: ${JSON.stringify(failed)}`);
    const lines = new Set(all.map((each) => JSON.stringify(each)));
    replaceFile(FILE, `[\n${[...lines].sort().join(",\n")}\n]\n`);
    return [FILE];
  },
};
