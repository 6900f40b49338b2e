import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { text, type Sentence } from "../terminal/usage-error.ts";
import { ownerOfCode } from "./code-owner.ts";

/**
 * Says if a file has loaded "faultline/server" from another copy of the package, whose calls the guards would refuse as
 * the user's. import-module.ts leads only `import` to this copy, and not require().
 */
export function problemOfOtherCopy(path: string): Sentence | undefined {
  const require = createRequire(path);
  let other: string;
  try {
    other = require.resolve("faultline/server");
  } catch {
    return undefined;
  }
  if (!(other in require.cache) || ownerOfCode(other) === "faultline") return undefined;
  return text("topology-other-copy", { other, own: fileURLToPath(new URL(".", import.meta.url)) });
}
