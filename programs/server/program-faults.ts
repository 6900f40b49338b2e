/** The fault model of a real program: its default, and the kinds that the option `withoutFaults` removes from it. */
import * as v from "valibot";
import { similarNames } from "../../host/similar-names.ts";
import {
  COMMON_FAULTS,
  tolerates,
  type DrawnKind,
  type FaultKind,
  type FaultModel,
} from "../../topologies/definition/fault-model.ts";
import type { SharedMount } from "../../topologies/definition/placement.ts";

/** See `CompiledOptions`. */
interface FaultOptions {
  readonly faultModel?: FaultModel | undefined;
  readonly withoutFaults?: readonly DrawnKind[] | undefined;
  readonly disk?: "local" | "shared" | "none" | undefined;
  readonly mount?: SharedMount | undefined;
}

const WITH_KINDS = v.looseObject({ within: v.instance(Map) });

/** @param meetsDuplicates whether the network may deliver a message of the program twice */
export function chooseFaultModel(options: FaultOptions, meetsDuplicates: boolean): FaultModel {
  const { faultModel = tolerates(...listDefaultKinds(options, meetsDuplicates)), withoutFaults } = options;
  if (withoutFaults === undefined) return faultModel;
  const removed = tolerates(...withoutFaults).within;
  return { ...faultModel, within: new Map([...faultModel.within].filter(([kind]) => !removed.has(kind))) };
}

/**
 * Lists the kinds that the option `faultModel` adds to the default, or all its kinds if it has picked only some.
 *
 * @param deliversOnce whether the program's protocol rules out duplicates, so that naming them is a choice. Servers mostly
 * name them only as a part of the common faults
 */
export function listChosenKinds(options: FaultOptions, deliversOnce: boolean): FaultKind[] {
  const { faultModel } = options;
  // A model of the wrong type is refused when the design is loaded.
  if (!v.is(WITH_KINDS, faultModel)) return [];
  const kinds = [...chooseFaultModel(options, false).within.keys()];
  if (!listDefaultKinds(options, false).every((kind) => faultModel.within.has(kind))) return kinds;
  const usual = tolerates(...listDefaultKinds(options, !deliversOnce)).within;
  return kinds.filter((kind) => !usual.has(kind));
}

function listDefaultKinds({ disk, mount }: FaultOptions, meetsDuplicates: boolean): DrawnKind[] {
  const spared: DrawnKind[] = disk === "none" ? ["kill", "power-loss"] : [];
  if (!meetsDuplicates) spared.push("duplication");
  // Without a server, the nodes share one page cache. A power loss would empty it under the nodes that keep running.
  if (mount?.posix === true) spared.push("power-loss");
  return COMMON_FAULTS.filter((kind) => !spared.includes(kind));
}

/**
 * A hunt tries disk errors although the default fault model lacks them, so accepting their names would mislead.
 *
 * @throws TypeError if `withoutFaults` names a kind that is neither common nor in the option `faultModel`
 */
export function checkRemovedKinds(where: string, { faultModel, withoutFaults }: FaultOptions): void {
  if (withoutFaults === undefined) return;
  if (faultModel !== undefined && !v.is(WITH_KINDS, faultModel))
    throw new TypeError(`${where}: 'faultModel' must be made by tolerates() of "faultline/topologies"`);
  const known = [...new Set([...tolerates(...COMMON_FAULTS).within.keys(), ...(faultModel?.within.keys() ?? [])])];
  const stranger = withoutFaults.find((kind) => !known.includes(kind));
  if (stranger === undefined) return;
  const [meant] = similarNames(stranger, known);
  const remedy = meant === undefined ? `, only ${known.join(", ")}` : `; did you mean "${meant}"?`;
  throw new TypeError(`${where}: 'withoutFaults' cannot remove ${JSON.stringify(stranger)}${remedy}`);
}
