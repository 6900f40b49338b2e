import { nameIfStopped } from "../../host/nodejs/name-if-stopped.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import { activationsOf } from "../../runs/faults/fault-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { judgeCounts, type ExpectationProblem } from "../../runs/results/agreement.ts";
import { DataTally } from "../../runs/results/data-tally.ts";
import { continueLedger, type OwedRow } from "../../runs/results/named-rows.ts";
import { Tally } from "../../runs/results/tally.ts";
import type { Tested } from "../../runs/results/tested.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Scenario } from "../../runs/scenario.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { headOf } from "./failure.ts";

/** Runs seeds of a scenario on this thread, and adds up their evidence. */
export class SeedTest {
  private readonly scenario: Scenario;
  private readonly id: string;
  private readonly design: Topology;
  private readonly owed: readonly OwedRow[] | undefined;
  private readonly tally = new Tally();
  private readonly data = new DataTally();

  /**
   * @param scenario it must have been fitted to the design
   * @param owed the rows with which the ledger begins; undefined if the test keeps none
   */
  constructor(scenario: Scenario, id: string, design: Topology, owed: readonly OwedRow[] | undefined) {
    this.scenario = scenario;
    this.id = id;
    this.design = design;
    this.owed = owed;
  }

  async run(seed: number): Promise<{ readonly plan: Plan; readonly report: RunReport }> {
    const plan = drawPlan(this.scenario, this.id, seed);
    const ledger = continueLedger(this.owed, this.tested?.ledger);
    const name = `${headOf(plan)}; the option firstSeed: ${seed} repeats it`;
    const report = await nameIfStopped(name, () => runQuickly(this.design, plan, { ledger }));
    this.tally.add({ ...report, seed, faults: activationsOf(report.faults) });
    this.data.add(seed, report.fingerprint, report.data);
    return { plan, report };
  }

  get tested(): Tested | undefined {
    return this.tally.counts.tested;
  }

  /** Why the runs so far are no pass. */
  get problems(): readonly ExpectationProblem[] {
    const terms = { expectation: { kind: "holds" }, firstSeed: 0, whole: true, data: this.data.summary } as const;
    return judgeCounts(this.tally.counts, terms).problems;
  }
}
