import type { Message } from "../../host/text/message.ts";
import { figureOf, unitOf, type FigureUnit, type Measure, type RunsOfMode, type Take } from "../metrics/measure.ts";

/** Defines a comparison of topologies in one scenario. Plain data. */
export interface TableDefinition {
  readonly title: Message;
  readonly scenario: string;
  /** Their ids, one for each row. */
  readonly topologies: readonly string[];
  /** One for each column. */
  readonly measures: readonly Measure[];
}

/** Makes a column for each way to take a metric, such as its mean or a quantile. */
export function metricColumns(metric: string, ...takes: readonly Take[]): Measure[] {
  return takes.map((take) => ({ of: "metric", metric, take }));
}

export function ratioColumn(ratio: string): Measure {
  return { of: "ratio", ratio };
}

/** A comparison with its figures. */
export interface ComparisonTable extends TableDefinition {
  /** One for each column. */
  readonly units: readonly FigureUnit[];
  /** Row by row; null if there are no runs, or none has a value. */
  readonly cells: readonly (readonly (number | null)[])[];
}

/** Fills a table with the figures of runs. */
export function fillTable(definition: TableDefinition, all: readonly RunsOfMode[]): ComparisonTable {
  const { scenario, topologies, measures } = definition;
  const cells = topologies.map((topology) => {
    const runs = all.find((each) => each.case === null && each.scenario === scenario && each.topology === topology);
    return measures.map((measure) => (runs === undefined ? null : (figureOf(measure, runs)?.value ?? null)));
  });
  return { ...definition, units: measures.map(unitOf), cells };
}
