import { existsSync, readFileSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import type { Scenario } from "../runs/scenario.ts";
import { scenarios } from "../scenarios/catalogue.ts";
import { completeScenario, type ScenarioFile } from "../scenarios/definition/complete-scenario.ts";
import type { Design } from "../topologies/definition/design.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { ownerOfCode } from "./code-owner.ts";
import { framesOf } from "./thrown-at.ts";
import { findTopology } from "./find-topology.ts";
import { checkedScenario, loadScenario } from "./load-scenario.ts";
import { checkedTopology, loadTopology } from "./load-topology.ts";
import { oneOf } from "../terminal/arguments.ts";
import { expandDesignName } from "../scenarios/definition/short-names.ts";
import { ownTopologies } from "../scenarios/definition/own-topologies.ts";

/** The designs that tests have given as objects. A plan is plain data, so it names its design by an id. */
const designs = new Map<string, Topology>();
const ids = new WeakMap<object, string>();
/** The file that exports each design, by the design's id, if it could be found from the test's source. */
const files = new Map<string, string>();

/** Returns the id under which plans name a design. @throws UsageError if an object is no design */
export function registered(given: string | Design): string {
  // A test's own design may have the id "raft".
  if (typeof given === "string") return designs.has(given) ? given : expandDesignName(given);
  const known = ids.get(given);
  if (known !== undefined) return known;
  const name = (given as Partial<Topology> | null)?.id ?? "design";
  let id = name;
  for (let number = 2; designs.has(id); number++) id = `${name}-${number}`;
  designs.set(id, checkedTopology(id, given));
  ids.set(given, id);
  const file = importedAtCall(new Error("called here"));
  if (file !== undefined) files.set(id, file);
  return id;
}

/** @throws UsageError if the name is unknown, or the file cannot be loaded */
export async function designNamed(id: string): Promise<Topology> {
  const given = designs.get(id);
  if (given !== undefined) return given;
  await loadTopology(id);
  return findTopology(expandDesignName(id));
}

/** Like {@link designNamed}, but cannot load a file. Returns undefined for a built-in design too. */
export function ownDesignNamed(id: string): Topology | undefined {
  return designs.get(id) ?? ownTopologies.named(id);
}

/** Returns what the command line knows a design by: its name or its file; undefined if the file is not known. */
export function wordFor(id: string): string | undefined {
  return designs.has(id) ? files.get(id) : id;
}

export function scenarioOf(given: string | ScenarioFile): Promise<Scenario> | Scenario {
  return typeof given === "string" ? loadScenario(given) : scenarioAtOnce(given);
}

/** Like {@link scenarioOf}, but cannot load a file. */
export function scenarioAtOnce(given: string | ScenarioFile): Scenario {
  return typeof given === "string"
    ? oneOf("scenario", given, scenarios)
    : completeScenario(checkedScenario("scenario", given));
}

/** The arguments of a call are on at most this many lines. */
const CALL_LINES = 6;
/**
 * Matches a design as an option or as an argument. Only the first match counts: a later one belongs to another call.
 */
const DESIGN_IN_CALL =
  /[{,]\s*(topology|design)\s*(?::\s*([\w$]+)\s*)?[,}]|(?:planArbitrary\([^,]*,|\bhunt\()\s*(?:([\w$]+)\s*[,)])?/;

/**
 * Guesses the file of a design that was passed as an object. It reads the test's source, finds the variable in the
 * call, and looks for a default import of that name. The result only improves a hint, so anything unexpected gives
 * undefined.
 */
function importedAtCall(site: Error): string | undefined {
  const caller = framesOf(site).find(({ path }) => ownerOfCode(path) === "user");
  if (caller === undefined || !existsSync(caller.path)) return undefined;
  const source = readFileSync(caller.path, "utf8");
  const call = source
    .split("\n")
    .slice(caller.line - 1, caller.line - 1 + CALL_LINES)
    .join("\n");
  const [, option, variable, argument] = DESIGN_IN_CALL.exec(call) ?? [];
  const name = variable ?? option ?? argument;
  const imports = [...source.matchAll(/^import\s+([\w$]+)\b[^"']*["'](\.[^"']*)["']/gm)];
  const [, , specifier] = imports.find(([, imported]) => imported === name) ?? [];
  const file = specifier === undefined ? undefined : resolve(dirname(caller.path), specifier);
  if (file === undefined || !existsSync(file)) return undefined;
  const path = relative(process.cwd(), file).replaceAll(sep, "/");
  return path.startsWith("../") ? path : `./${path}`;
}
