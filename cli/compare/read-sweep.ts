import { listChangeable } from "../../evaluation/choice/read-system.ts";
import { parseValue, SYSTEM_FIELDS, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import type { System } from "../../evaluation/system.ts";
import { listDeployed } from "../../evaluation/variants/deployed.ts";
import type { ValueRange } from "../../evaluation/variants/steps.ts";
import { expandDesignName } from "../../scenarios/definition/short-names.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";
import { familyOf } from "../../topologies/families.ts";
import { listVariable, readRange, unknownSetting } from "./read-varied.ts";

/** A field or setting with the range in which it varies. */
export interface Sweep extends ValueRange {
  readonly field: Field;
  /** For a setting, its name and the compared designs in which it varies. */
  readonly setting: { readonly name: string; readonly designs: readonly Topology[] } | undefined;
}

interface Compared {
  readonly system: System;
  readonly designs: readonly Topology[];
}

/** Parses "node-node=0.1ms..100ms", "east.to.west=1ms..50ms" or "raft.tick=10ms..50ms". @throws UsageError */
export function readSweep(given: string, compared: Compared): Sweep {
  const [, name, first, last] = /^(.+)=(.+?)\.\.(.+)$/.exec(given) ?? [];
  if (name === undefined) throw new UsageError(text("error-sweep", { text: given }));
  const numbers = listChangeable(compared.system);
  const isNamed = ({ path, kind }: Field): boolean => kind !== "consistency" && endingsOf(path).includes(name);
  const [field, ...others] = numbers.filter(isNamed);
  if (field === undefined && SYSTEM_FIELDS.some(isNamed)) throw new UsageError(text("error-sweep-sites", { name }));
  if (field === undefined || others.length > 0) {
    const known = field ? [field, ...others].map(({ path }) => path) : numbers.flatMap(({ path }) => endingsOf(path));
    return readSettingSweep(name, `${first}..${last}`, compared, known);
  }
  const [from, to] = [first, last].map((end) => parseValue(field, numberOr(end ?? "")));
  if (from === undefined || to === undefined || from >= to) {
    const [min, max] = [valueText(field, field.min), valueText(field, field.max)];
    throw new UsageError(text("error-sweep-range", { name, least: min, most: max }));
  }
  return { field, setting: undefined, from, to };
}

/**
 * @param path the name of a setting, alone or after a family or a design
 * @param fields the names of fields that the user may have meant
 */
function readSettingSweep(
  path: string,
  range: string,
  { system, designs }: Compared,
  fields: readonly string[],
): Sweep {
  const [, owner, name = ""] = /^(?:(.*)\.)?([^.]*)$/.exec(path) ?? [];
  const isMeant = ({ id }: Topology): boolean =>
    owner === undefined || owner === familyOf(id) || [id, withoutChanges(id)].includes(expandDesignName(owner));
  const meant = designs.filter(isMeant);
  const concerned = meant.filter((design) => listVariable(design, system).includes(name));
  const [design] = concerned;
  if (design === undefined) {
    const names = [...new Set(meant.flatMap((each) => listVariable(each, system)))];
    if (owner !== undefined && meant[0] !== undefined) throw unknownSetting("--sweep", meant[0], name, names);
    throw new UsageError(text("error-sweep-name", { name: path }), ...didYouMean(path, [...fields, ...names]));
  }
  const [ends] = concerned.map((each) => readRange("--sweep", each, system, name, range)) as [ValueRange];
  const isDuration = listDeployed(design, system).some((each) => each.name === name && each.type === "duration");
  const field: Field = { path, kind: isDuration ? "duration" : "whole", min: ends.from, max: ends.to };
  return { field, setting: { name, designs: concerned }, ...ends };
}

function numberOr(end: string): number | string {
  return /^\d+(?:\.\d+)?$/.test(end) ? Number(end) : end;
}

/** Returns the names by which users may call a field: "disk.sync.p50", "sync.p50" and "p50". */
function endingsOf(path: string): string[] {
  const parts = path.split(".");
  return parts.map((_, start) => parts.slice(start).join("."));
}
