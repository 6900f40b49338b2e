import { signal } from "@preact/signals";
import { withSeed, type Measurements, type Series } from "../../evaluation/saved/measurements.ts";
import { isAffectedBy, listSiteLosses } from "../../evaluation/site-loss.ts";
import type { System } from "../../evaluation/system.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import type { MeasuringEngine } from "./engine.ts";

/** How many runs have ended, and the design of the next one. */
interface Progress {
  readonly done: number;
  readonly all: number;
  readonly design: string;
}

/** Measures one seed of some experiments in the browser, and keeps the runs while the reader looks elsewhere. */
export class Measurer {
  /** The runs on the system that was last simulated. */
  readonly measured = signal<Measurements | undefined>(undefined);
  /** Undefined unless a simulation is under way. */
  readonly progress = signal<Progress | undefined>(undefined);
  /** Why the last simulation has failed. */
  readonly refusal = signal<string | undefined>(undefined);
  private readonly engine: MeasuringEngine;
  private readonly build: string;

  constructor(engine: MeasuringEngine, build: string) {
    this.engine = engine;
    this.build = build;
  }

  /** @param listMissing is asked again after each experiment, which may rule out the design that was chosen */
  async simulate(start: Measurements, listMissing: (measured: Measurements) => readonly Series[]): Promise<void> {
    this.cancel();
    const { system } = start;
    let [measured, done] = [start, 0];
    for (;;) {
      const missing = listMissing(measured);
      const [series] = missing;
      const all = missing.reduce((sum, each) => sum + countRuns(each, system), done);
      const show = (): void => void (this.progress.value = series && { done, all, design: series.design });
      show();
      if (series === undefined) return;
      const answer = await this.engine.measure({ wanted: "values", system, series, seed: 1 }, () => {
        done++;
        show();
      });
      if (answer.type === "cancelled") return;
      if (answer.type === "refused") {
        this.progress.value = undefined;
        this.refusal.value = answer.reason;
        return;
      }
      const date = new Date().toISOString().slice(0, "2026-12-23".length);
      measured = withSeed(measured, series, { seed: 1, build: this.build, date, values: answer.values });
      this.measured.value = measured;
    }
  }

  cancel(): void {
    this.engine.cancel();
    this.progress.value = undefined;
    this.refusal.value = undefined;
  }
}

function countRuns({ design, experiment }: Series, system: System): number {
  const topology = topologyNamed(design);
  if (experiment !== "siteLoss" || topology === undefined) return 1;
  return listSiteLosses(system).filter((loss) => isAffectedBy(loss, topology, system)).length;
}
