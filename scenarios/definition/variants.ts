/** Builds the design that the name of a variant describes. */

import {
  findSettingProblem,
  hasExtremes,
  PINNED,
  withDefaults,
  withPinned,
  type DeclaredSettings,
} from "../../topologies/definition/settings.ts";
import { MODE_SWITCHES, type SwitchedTopology } from "../../topologies/definition/switches.ts";
import type { ClusterSettings, Topology } from "../../topologies/definition/topology.ts";
import { nameVariant } from "../../topologies/definition/variant-name.ts";
import { readChanges, VariantError } from "./parameters.ts";

/** Returns a design with changes. It has the promises of its base. @throws VariantError */
export function variantOf(base: SwitchedTopology, changes: readonly string[]): Topology {
  const id = nameVariant({ base: base.id, changes });
  const switches = base[MODE_SWITCHES];
  const isSwitch = (name: string): boolean => Object.hasOwn(switches?.declared ?? {}, name);
  const values = Object.entries(readChanges(base, changes));
  const switched = values.filter((entry): entry is [string, boolean] => isSwitch(entry[0]));
  const pinned = Object.fromEntries(values.filter(([name]) => !isSwitch(name)));
  const problem = findSettingProblem(base.settings ?? {}, pinned);
  if (problem !== undefined) throw new VariantError(changes.join("+"), { kind: "refused", ...problem });
  const design =
    switches !== undefined && switched.length > 0 ? switches.build(Object.fromEntries(switched), id) : base;
  if (switched.length === values.length) return design;
  const variant: Topology = {
    ...design,
    id,
    settings: withoutDraws(design.settings ?? {}, pinned),
    ...{ [PINNED]: pinned },
    // Stories and figures ask for the machines outside of a run too.
    place: (config) => design.place(withPinned(config, variant)),
  };
  // A user's design may be an instance of a class, whose methods are not copied.
  return Object.setPrototypeOf(variant, design) as Topology;
}

/** Makes pinned values the defaults. The other settings of their groups depend on them, so none is drawn either. */
function withoutDraws(declared: DeclaredSettings, pinned: ClusterSettings): DeclaredSettings {
  const drawn = Object.entries(declared).flatMap(([name, each]) => (hasExtremes(each) ? { name, ...each } : []));
  const groups = drawn.flatMap(({ name, group }) => (Object.hasOwn(pinned, name) ? (group ?? []) : []));
  const dependent = drawn.filter(({ group }) => group !== undefined && groups.includes(group));
  return withDefaults(declared, {
    ...Object.fromEntries(dependent.map(({ name, usual }) => [name, usual])),
    ...pinned,
  });
}
