// Knip's second pass. The first takes tests for entry points, so it misses code that only its own tests call.
import { readFileSync } from "node:fs";

/** @type {{ entry: string[], project: string[] }} */
const first = JSON.parse(readFileSync(new URL("../knip.json", import.meta.url), "utf8"));

export default {
  ...first,
  entry: first.entry.filter((pattern) => !pattern.startsWith("test/")),
  project: [...first.project, "!test/**", "!vitest.config.ts"],
  ignore: [],
  include: ["files", "exports"],
  vitest: false,
  // An export with this tag exists so that tests of other code can use it.
  tags: ["-internal"],
};
