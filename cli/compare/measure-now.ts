import { figureOf, type Figure } from "../../evaluation/figures/figures.ts";
import { noMeasurements } from "../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import type { Lengths } from "../../evaluation/trial.ts";
import { MILLISECOND } from "../../host/time.ts";
import { MAIN_DESIGNS } from "./main-designs.ts";
import { MeasuringRun } from "./measure-designs.ts";
import { workerProgram } from "../workers/worker-program.ts";

/** Few keys, since a large database takes longer to prepare than the measurement itself. */
const SYSTEM: System = { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, keys: 500 } };
const LENGTHS: Lengths = { warmUp: 50 * MILLISECOND, measured: 400 * MILLISECOND };
/** The fewest seeds that give an interval. */
const SEEDS = 6;

/** Measures in a few seconds how long each main design takes to acknowledge a write at rest. */
export function quickMeasurement(workers: number, interrupted: AbortSignal): MeasuringRun {
  const seeds = { usual: SEEDS, rare: 0 };
  const request = { designs: MAIN_DESIGNS, experiments: ["rest"], seeds, workers } as const;
  return new MeasuringRun(noMeasurements(SYSTEM, LENGTHS), request, { program: workerProgram, interrupted });
}

/** Returns the figure of each design that was measured. */
export function quickFigures({ measurements }: MeasuringRun): { readonly design: string; readonly figure: Figure }[] {
  return MAIN_DESIGNS.flatMap((topology) => {
    const figure = figureOf("write-at-rest", topology, measurements);
    return figure === undefined ? [] : [{ design: topology.id, figure }];
  });
}
