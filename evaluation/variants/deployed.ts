/** Names the settings with which a design is measured on a system, so that tests and users get the very same ones. */

import { topologyNamed } from "../../scenarios/catalogue.ts";
import { parametersOf, readChanges, writeChange, type Parameter } from "../../scenarios/definition/parameters.ts";
import { MEMBER_SETTINGS } from "../../topologies/definition/members.ts";
import { protocolOf } from "../../topologies/definition/protocol.ts";
import type { SettingValue } from "../../topologies/definition/settings.ts";
import type { ClusterSettings, Topology } from "../../topologies/definition/topology.ts";
import { nameVariant, parseVariant } from "../../topologies/definition/variant-name.ts";
import { LAYOUT_SETTINGS } from "../../topologies/sharded/settings.ts";
import { clusterOf } from "../deployment.ts";
import type { System } from "../system.ts";
import { timeoutSettingsOf } from "../timeouts.ts";

/** A switch or a setting, with the value that it has on a system. */
export interface DeployedSetting extends Parameter {
  readonly value: SettingValue;
}

/** Whether a setting says how many machines there are, or where. A system fixes that, and each test has its own machines. */
export function isOfLayout(topology: Topology, name: string): boolean {
  const { memberSettings, sharding } = protocolOf(topology);
  return (memberSettings && name in MEMBER_SETTINGS) || (sharding !== "none" && name in LAYOUT_SETTINGS);
}

/** Returns the design of which a topology is a variant, and the values that its name gives. */
function splitVariant(topology: Topology): { readonly base: Topology; readonly given: ClusterSettings } {
  const { base: name, changes } = parseVariant(topology.id);
  const base = (changes.length === 0 ? undefined : topologyNamed(name)) ?? topology;
  return { base, given: readChanges(base, changes) };
}

/** Lists all that a variant can change of a design, the operator's settings first. `usual` is the default of its base. */
export function listDeployed(topology: Topology, system: System): DeployedSetting[] {
  const { base, given } = splitVariant(topology);
  const { settings = {} } = clusterOf(topology, system);
  const isOfSystem = ({ name, level }: Parameter): boolean => level !== "internal" && !isOfLayout(topology, name);
  return parametersOf(base)
    .filter((each) => each.name in given || isOfSystem(each))
    .map((each) => ({ ...each, value: given[each.name] ?? settings[each.name] ?? each.usual }))
    .sort((a, b) => Number(b.level === "operator") - Number(a.level === "operator"));
}

/**
 * Returns the variant that has the settings of a system in its name.
 *
 * @param changed values that replace those
 */
export function nameDeployed(topology: Topology, system: System, changed: ClusterSettings = {}): string {
  const { base, given } = splitVariant(topology);
  const { settings: ofSystem = {} } = clusterOf(topology, system);
  const changes = listDeployed(topology, system).flatMap((setting) => {
    const { name, usual } = setting;
    const value = changed[name] ?? setting.value;
    // A default must stay in the name if the system would otherwise replace it.
    const isNamed = value !== usual || name in given || value !== (ofSystem[name] ?? usual);
    return isNamed ? writeChange(setting, value) : [];
  });
  return nameVariant({ base: base.id, changes });
}

/**
 * Returns a variant without its failure detectors, and without the values that a system gives it anyway. A run on slowed
 * machines must scale those, and the name of a variant would override that.
 */
export function withoutSystemSettings(topology: Topology, system: System): Topology {
  const { base, given } = splitVariant(topology);
  if (base === topology) return topology;
  const [timeouts, ofSystem] = [timeoutSettingsOf(topology, system), clusterOf(base, system).settings ?? {}];
  const changes = parametersOf(base).flatMap((each) => {
    const value = given[each.name];
    return value === undefined || each.name in timeouts || value === ofSystem[each.name]
      ? []
      : writeChange(each, value);
  });
  return topologyNamed(nameVariant({ base: base.id, changes })) ?? topology;
}
