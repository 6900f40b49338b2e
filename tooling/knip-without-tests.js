// Knip's second pass. The first takes tests for entry points, so it misses code that only its own tests call.
import { readFileSync } from "node:fs";

/** @type {{ entry: string[], project: string[] }} */
const first = JSON.parse(readFileSync(new URL("../knip.json", import.meta.url), "utf8"));

export default {
  ...first,
  // The programs that compare fingerprints between platforms count as users.
  entry: [...first.entry.filter((pattern) => !pattern.startsWith("test/")), "test/node-versions/main.ts"],
  project: [...first.project, "!test/**", "!vitest.config.ts"],
  ignore: [],
  include: ["files", "exports"],
  vitest: false,
  // An export with this tag exists so that tests of other code can use it.
  tags: ["-internal"],
};
