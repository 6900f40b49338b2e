import { signal } from "@preact/signals";
import type { SuiteReportEntry } from "../../report/suite-report.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { lagHazard } from "../../scenarios/hazards/lag.ts";
import type { CellEngine } from "../engine-room/engine.ts";

/** Lag comes first, because it may explain the stale reads of the other cells. So no cell changes once it shows. */
const SCENARIOS = [...new Set([lagHazard, ...HAZARDS.map(({ column }) => column)])].map(({ name }) => name);

/** Simulates the rows of variants cell by cell, and keeps their runs while the reader looks at other screens. */
export class SimulatedRows {
  /** One entry for each finished cell. */
  readonly entries = signal<readonly SuiteReportEntry[]>([]);
  /** The reason for each variant that could not be simulated. */
  readonly refusals = signal<ReadonlyMap<string, string>>(new Map());
  private readonly engine: CellEngine;

  constructor(engine: CellEngine) {
    this.engine = engine;
  }

  /** Starts the worker, so that it is ready when the reader has filled in the form. */
  warmUp(): void {
    this.engine.warmUp?.();
  }

  /** Simulates the cells that these variants still lack, and forgets all other variants. */
  async simulate(variants: readonly string[]): Promise<void> {
    this.engine.cancel();
    this.entries.value = this.entries.peek().filter(({ topology }) => variants.includes(topology));
    this.refusals.value = new Map();
    // The newest row comes first, so that a slow one never keeps the reader from trying another.
    for (const topology of variants.toReversed()) {
      const done = this.entries.peek().filter((entry) => entry.topology === topology);
      for (const scenario of SCENARIOS.slice(done.length)) {
        const answer = await this.engine.runCell({ wanted: "cell", scenario, topology });
        if (answer.type === "cancelled") return;
        if (answer.type === "refused") {
          this.refusals.value = new Map(this.refusals.peek()).set(topology, answer.reason);
          break;
        }
        this.entries.value = [...this.entries.peek(), answer.entry];
      }
    }
  }
}
