import type { Batch, Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import type { System } from "../../../evaluation/system.ts";

export const RACK = SHIPPED["one-rack"];

/** Returns the measurements of one rack with other batches; undefined removes one. */
export function changed(change: (batch: Batch) => Batch | undefined): Measurements {
  return { ...RACK, batches: RACK.batches.flatMap((batch) => change(batch) ?? []) };
}

/** Returns a batch in which every seed has these values. */
export function withValues(batch: Batch, values: Readonly<Record<string, number | null>>): Batch {
  const all = Object.entries(values).map(([name, value]) => [name, batch.seeds.map(() => value)] as const);
  return { ...batch, values: { ...batch.values, ...Object.fromEntries(all) } };
}

export function needing(needs: Partial<System["needs"]>, measurements = RACK): Measurements {
  const { system } = measurements;
  return { ...measurements, system: { ...system, needs: { ...system.needs, ...needs } } };
}
