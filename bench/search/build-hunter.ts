import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "vite";
import { takeSources } from "./start-searcher.ts";

/**
 * Builds a copy of a checkout's package that has `mistake-hunter.ts` as a further program, and returns that program's path.
 * An adapter must import the same copy of Faultline that runs it. The copy lasts as long as this process.
 */
export async function buildHunter(checkout: string): Promise<string> {
  const root = resolve(checkout);
  const copy = mkdtempSync(join(tmpdir(), "faultline-hunter-"));
  process.on("exit", () => rmSync(copy, { recursive: true }));
  for (const path of ["package.json", "dist/lib"]) cpSync(join(root, path), join(copy, path), { recursive: true });
  for (const path of ["programs", "node_modules"]) symlinkSync(join(root, path), join(copy, path));
  const outDir = join(copy, "dist/cli");
  await build({
    configFile: join(root, "vite.config.ts"),
    logLevel: "error",
    plugins: [takeSources(root)],
    build: {
      outDir,
      sourcemap: false,
      rolldownOptions: { input: { hunter: resolve("bench/search/mistake-hunter.ts") } },
    },
  });
  return join(outDir, "hunter.js");
}
