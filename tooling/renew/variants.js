/** The repairs that the shared disk needs, and the rows of range sharding, which the page shows beside the document. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { faultline, generating, loadProduct, RenewError, ROOT } from "./step.js";

const FOLDER = "out/renew/variants";

/** @param {readonly string[]} words @returns {import("../../report/suite-report.ts").SuiteReport} */
function start(words) {
  // Saved measurements would be continued on their own system.
  rmSync(join(ROOT, FOLDER), { recursive: true, force: true });
  const { status, stdout } = faultline(["start", ...words, "--json", "--out", FOLDER]);
  if (status !== 0) throw new RenewError(`faultline start ended with exit code ${status}`);
  return JSON.parse(stdout);
}

/** @type {import("./step.js").Step} */
export const variants = {
  inputs: {
    sample: ["runs", "measurements", "catalogue"],
    files: ["report/hazard-table.ts", "report/needed-repairs.ts"],
  },

  ...generating(async () => {
    const { RANGE_VARIANTS, recordVariants } = await loadProduct();
    const text = recordVariants(
      start(["shared-disk:careful", "--without-each", "--seeds", "5"]),
      start(RANGE_VARIANTS),
    );
    return new Map([["report/document/recorded-variants.json", text]]);
  }),
};
