/**
 * Draws the settings that a design declares, and returns them to their default values. A plan holds the drawn values in
 * its `cluster`, like those that a scenario chooses, and lists their names in `drawnSettings`.
 */

import type { RandomStream } from "../../host/random.ts";
import { ENGINE_SETTINGS } from "../../topologies/definition/engine-settings.ts";
import {
  hasExtremes,
  isInRange,
  type DeclaredSettings,
  type DrawnSetting,
  type SettingValue,
} from "../../topologies/definition/settings.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import type { DrawnPlan, Scenario } from "../scenario.ts";
import type { DrawnSettings, Plan } from "./plan.ts";

type Place = DrawnSettings["in"];

/** Settings that are drawn together. */
interface Group {
  readonly in: Place;
  /** Names the group's random stream, so that declaring another setting does not change what this group draws. */
  readonly stream: string;
  readonly members: readonly (readonly [name: string, setting: DrawnSetting])[];
}

function groupsOf(place: Place, declared: DeclaredSettings): Group[] {
  const groups = new Map<string, [string, DrawnSetting][]>();
  for (const [name, setting] of Object.entries(declared)) {
    if (!hasExtremes(setting)) continue;
    const stream = setting.group === undefined ? `${place}/${name}` : `${place}/group/${setting.group}`;
    groups.set(stream, [...(groups.get(stream) ?? []), [name, setting]]);
  }
  return [...groups].map(([stream, members]) => ({ in: place, stream, members }));
}

/**
 * Returns a scenario whose plans have drawn settings, if the scenario draws any.
 *
 * @param opensEngine whether the engine's options are drawn too
 */
export function withDrawnSettings(scenario: Scenario, { settings = {} }: Topology, opensEngine: boolean): Scenario {
  if (scenario.drawsSettings !== true) return scenario;
  const groups = [...groupsOf("settings", settings), ...(opensEngine ? groupsOf("engine", ENGINE_SETTINGS) : [])];
  if (groups.length === 0) return scenario;
  return {
    ...scenario,
    // The result may be fitted to the design once more, and must not draw twice.
    drawsSettings: false,
    plan: (random, seed) => drawSettings(scenario.plan(random, seed), groups, (name) => random(`settings/${name}`)),
  };
}

/**
 * Half of the plans keep the default values. The others get about half of the extremes, because a rare state often needs
 * several small limits, whereas with all at once one would hide the effect of another.
 */
function drawSettings(plan: DrawnPlan, groups: readonly Group[], random: (name: string) => RandomStream): DrawnPlan {
  const share = random("share");
  if (share.chance(1, 2)) return plan;
  const all = groups.map((group) => ({ group, stream: random(group.stream) }));
  const some = all.filter(({ stream }) => stream.chance(1, 2));
  const drawnSettings: DrawnSettings[] = [];
  let { cluster } = plan;
  for (const { group, stream } of some.length > 0 ? some : [share.pick(all)]) {
    const index = stream.below(Math.min(...group.members.map(([, { extremes }]) => extremes.length)));
    const values = Object.fromEntries(group.members.map(([name, { extremes }]) => [name, extremes[index]]));
    cluster = { ...cluster, [group.in]: { ...cluster[group.in], ...values } };
    drawnSettings.push({ in: group.in, names: Object.keys(values) });
  }
  return { ...plan, cluster, drawnSettings };
}

/** Values of settings, and the note by which a plan says that they were drawn. */
export interface ChosenSettings {
  readonly values: NonNullable<ClusterConfig["settings"]>;
  readonly drawn: readonly DrawnSettings[];
}

/** Chooses the smallest extreme of each number that has one below its default value. Those make compactions frequent. */
export function chooseSmallestSettings({ settings = {} }: Pick<Topology, "settings">): ChosenSettings {
  const groups = groupsOf("settings", settings).flatMap(({ members }) => {
    const { usual, extremes } = (members[0] as Group["members"][number])[1];
    const count = Math.min(...members.map(([, setting]) => setting.extremes.length));
    const numbers = extremes.slice(0, count).map((each) => (typeof each === "number" ? each : Infinity));
    const smallest = Math.min(...numbers);
    if (typeof usual !== "number" || smallest >= usual) return [];
    return [
      members.map(([name, setting]) => [name, setting.extremes[numbers.indexOf(smallest)] as SettingValue] as const),
    ];
  });
  return {
    values: Object.fromEntries(groups.flat()),
    drawn: groups.map((group) => ({ in: "settings", names: group.map(([name]) => name) })),
  };
}

/** Returns a plan in which these of its `drawnSettings` have their default values. */
export function withDefaultSettings(plan: Plan, undone: readonly DrawnSettings[]): Plan {
  const { drawnSettings = [], ...rest } = plan;
  let { cluster } = plan;
  for (const { in: place, names } of undone) {
    const others = Object.entries(cluster[place] ?? {}).filter(([name]) => !names.includes(name));
    cluster = { ...cluster, [place]: Object.fromEntries(others) };
  }
  const kept = drawnSettings.flatMap((drawn) => {
    const names = drawn.names.filter((name) => Object.hasOwn(cluster[drawn.in] ?? {}, name));
    return names.length === 0 ? [] : { ...drawn, names };
  });
  return { ...rest, cluster, ...(kept.length > 0 && { drawnSettings: kept }) };
}

/** A drawn setting of a plan, as the design sees it today. */
export interface SettingOfRun {
  readonly name: string;
  readonly value: SettingValue;
  /** Undefined if the design no longer draws this setting or allows this value, as in a case that is older than the design. */
  readonly usual: SettingValue | undefined;
}

/** Returns the values of drawn settings. A name whose value somebody has deleted from the plan is left out. */
export function valuesOfDrawn(drawn: DrawnSettings, cluster: ClusterConfig, design: Topology): SettingOfRun[] {
  const declared = drawn.in === "engine" ? ENGINE_SETTINGS : (design.settings ?? {});
  return drawn.names.flatMap((name) => {
    const value = Reflect.get(cluster[drawn.in] ?? {}, name) as SettingValue | undefined;
    if (value === undefined) return [];
    const setting = declared[name];
    const fits = hasExtremes(setting) && isInRange(setting, value);
    return { name, value, usual: fits ? setting.usual : undefined };
  });
}

/** Takes the drawn values out of a plan that its design no longer declares, because it promises nothing for them. */
export function withoutUndeclaredSettings(plan: Plan, design: Topology): Plan {
  const undeclared = (plan.drawnSettings ?? []).flatMap((drawn) => {
    const values = valuesOfDrawn(drawn, plan.cluster, design).filter(({ usual }) => usual === undefined);
    return values.length === 0 ? [] : { in: drawn.in, names: values.map(({ name }) => name) };
  });
  return undeclared.length === 0 ? plan : withDefaultSettings(plan, undeclared);
}
