/** The range of a setting that the reader has asked for, and the runs that draw its curve. */

import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { listOutages } from "../../evaluation/figures/worst-runs.ts";
import { seedsOf, type Measurements, type Series } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import { changeSetting, parseRange } from "../../evaluation/variants/change-setting.ts";
import { listDeployed, type DeployedSetting } from "../../evaluation/variants/deployed.ts";
import { spreadValues } from "../../evaluation/variants/steps.ts";
import { describeVariantError } from "../../explain/describe-setting.ts";
import type { Message } from "../../host/text/message.ts";
import { checkedMessage } from "../../messages/english.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { VariantError } from "../../scenarios/definition/parameters.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";

export interface Curve {
  readonly design: Topology;
  readonly setting: DeployedSetting;
  /** The range as the reader has written it, such as "1s..30s". */
  readonly range: string;
  readonly points: readonly { readonly value: number; readonly variant: Topology }[];
}

/** Returns the value that the address has for a curve. */
export function formatCurve(design: string, name: string, range: string): string {
  return `${design};${name}=${range}`;
}

/** Reads the value of the address, or says why it gives no curve. */
export function readCurve(given: string, system: System): Curve | Message {
  const [, typed = given, name = "", range = ""] = /^(.*);(\w*)=(.*)$/.exec(given) ?? [];
  try {
    const design = topologyNamed(typed);
    if (design === undefined) return checkedMessage("what-if-no-design", { design: withoutChanges(typed) });
    const ends = parseRange(design, system, name, range);
    const setting = listDeployed(design, system).find((each) => each.name === name);
    if (ends === undefined || setting === undefined) return checkedMessage("curve-range", { name });
    const points = spreadValues(ends).map((value) => ({ value, variant: changeSetting(design, system, name, value) }));
    return { design, setting, range, points };
  } catch (error) {
    if (!(error instanceof VariantError)) throw error;
    return describeVariantError(withoutChanges(typed), error);
  }
}

/** Lists the runs that a curve lacks. Each kind of run comes for all points at once, so that the curve soon has its shape. */
export function listMissingSeries({ design, points }: Curve, measured: Measurements): Series[] {
  const { system } = measured;
  const [first, ...others] = listOutages(design, system);
  return [first ?? [], "disturbances" as const, others]
    .flat()
    .filter((experiment) => EXPERIMENTS[experiment].appliesTo(design, system))
    .flatMap((experiment) => points.map(({ variant }) => ({ design: variant.id, experiment })))
    .filter((series) => seedsOf(measured, series).length === 0);
}
