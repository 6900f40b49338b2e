import { topologyNamed } from "../../scenarios/catalogue.ts";
import { readChanges } from "../../scenarios/definition/parameters.ts";
import { findSettingProblem, type SettingValue } from "../../topologies/definition/settings.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { System } from "../system.ts";
import { isOfLayout, listDeployed, nameDeployed, type DeployedSetting } from "./deployed.ts";
import type { ValueRange } from "./steps.ts";

/** Whether a timer keeps its proportion to another one: it says so, or that one must exceed it. */
export function isFollower(follower: DeployedSetting, of: DeployedSetting): boolean {
  return follower.follows === of.name || of.above?.setting === follower.name;
}

/**
 * Returns the variant with all settings of a system, in which one setting has another value. The timers that depend on it
 * keep their proportion.
 *
 * @throws VariantError if the design does not allow the result
 */
export function changeSetting(topology: Topology, system: System, name: string, value: SettingValue): Topology {
  const all = listDeployed(topology, system);
  const own = all.find((each) => each.name === name) as DeployedSetting;
  const values = Object.fromEntries(all.map((each) => [each.name, each.value]));
  const isOvertaken = (upper: DeployedSetting): boolean =>
    upper.above?.setting === name &&
    findSettingProblem({ [upper.name]: upper }, { ...values, [name]: value }) !== undefined;
  const factor = typeof value === "number" && own.value !== 0 ? value / Number(own.value) : 1;
  const scaled = all
    .filter((each) => isFollower(each, own) || isOvertaken(each))
    .map((each) => [each.name, scale(each, factor)] as const);
  return topologyNamed(nameDeployed(topology, system, { ...Object.fromEntries(scaled), [name]: value })) as Topology;
}

/**
 * Reads a range of a setting, such as "1s..30s". Returns undefined unless it has two numbers, the lower one first.
 *
 * @throws VariantError unless the design allows both ends
 */
export function parseRange(topology: Topology, system: System, name: string, given: string): ValueRange | undefined {
  const ends = given.replaceAll(" ", "").split("..");
  const [from, to] = ends.length === 2 ? ends.map((end) => readChanges(topology, [`${name}=${end}`])[name]) : [];
  if (typeof from !== "number" || typeof to !== "number" || from >= to || isOfLayout(topology, name)) return undefined;
  for (const end of [from, to]) changeSetting(topology, system, name, end);
  return { from, to };
}

/** Rounds down to three digits, so that an operator can type the value, and a timer that had to be shorter stays so. */
function scale({ value, min = 0 }: DeployedSetting, factor: number): number {
  // A third of 1 s is 333 ms, and three times that should be 1 s again.
  const exact = Math.round(Number(value) * factor);
  const round = Number(exact.toPrecision(2));
  const step = Number(`1e${Math.max(0, String(exact).length - 3)}`);
  return Math.max(min, Math.abs(round - exact) < exact / 400 ? round : exact - (exact % step));
}
