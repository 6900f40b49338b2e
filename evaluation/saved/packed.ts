/**
 * The compact format of the shipped measurements. It is half as large as a measurements file, which matters because the
 * report page embeds all of it.
 */

import type { System } from "../system.ts";
import { parseMeasurements, type Batch, type Measurements } from "./measurements.ts";

/** The series of a design that one build has measured, each with the seeds from 1 on. */
interface PackedDesign extends Pick<Batch, "design" | "build" | "date"> {
  /** By the name of the experiment, and that of a variation after a space. */
  readonly series: Readonly<Record<string, Batch["values"]>>;
}

interface Packed {
  readonly system: System;
  readonly designs: readonly PackedDesign[];
}

/**
 * Returns the text of a file, with one line for each series.
 *
 * @throws RangeError if the measurements do not have this form
 */
export function packedText({ system, batches }: Measurements): string {
  const sourceOf = ({ design, build }: Batch): string => `${design} ${build}`;
  const designs = [...new Set(batches.map(sourceOf))].sort().map((source) => {
    const own = batches.filter((batch) => sourceOf(batch) === source);
    const { design, build } = own[0] as Batch;
    if (own.some((batch) => batch.seeds.at(-1) !== batch.seeds.length)) {
      throw new RangeError(`a series of ${design} has been measured by several builds, or seeds are missing`);
    }
    const date = own.reduce((latest, batch) => (batch.date > latest ? batch.date : latest), "");
    const lines = own.map(({ experiment, variation, values }) => {
      return `"${variation === undefined ? experiment : `${experiment} ${variation}`}":${JSON.stringify(values)}`;
    });
    return `{"design":"${design}","build":"${build}","date":"${date}","series":{\n${lines.join(",\n")}\n}}`;
  });
  return `{"system":${JSON.stringify(system)},"designs":[\n${designs.join(",\n")}\n]}\n`;
}

/** @param content that of a file which {@link packedText} has written @throws v.ValiError */
export function unpack(content: unknown): Measurements {
  const { system, designs } = content as Packed;
  const batches = unpackBatches(designs);
  return parseMeasurements({ format: "faultline-measurements", schema: 3, system, size: "quick", batches });
}

/** Returns the batches of packed designs, without checking them. */
export function unpackBatches(designs: unknown): Batch[] {
  return (designs as Packed["designs"]).flatMap(({ design, build, date, series }) =>
    Object.entries(series).map(([name, values]) => {
      const [experiment, variation] = name.split(" ");
      const seeds = (Object.values(values)[0] ?? []).map((_, place) => place + 1);
      return { design, experiment, ...(variation === undefined ? {} : { variation }), build, date, seeds, values };
    }),
  ) as Batch[];
}
