import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { simulate, SimulationError, type Sim, type SimulateOptions } from "../../../../programs/node/index.ts";

/** Writes files into a folder that lasts for one test. */
export function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline-programs-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** Returns a node that runs some CommonJS. */
export function script(source: string, name = "main.cjs"): { file: string } {
  return { file: join(folderWith({ [name]: source }), name) };
}

/** Returns what a function gives in the simulation of one seed. */
export async function valueIn<T>(
  test: (sim: Sim) => T | Promise<T>,
  options: Partial<SimulateOptions> = {},
): Promise<T> {
  let value: T | undefined;
  await simulate({ nodes: {}, seeds: 1, ...options }, async (sim) => (value = await test(sim)));
  return value as T;
}

/** Returns what a program prints until it exits. */
export function outputOf(
  node: SimulateOptions["nodes"][string],
  options: Partial<SimulateOptions> = {},
): Promise<string[]> {
  return valueIn((sim) => sim.exited("a").then(() => sim.output("a")), { nodes: { a: node }, ...options });
}

export async function failureOf(simulation: Promise<unknown>): Promise<SimulationError> {
  const error = await simulation.then(
    () => new Error("the simulation has passed"),
    (thrown: unknown) => thrown,
  );
  if (error instanceof SimulationError) return error;
  throw error;
}

/** A register over HTTP that is kept in a file. It syncs unless CARELESS is set. */
export const REGISTER = `
const fs = require("node:fs");
const flush = process.env.CARELESS === undefined;
let value = fs.existsSync("log") ? fs.readFileSync("log", "utf8").match(/(\\d+)\\n[^\\n]*$/)?.[1] : undefined;
require("node:http").createServer((request, response) => {
  if (request.method === "PUT") fs.appendFileSync("log", (value = request.url.slice(1)) + "\\n", { flush });
  response.end(value ?? "null");
}).listen(80);
`;
