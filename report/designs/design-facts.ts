/** The columns of a table of designs that no run measures: promises, settings, and arithmetic. */

import { readPromiseOf, type Reader } from "../../evaluation/choice/guarantees.ts";
import { replicasOf } from "../../evaluation/deployment.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import type { System } from "../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../evaluation/timeouts.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { breaksLinearizability } from "./design-rows.ts";
import type { FigureText } from "./figure-text.ts";

/** The columns that precede the measured figures of each group. Their titles are the messages `measured-ID`. */
export const FACT_GROUPS = {
  primary: ["primary-reads"],
  replicas: ["replica-reads"],
  rto: ["timeout"],
  totals: ["rebuild", "second-failure"],
} as const;

export type FactId = (typeof FACT_GROUPS)[keyof typeof FACT_GROUPS][number];

const NOTHING: FigureText = { value: "–", below: "" };

export function factText(id: FactId, topology: Topology | undefined, system: System, language: Language): FigureText {
  if (topology === undefined) return NOTHING;
  if (id === "primary-reads") return promiseText(topology, "primary", language);
  if (id === "replica-reads")
    return replicasOf(topology, system) > 0 ? promiseText(topology, "replica", language) : NOTHING;
  if (id === "timeout") {
    const timeout = failoverTimeoutOf(topology, system);
    return timeout === undefined ? NOTHING : { value: roundValue(timeout.value, "ns", language), below: "" };
  }
  const rebuild = rebuildOf(topology, system);
  if (rebuild === undefined) return NOTHING;
  const value =
    id === "rebuild" ? roundValue(rebuild.time, "ns", language) : roundFigure(rebuild.secondFailure, "share");
  return { value: language === "zh-CN" ? value.replace(" %", "%") : value, below: "" };
}

export function promiseText(topology: Topology, reader: Reader, language: Language): FigureText {
  const promise = breaksLinearizability(topology.id) ? "broken" : readPromiseOf(topology, reader);
  const text = say(language, `promised-${promise}`);
  const [value = "", below = ""] = text.split("|");
  return { value, below };
}
