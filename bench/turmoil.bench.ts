/**
 * Compares the speed of the simulator with that of turmoil, a simulator for Rust: `npm run bench turmoil -- [--turns N]`.
 * It needs `cargo`, which downloads turmoil from crates.io.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { runQuickly } from "../hunt/plan-runner.ts";
import { checkedTopology } from "../loading/load-topology.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import { completeScenario } from "../scenarios/definition/complete-scenario.ts";
import { medians, print, cpuSeconds, rate } from "./measure.ts";
import { readOptions, refuse } from "./options.ts";
import { createDesign, ROUNDS, startWithBlocks, startWithBytes, WRITE_AND_READ } from "./turmoil/rounds.ts";
import type { StartService, Workload } from "./turmoil/rounds.ts";

const USAGE = "usage: npm run bench turmoil -- [--turns N]";

const WORKLOADS: readonly (Workload & { readonly name: string; readonly seeds: number })[] = [
  { name: "two calls and a pause of 1 ms", pauseMilliseconds: 1, writes: false, seeds: 30 },
  { name: "also three synced writes", pauseMilliseconds: 1, writes: true, seeds: 30 },
  { name: "two calls and a pause of 200 ms", pauseMilliseconds: 200, writes: false, seeds: 5 },
];

/** Returns the path of the compiled program. */
function buildTurmoil(): string {
  // The bundle lies in dist/bench/turmoil/bench/.
  const manifest = join(import.meta.dirname, "../../../../bench/turmoil/Cargo.toml");
  const target = join(import.meta.dirname, "../target");
  const words = ["build", "--quiet", "--release", "--locked", "--manifest-path", manifest, "--target-dir", target];
  if (spawnSync("cargo", words, { stdio: "inherit" }).status !== 0) refuse(`this failed: cargo ${words.join(" ")}`);
  return join(target, "release/rounds");
}

/** Returns the CPU seconds of turmoil's process. */
function timeTurmoil(program: string, { pauseMilliseconds, writes }: Workload, seeds: number): number {
  const words = [seeds, ROUNDS, pauseMilliseconds, writes].map(String);
  const times = execFileSync("sh", ["-c", '"$@" && times', "sh", program, ...words], { encoding: "utf8" });
  // The shell prints its own user and system time, and then those of its children.
  const ofChildren = [...times.matchAll(/(\d+)m(\d+[.,]?\d*)s/g)].slice(-2);
  return ofChildren.reduce(
    (sum, [, minutes, seconds = ""]) => sum + 60 * Number(minutes) + Number(seconds.replace(",", ".")),
    0,
  );
}

async function timeFaultline(start: StartService, workload: Workload, seeds: number): Promise<number> {
  const design = checkedTopology("./rounds.ts", createDesign(start, workload));
  const scenario = completeScenario(WRITE_AND_READ);
  const before = cpuSeconds();
  for (let seed = 1; seed <= seeds; seed++) {
    // In this bundle, the check of shared state would take Faultline's modules for the design's, and repeat each run.
    const { verdict, operations } = await runQuickly(design, drawPlan(scenario, design.id, seed), { runsOnce: true });
    const hasEnded = operations.length > 0 && operations.every(({ outcome }) => outcome === "ok");
    if (verdict !== "holds" || !hasEnded) throw new Error(`seed ${seed} has not made all its rounds`);
  }
  return cpuSeconds() - before;
}

const turns = Number(readOptions(USAGE, { turns: { type: "string", default: "3" } }).turns);
if (!Number.isSafeInteger(turns) || turns < 1) refuse(USAGE);
const program = buildTurmoil();

console.log(`rounds per CPU second, medians of ${turns} turns, Node ${process.versions.node}`);
for (const { name, seeds, ...workload } of WORKLOADS) {
  const timeBytes = (): Promise<number> => timeFaultline(startWithBytes, workload, seeds);
  const timeBlocks = (): Promise<number> => timeFaultline(startWithBlocks, workload, seeds);
  const first = { bytes: await timeBytes(), blocks: await timeBlocks() };
  const { turmoil, bytes, blocks } = await medians(
    { turmoil: () => Promise.resolve(timeTurmoil(program, workload, seeds)), bytes: timeBytes, blocks: timeBlocks },
    turns,
  );
  const rateIn = (seconds: number): string => rate((seeds * ROUNDS) / seconds);
  console.log(name);
  print([
    ["turmoil", rateIn(turmoil)],
    ["host.net, host.fs", `${rateIn(bytes)} (${rateIn(first.bytes)} while warming up)`],
    ["serveCalls, openLog", `${rateIn(blocks)} (${rateIn(first.blocks)} while warming up)`],
  ]);
}
