import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { EngineProcess, type EngineRequest } from "./engine/engine-process.ts";
import { type Figures, measureLarge } from "./engine/large-database.ts";
import { installPeers } from "./engine/peers.ts";
import { BASELINE, CONTENDERS, ROWS, Runner } from "./engine/runner.ts";
import type { WorkloadTiming } from "./engine/workloads.ts";
import { median, rate } from "./measure.ts";
import { readOptions, refuse } from "./options.ts";

/**
 * Compares this engine with classic-level on a real disk, using the workloads of db_bench. The engines take turns
 * in each row. Each has its own process.
 */

const USAGE = `usage: npm run bench:engine -- [--part NAME] [--keys SIZES] [--rounds N] [--only ROWS] [--engines NAMES] [--directory PATH]

  --part       only "workloads" (those of db_bench) or "large" (CPU time, latency, space and memory beyond the cache)
  --keys       entries to load; several sizes, separated by commas (default: 100000, and 500000,2000000 for "large")
  --rounds     how often all is done anew; medians are printed (default: 3, above 200000 keys 1)
  --only       a regular expression: only workloads whose "name, mode" it matches are timed
  --engines    which of ${Object.keys(CONTENDERS).join(", ")}
  --directory  where the databases go (default: under dist/)`;

const script = fileURLToPath(import.meta.url);
const root = join(dirname(script), "..", "..", "..", "..");
const benchFolder = join(root, "bench");
const DURABLE_WRITES = 200;
/** The maximum number of operations in rows that only read or iterate. More would not make them more precise. */
const MAX_READS = 200_000;

if (process.argv[2] === "engine-process") await serve(process.argv.slice(3));
else await compare();

/** Runs the process of one engine, which answers the benchmark's requests. */
async function serve([name = "", directory = "", keys = "", durableWrites]: readonly string[]): Promise<void> {
  const contender = CONTENDERS[name]?.(benchFolder);
  if (contender === undefined) throw new Error(`unknown engine ${name}`);
  const scale = { keys: Number(keys), reads: Math.min(Number(keys), MAX_READS), durableWrites: 1_000 };
  const runner = new Runner(contender, directory, scale);
  if (durableWrites !== undefined) {
    await runner.durableWrites(Number(durableWrites));
    return;
  }
  process.on("message", (request: EngineRequest) => {
    const answer = async (): Promise<unknown> => {
      if (request.kind === "warm-up") return runner.warmUp();
      if (request.kind === "row") return runner.row(request.row);
      if (request.kind === "large") return measureLarge(name, benchFolder, directory, scale.keys);
      await runner.close();
      return undefined;
    };
    answer().then(
      (result) => {
        process.send?.({ result: result ?? null });
        if (request.kind === "end") process.disconnect();
      },
      (error: unknown) => {
        console.error(`${name}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
        process.exit(1);
      },
    );
  });
}

async function compare(): Promise<void> {
  const values = readOptions(USAGE, {
    part: { type: "string" },
    keys: { type: "string" },
    rounds: { type: "string" },
    only: { type: "string", default: "" },
    engines: { type: "string", default: Object.keys(CONTENDERS).join(",") },
    directory: { type: "string", default: join(root, "dist", "bench-databases") },
  });
  const engines = values.engines.split(",");
  const sizes = values.keys?.split(",").map(Number);
  const part = values.part ?? (values.only === "" ? "all" : "workloads");
  const roundsAt = (keys: number): number => Number(values.rounds ?? (keys > 200_000 ? 1 : 3));
  const bad =
    !["all", "workloads", "large"].includes(part) ||
    !/^[1-9]\d*$/.test(values.rounds ?? "1") ||
    engines.some((name) => !(name in CONTENDERS)) ||
    sizes?.some((size) => !Number.isSafeInteger(size) || size < 1_000) === true;
  if (bad) refuse(USAGE);
  if (engines.some((name) => name !== "faultline")) installPeers(benchFolder);
  mkdirSync(values.directory, { recursive: true });
  const directory = mkdtempSync(join(values.directory, "run-"));
  try {
    if (part !== "large") {
      const only = new RegExp(values.only);
      for (const keys of sizes ?? [100_000]) await compareAt(keys, roundsAt(keys), engines, only, directory);
      if (only.test("fillsync, awaited")) reportSyncs(engines, directory);
    }
    if (part !== "workloads") {
      for (const keys of sizes ?? [500_000, 2_000_000]) await compareLarge(keys, roundsAt(keys), engines, directory);
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function compareAt(
  keys: number,
  rounds: number,
  engines: readonly string[],
  only: RegExp,
  directory: string,
): Promise<void> {
  const outcomes = new Map<string, number[]>();
  for (let round = 0; round < rounds; round++) {
    console.error(`round ${round + 1} of ${rounds} with ${keys} keys`);
    const processes = engines.map((name) => new EngineProcess(script, name, join(directory, name), keys));
    for (const child of processes) await child.ask({ kind: "warm-up" });
    for (const [row, { name, mode, on }] of ROWS.entries()) {
      // Also run the rows that write the data which later rows read.
      const needed = only.test(`${name}, ${mode}`) || (on === "new" && name === "fillrandom") || name === "overwrite";
      if (!needed) continue;
      for (const child of processes) {
        const outcome = (await child.ask({ kind: "row", row })) as WorkloadTiming | null;
        if (outcome === null) continue;
        const key = `${row} ${child.name}`;
        outcomes.set(key, [...(outcomes.get(key) ?? []), outcome.operations / outcome.seconds]);
      }
    }
    for (const child of processes) await child.ask({ kind: "end" });
  }
  const medianOf = (row: number, engine: string): number | undefined => {
    const rates = outcomes.get(`${row} ${engine}`);
    return rates === undefined ? undefined : median(rates);
  };
  console.log(
    `\n${keys.toLocaleString("en")} keys of 16 B, values of 100 B; median of ${rounds}; in brackets, times ${BASELINE}\n`,
  );
  const cells: string[][] = [["", "", ...engines]];
  for (const [row, { name, mode }] of ROWS.entries()) {
    const baseline = medianOf(row, BASELINE);
    const found = engines.map((engine) => medianOf(row, engine));
    if (found.every((value) => value === undefined)) continue;
    cells.push([
      name,
      mode === "batch" ? "batches of 1000" : mode,
      ...engines.map((engine, i) => {
        const value = found[i];
        if (value === undefined) return "-";
        return engine === BASELINE || baseline === undefined
          ? rate(value)
          : `${rate(value)} (${(value / baseline).toFixed(2)})`;
      }),
    ]);
  }
  printTable(cells);
}

/** Prints the table of docs/benchmarks.md. Each round goes to standard error, because a median hides a single stall. */
async function compareLarge(keys: number, rounds: number, engines: readonly string[], parent: string): Promise<void> {
  const results = engines.map((): Figures[] => []);
  const format = (value: number): string => value.toLocaleString("en", { maximumSignificantDigits: 3 });
  for (let round = 1; round <= rounds; round++) {
    for (const [column, name] of engines.entries()) {
      const child = new EngineProcess(script, name, join(parent, "large"), keys);
      const figures = (await child.ask({ kind: "large" })) as Figures;
      await child.ask({ kind: "end" });
      rmSync(join(parent, "large"), { recursive: true });
      results[column]?.push(figures);
      console.error(`round ${round} of ${rounds}, ${name}: ${Object.values(figures).map(format).join(" | ")}`);
    }
  }
  console.log(`\n| ${keys.toLocaleString("en")} keys | ${engines.join(" | ")} | ratio |`);
  console.log(`| --- |${" --: |".repeat(engines.length + 1)}`);
  for (const row of Object.keys(results[0]?.[0] ?? {})) {
    const medians = results.map((all) => median(all.map((figures) => figures[row] as number)));
    const ratio = Number(medians[engines.indexOf("faultline")]) / Number(medians[engines.indexOf(BASELINE)]);
    console.log(`| ${row} | ${medians.map(format).join(" | ")} | ${Number.isFinite(ratio) ? ratio.toFixed(2) : ""} |`);
  }
}

/** Counts the system calls that flush to the disk, to show that each engine really syncs in the row "fillsync". */
function reportSyncs(engines: readonly string[], directory: string): void {
  console.log(`\ncalls of fsync and fdatasync for ${DURABLE_WRITES} writes of the row fillsync`);
  const tracer = "strace";
  if (spawnSync(tracer, ["-V"]).status !== 0) {
    console.log(`  not counted: ${tracer} is not installed`);
    return;
  }
  for (const name of engines) {
    const count = (writes: number): number => {
      const output = join(directory, "strace");
      const traced = ["-f", "-qq", "-o", output, "-e", "trace=fsync,fdatasync", process.execPath, script];
      const { status } = spawnSync(
        tracer,
        [...traced, "engine-process", name, join(directory, name), "1000", String(writes)],
        { stdio: ["ignore", "ignore", "inherit"] },
      );
      if (status !== 0) throw new Error(`${name} failed under ${tracer}; see above`);
      return readFileSync(output, "utf8").match(/(fsync|fdatasync)\(/g)?.length ?? 0;
    };
    const opening = count(0);
    console.log(`  ${name.padEnd(15)} ${count(DURABLE_WRITES) - opening}, and ${opening} to open and close`);
  }
}

function printTable(cells: readonly (readonly string[])[]): void {
  const widths = (cells[0] ?? []).map((_, column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  for (const row of cells) {
    console.log(
      `  ${row.map((cell, i) => (i < 2 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0))).join("  ")}`,
    );
  }
}
