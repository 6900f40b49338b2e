/** Provides `saying` and `pattern` to the scripts that run without Vitest. Node 20 cannot load TypeScript, so they are bundled. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundleForNode } from "../../tooling/programs/bundle-for-node.js";

/** @returns {Promise<typeof import("./saying.ts")>} */
async function load() {
  const folder = mkdtempSync(join(tmpdir(), "faultline-saying-"));
  const hadMode = "NODE_ENV" in process.env;
  try {
    return await import(pathToFileURL(await bundleForNode(join(import.meta.dirname, "saying.ts"), folder)).href);
  } finally {
    rmSync(folder, { recursive: true });
    // Vite sets this to "production", and the npm of a test would then skip dev dependencies.
    if (!hadMode) delete process.env["NODE_ENV"];
  }
}

export const { pattern, saying } = await load();
