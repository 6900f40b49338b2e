import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { checkKeys } from "../../host/check-keys.ts";
import { runningTest, type RunningTest } from "../../host/nodejs/running-test.ts";
import { isWithin } from "../files/resolve-path.ts";
import { withoutRegion } from "../region/region.ts";
import type { NodeOptions, SimulateOptions } from "./api.ts";
import { resolveModule } from "./loader/resolve.ts";
import type { Program } from "./process/surroundings.ts";

/** The machine on which the test's function runs. */
export const TEST = "test";

export interface SimulateSettings extends Required<
  Pick<SimulateOptions, keyof typeof CHOICES | "timeLimit" | "tries">
> {
  readonly programs: ReadonlyMap<string, Program>;
  /** The machine of the test. Its file is the one that called `simulate`. */
  readonly test: Program;
  /** The files that the test consists of, as stacks name them. */
  readonly testFiles: ReadonlySet<string>;
  readonly seeds: { readonly first: number; readonly count: number };
  readonly modules: ReadonlyMap<string, string | false>;
  readonly page: string | undefined;
  readonly signal: AbortSignal | undefined;
  readonly runningTest: RunningTest | undefined;
}

/** The values that each option allows. The first value is the default. */
const CHOICES = {
  onCrash: ["fail", "restart", "ignore"],
  network: ["region", "rack", "cross-region"],
  fileSystem: ["ext4", "posix"],
} as const;

const OPTIONS = ["nodes", "seeds", "seed", ...Object.keys(CHOICES), "timeLimit", "modules", "tries", "page", "signal"];
const NODE_OPTIONS = ["file", "args", "env", "disk", "cwd"];

const DISK = "/data";
const HOST_NAME = /^(?!localhost$)[a-z]([a-z\d.-]*[a-z\d])?$/;
/** Each machine needs an address in one /24 network. */
const MAX_NODES = 250;
/** The longest time that a test may give. In nanoseconds, it must still be a safe integer. */
export const MAX_MILLISECONDS = 2 ** 31 - 1;

/** @throws TypeError that says what a value must be, unless it is */
export function demand(holds: boolean, name: string, what: string, value: unknown): asserts holds {
  if (!holds)
    throw new TypeError(`${name} must be ${what}, not ${inspect(value, { depth: 1, breakLength: Infinity })}`);
}

export function demandCount(name: string, value: number, min: number, max = Number.MAX_SAFE_INTEGER): number {
  const range = max === Number.MAX_SAFE_INTEGER ? `from ${min}` : `from ${min} to ${max}`;
  demand(Number.isSafeInteger(value) && value >= min && value <= max, name, `a whole number ${range}`, value);
  return value;
}

export function demandOptions(name: string, given: unknown, known: readonly string[]): void {
  demand(isRecord(given), name, `an object with ${known[0] ?? ""}`, given);
  checkKeys(name, given, known);
}

function isRecord(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((each) => typeof each === "string");
}

/**
 * Checks what a test in JavaScript may get wrong.
 *
 * @param caller the test's file
 * @param callers the files on the stack of the call
 * @throws TypeError that names the option
 */
export function simulateSettingsOf(
  options: SimulateOptions,
  caller: string,
  callers: readonly string[] = [],
): SimulateSettings {
  demandOptions("simulate's first argument", options, OPTIONS);
  const { nodes, seeds = 30, timeLimit = 600_000, tries = 40, modules = {}, page, signal = signalOfVitest() } = options;
  demand(
    isRecord(nodes) && Object.keys(nodes).length <= MAX_NODES,
    "nodes",
    `an object with at most ${MAX_NODES} programs`,
    nodes,
  );
  demand(isRecord(modules), "modules", "an object", modules);
  demand(page === undefined || typeof page === "string", "page", "a path", page);
  demand(signal === undefined || signal instanceof AbortSignal, "signal", "an AbortSignal", signal);
  const chosen = <Name extends keyof typeof CHOICES>(name: Name): (typeof CHOICES)[Name][number] => {
    const value = options[name] ?? CHOICES[name][0];
    demand((CHOICES[name] as readonly string[]).includes(value), name, `one of ${CHOICES[name].join(", ")}`, value);
    return value;
  };
  const only = chosenSeed(options);
  const replacements = Object.entries(modules).map(
    ([name, file]) => [name, file !== false && findFile(`modules.${name}`, file, caller)] as const,
  );
  return {
    programs: new Map(Object.entries(nodes).map(([name, node]) => [name, programOf(name, node, caller)])),
    test: { file: caller, args: [], env: withoutRegion(process.env), folders: [DISK], cwd: process.cwd() },
    testFiles: new Set(callers.filter((file, at) => at === 0 || !file.includes("/node_modules/"))),
    seeds: only === undefined ? { first: 1, count: demandCount("seeds", seeds, 1) } : { first: only, count: 1 },
    onCrash: chosen("onCrash"),
    network: chosen("network"),
    fileSystem: chosen("fileSystem"),
    timeLimit: demandCount("timeLimit", timeLimit, 1, MAX_MILLISECONDS),
    tries: demandCount("tries", tries, 0),
    modules: new Map(replacements),
    page,
    signal,
    runningTest: runningTest(),
  };
}

/** Returns the signal that vitest aborts when the current test times out. */
function signalOfVitest(): AbortSignal | undefined {
  const signal = runningTest()?.context?.signal;
  // A test that is retried after a timeout keeps its signal.
  return signal instanceof AbortSignal && !signal.aborted ? signal : undefined;
}

function chosenSeed({ seed }: SimulateOptions): number | undefined {
  const { FAULTLINE_SEED: variable = "" } = process.env;
  if (variable === "") return seed === undefined ? undefined : demandCount("seed", seed, 0);
  demand(/^\d{1,15}$/.test(variable), "FAULTLINE_SEED", "a whole number", variable);
  return Number(variable);
}

function programOf(name: string, options: NodeOptions, caller: string): Program {
  demand(
    HOST_NAME.test(name) && name !== TEST,
    "a node's name",
    `a host name in lower case other than "${TEST}"`,
    name,
  );
  const path = `nodes.${name}`;
  demandOptions(path, options, NODE_OPTIONS);
  const { file, args = [], env = {}, disk = DISK, cwd } = options;
  const given = [disk].flat();
  demand(isTexts(args), `${path}.args`, "a list of strings", args);
  demand(isRecord(env) && isTexts(Object.values(env)), `${path}.env`, "an object of strings", env);
  demand(
    isTexts(given) && given.length > 0 && given.every((each) => resolve(each) !== "/"),
    `${path}.disk`,
    "folders other than /",
    disk,
  );
  const folders = given.map((folder) => resolve(folder));
  const [home = DISK] = folders;
  const isFolder = (place: string): boolean =>
    folders.some((folder) => isWithin(place, folder) || isWithin(folder, place)) || existsSync(join(place, "/"));
  demand(cwd === undefined || (typeof cwd === "string" && isFolder(resolve(cwd))), `${path}.cwd`, "a folder", cwd);
  return {
    file: findFile(`${path}.file`, file, caller),
    args,
    env: { HOME: home, ...env },
    folders,
    cwd: resolve(cwd ?? home),
  };
}

function findFile(name: string, given: string | URL, caller: string): string {
  demand(typeof given === "string" || given instanceof URL, name, "a path or a URL", given);
  const path = String(given).startsWith("file:") ? fileURLToPath(given) : String(given);
  const places = [...new Set([resolve(dirname(caller), path), resolve(path)])];
  const found = places.find((place) => existsSync(place) && statSync(place).isFile());
  if (found !== undefined) return realpathSync(found);
  try {
    return resolveModule(path, caller, "import");
  } catch {
    throw new TypeError(`${name}: there is no file ${places.join(" or ")}, and no package has it`);
  }
}
