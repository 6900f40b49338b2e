#!/usr/bin/env node
/**
 * Bundles a benchmark and runs it in a new Node process, to measure the code as it ships: `node bench/run.js disk`.
 * Arguments before `--` go to the benchmark, those after it to Node.
 */
import { spawn } from "node:child_process";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "vite";

const here = dirname(fileURLToPath(import.meta.url));
const names = readdirSync(here)
  .filter((file) => file.endsWith(".bench.ts"))
  .map((file) => file.slice(0, -".bench.ts".length));
const separator = process.argv.indexOf("--");
const own = process.argv.slice(2, separator === -1 ? undefined : separator);
const nodeArguments = separator === -1 ? [] : process.argv.slice(separator + 1);
const [name, ...rest] = own;
if (name === undefined || !names.includes(name)) {
  console.error(`usage: npm run bench NAME\nbenchmarks: ${names.join(", ")}`);
  process.exit(254);
}
// Each benchmark has its own folder, so that two can run at the same time without overwriting each other's bundle.
const outDir = join(here, "..", "dist", "bench", name);
await build({
  configFile: false,
  logLevel: "warn",
  root: join(here, ".."),
  define: { __FAULTLINE_BUILD__: JSON.stringify("bench") },
  build: {
    ssr: join(here, `${name}.bench.ts`),
    outDir,
    emptyOutDir: false,
    minify: false,
    sourcemap: true,
    target: "node20",
    rollupOptions: {
      // Keep one file per module, so that a profile can assign times to parts of the code.
      output: { preserveModules: true, preserveModulesRoot: join(here, ".."), entryFileNames: "[name].js" },
    },
  },
});
const child = spawn(process.execPath, [...nodeArguments, join(outDir, "bench", `${name}.bench.js`), ...rest], {
  stdio: "inherit",
});
// Otherwise, a benchmark whose launcher is killed would go on alone.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]))
  process.on(signal, () => child.kill(signal));
child.on("exit", (status) => process.exit(status ?? 1));
