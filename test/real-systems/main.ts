/** Compares cells of the table of hazards with real PostgreSQL and etcd, by the method of docs/designs.md. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { findPrograms, Testbed } from "../../bench/reality/programs.ts";
import type { HarmsResult } from "../../checkers/harms.ts";
import type { DataSummary } from "../../runs/results/data-tally.ts";
import type { Harm } from "../../runs/judge/data-outcome.ts";
import { fromCondaForge } from "../../tooling/programs/conda-forge.js";
import { run } from "../support/run.js";
import { type Cell, CELLS } from "./cells.ts";
import { losePrimary } from "./lose-primary.ts";
import { Network } from "./network.ts";

/** A real run cannot be replayed, so its history is kept. */
const HISTORIES = "out/real-systems";
/** Milliseconds after which a cell is taken to hang. */
const TIMEOUT = 600_000;
/** These seeds of the model have the schedule of `losePrimary`. The next ones wait for timers, and let replicas return late. */
const SEEDS = 2;

/**
 * @param names the cells to compare; all if there are none
 * @param folder a temporary one that all users can read
 * @returns the exit code
 */
export async function main(names: readonly string[], folder: string): Promise<number> {
  const unknown = names.find((name) => CELLS.every((cell) => cell.name !== name));
  if (unknown !== undefined) {
    console.error(`there is no cell ${unknown}; there are ${CELLS.map(({ name }) => name).join(", ")}`);
    return 2;
  }
  const cells = CELLS.filter(({ name }) => names.length === 0 || names.includes(name));
  const servers = new Map<Cell["server"], string>();
  for (const { server } of cells) if (!servers.has(server)) servers.set(server, findOrInstall(server, folder));
  mkdirSync(HISTORIES, { recursive: true });
  let exitCode = 0;
  for (const cell of cells) if (!(await compare(cell, servers.get(cell.server) as string))) exitCode = 1;
  return exitCode;
}

/** Prints the version of a server, and returns the folder of its programs. */
function findOrInstall({ programs, conda, debian }: Cell["server"], temporary: string): string {
  // Root runs PostgreSQL as another user, who cannot enter root's home.
  const target = process.getuid?.() === 0 && programs[0] === "postgres" ? temporary : undefined;
  const otherwise = `, or ${programs[0]} itself with "apt-get install ${debian}"`;
  const folder = findPrograms(programs, []) ?? dirname(fromCondaForge([conda], programs[0], otherwise, target));
  console.log(execFileSync(join(folder, programs[0]), ["--version"], { encoding: "utf8" }).split("\n")[0]);
  return folder;
}

/** Prints the harms of both sides, and returns whether they differ exactly as is known. */
async function compare(cell: Cell, programs: string): Promise<boolean> {
  const file = join(HISTORIES, `${cell.name}.jsonl`);
  writeFileSync(file, await recordHistory(cell, programs));
  const [real, simulated] = [await checkHistory(file), await simulate(cell)];
  const difference = {
    onlyReal: real.filter((harm) => !simulated.includes(harm)),
    onlySimulated: simulated.filter((harm) => !real.includes(harm)),
  };
  const passed = isDeepStrictEqual(difference, cell.difference);
  const list = (harms: readonly Harm[]): string => harms.join(", ") || "no harm";
  const found = isDeepStrictEqual(real, simulated)
    ? `both show ${list(real)}`
    : `real: ${list(real)}; simulated: ${list(simulated)}${passed ? " (a known difference)" : ""}`;
  console.log(`${passed ? "✔" : "✘"} ${cell.name} ${cell.topology.padEnd(27)} ${found}`);
  if (!passed)
    console.log(`  test/real-systems/cells.ts expects ${JSON.stringify(cell.difference)}; the history is in ${file}`);
  return passed;
}

function recordHistory({ name, start, fault }: Cell, programs: string): Promise<string> {
  const network = new Network();
  return Testbed.with(tmpdir(), (place) =>
    Promise.race([
      start(place, programs, network).then((cluster) => losePrimary(cluster, network, fault)),
      sleep(TIMEOUT, undefined, { ref: false }).then(() => Promise.reject(new Error(`${name} hangs`))),
    ]).finally(() => network.close()),
  );
}

async function checkHistory(file: string): Promise<Harm[]> {
  const { verdict, harms = [] } = (await faultline("check", file, "--model", "kv", "--json")) as Partial<HarmsResult>;
  if (verdict !== "valid" && harms.length === 0) throw new Error(`${file} shows no harm, but is ${verdict}`);
  return namesOf(harms);
}

async function simulate({ scenario, topology }: Cell): Promise<Harm[]> {
  const words = ["run", scenario, "--design", topology, "--seeds", `${SEEDS}`, "--workers", "1"];
  const { entries } = (await faultline(...words, "--reporter", "json")) as { entries: [{ data: DataSummary }] };
  const { state, harms } = entries[0].data;
  if (state !== "safe" && harms.length === 0)
    throw new Error(`faultline ${words.join(" ")} shows no harm, but is ${state}`);
  return namesOf(harms);
}

function namesOf(harms: readonly { readonly harm: Harm }[]): Harm[] {
  return [...new Set(harms.map(({ harm }) => harm))].sort();
}

/** Runs a command that prints JSON. Exit code 1 says that it has found something, which many cells should. */
async function faultline(...words: string[]): Promise<unknown> {
  const { status, stdout } = await run([process.execPath, "cli/faultline.js", ...words], ".");
  if (status !== 0 && status !== 1) throw new Error(`faultline ${words.join(" ")} has exited with ${status}`);
  return JSON.parse(stdout);
}
