import { compileFunction } from "node:vm";
import { nodeBinding } from "../patches/patches.ts";

const loaded = new Map<string, unknown>();

/** Returns the exports of a package that Node contains for its own use; undefined if this version lacks it. */
export function packageOfNode(path: string): unknown {
  const source = loaded.has(path) ? undefined : nodeBinding("natives")[`internal/deps/${path}`];
  if (typeof source === "string") {
    const module = { exports: {} };
    (compileFunction(source, ["module", "exports"]) as (...args: object[]) => void)(module, module.exports);
    loaded.set(path, module.exports);
  }
  return loaded.get(path);
}
