import { storedDescriber } from "../../runs/describe-stored.ts";
import { clientsOf, disksOf, lanesOf } from "../../runs/machine-names.ts";
import type { Plan } from "../../runs/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { isOwnDesign } from "../../topologies/family.ts";
import type { NodeState, Topology } from "../../topologies/topology.ts";
import type { Contents } from "../contents/contents.ts";
import { InsidesRecorder } from "../picture/insides-recorder.ts";
import { causalGraph } from "../timeline/causality.ts";
import type { Recording } from "./run-outcome.ts";
import { summarise } from "./run-summary.ts";
import { StateRecorder } from "./state-recorder.ts";

/** Records everything that people are shown of a run. Pass it to the run as `trace`, together with its `onStep`. */
export class RunRecorder extends InsidesRecorder {
  private readonly topology: Topology;
  private readonly plan: Plan;
  private readonly lanes: Recording["machines"];
  private readonly states: StateRecorder;

  constructor(topology: Topology, plan: Plan) {
    const disks = disksOf(topology, plan);
    const nodes = lanesOf(topology, plan).filter((name) => !disks.includes(name));
    const clients = clientsOf(plan);
    super([...nodes, ...disks, ...clients], isOwnDesign(plan.topology) ? storedDescriber(plan) : undefined);
    this.topology = topology;
    this.plan = plan;
    this.lanes = { nodes, disks, clients };
    this.states = new StateRecorder(this.records, nodes);
  }

  readonly onStep = (inspect: () => ReadonlyMap<string, NodeState>, now: number): void => {
    this.states.sample(inspect);
    this.sample(inspect, now);
  };

  /** Returns what the records said and stored. Call this after the run. */
  contentsOf(_report: RunReport): Contents {
    return [];
  }

  /** Returns the run as plain data. Call this after the run. */
  recordingOf(report: RunReport): Omit<Recording, "story"> {
    const { records } = this;
    return {
      records,
      causes: causalGraph((records.at(-1)?.event ?? 0) + 1, (event) => this.causesOf(event)),
      machines: this.lanes,
      insides: this.insides,
      contents: this.contentsOf(report),
      isLeaderless: this.topology.leaderless === true,
      hasUnrelatedLogs: isOwnDesign(this.plan.topology),
      states: this.states.states,
      operations: report.operations,
      summary: summarise(report.operations, records),
      metrics: report.metrics,
    };
  }
}
