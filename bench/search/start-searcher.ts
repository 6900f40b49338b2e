import { fork } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { build, type Plugin } from "vite";
import type { SearchJob, SearchResult } from "./searcher.ts";

export interface Searcher {
  search(job: SearchJob): Promise<SearchResult>;
  stop(): void;
}

const BENCH = resolve("bench");

/** The command line sets the same option of V8. */
export const NODE_OPTIONS = ["--max-inlined-bytecode-size-cumulative=300"];

/** Takes all sources outside `bench/` from a checkout. */
export function takeSources(checkout: string): Plugin {
  return {
    name: "take-sources",
    enforce: "pre",
    resolveId(source, importer) {
      if (importer?.startsWith(BENCH) !== true || !source.startsWith(".")) return undefined;
      const path = resolve(dirname(importer), source);
      return path.startsWith(BENCH) ? path : join(checkout, relative(".", path));
    },
  };
}

/** Bundles `searcher.ts` with the sources of a checkout, and starts it. Models need the checkout's built library. */
export async function startSearcher(checkout: string): Promise<Searcher> {
  const root = resolve(checkout);
  // The loader of models takes code for Faultline's own only if it lies in the folder of the library's code.
  const outDir = join(root, "dist", "cli");
  const file = `searcher-${randomUUID()}.js`;
  await build({
    configFile: false,
    logLevel: "error",
    root,
    define: { __FAULTLINE_BUILD__: JSON.stringify("bench") },
    plugins: [takeSources(root)],
    build: {
      ssr: join(BENCH, "search", "searcher.ts"),
      outDir,
      emptyOutDir: false,
      minify: false,
      rolldownOptions: { output: { entryFileNames: file, codeSplitting: false, topLevelVar: false } },
    },
  });
  const child = fork(join(outDir, file), { execArgv: NODE_OPTIONS });
  child.on("exit", (status) => {
    rmSync(join(outDir, file), { force: true });
    if (status !== 0) process.exit(status ?? 1);
  });
  return {
    async search(job) {
      child.send(job);
      const [result] = (await once(child, "message")) as [SearchResult];
      return result;
    },
    stop: () => child.disconnect(),
  };
}
