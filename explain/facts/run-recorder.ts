import type { Exhibit } from "../../host/host.ts";
import type { Secrets } from "../../host/text/secrets.ts";
import { storedDescriber } from "../../runs/describe-stored.ts";
import { guardOf } from "../../runs/design-guard.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { CallLocator } from "../contents/call-places.ts";
import { ContentRecorder } from "../contents/content-recorder.ts";
import type { Contents } from "../contents/contents.ts";
import { decisiveTimes } from "../contents/limits.ts";
import { SampleRecorder } from "./sample-recorder.ts";
import { FieldHistory } from "./field-history.ts";
import { causalGraph } from "./causality.ts";
import { machinesOf, type Machines } from "./machines.ts";
import type { RunFacts } from "./run-facts.ts";
import { summarise } from "./run-summary.ts";
import { StateRecorder } from "./state-recorder.ts";

type StepSampler = NonNullable<RunPlanOptions["onStep"]>;

/** Records everything that people are shown of a run. Pass it to the run as `trace`, together with its `onStep`. */
export class RunRecorder extends SampleRecorder {
  readonly observer: ContentRecorder;
  /** The roles of the nodes. A WASI program reports little more than its role, so all its fields are recorded. */
  readonly fields: FieldHistory;
  /** Whether the run was given `onStep`. */
  isSampled = false;
  private readonly topology: Topology;
  private readonly plan: Plan;
  private readonly lanes: Machines;
  private readonly states: StateRecorder;
  private readonly secrets: Secrets | undefined;
  private finished: Contents | undefined;

  /** @param locateCall finds the lines of a user's design, which only Node can do */
  constructor(topology: Topology, plan: Plan, locateCall?: CallLocator) {
    const machines = machinesOf(topology, plan);
    const { nodes, disks, clients } = machines;
    super([...nodes, ...disks, ...clients], isOwnDesign(plan.topology) ? storedDescriber(plan) : undefined);
    this.topology = topology;
    this.plan = plan;
    this.lanes = machines;
    this.states = new StateRecorder(this.records, nodes);
    const isCompiled = realProgramOf(topology) !== undefined;
    this.fields = new FieldHistory(isCompiled ? undefined : "roles");
    this.secrets = guardOf(topology)?.secrets;
    this.observer = new ContentRecorder(topology, isCompiled ? undefined : locateCall, this.secrets);
  }

  override record(record: TraceRecord): void {
    super.record(this.secrets === undefined ? record : { ...record, data: this.secrets.maskData(record.data) });
    this.observer.noteRecord(this.records.at(-1) ?? record);
  }

  override show(host: string, exhibit: Exhibit): void {
    super.show(host, exhibit);
    this.observer.show(host, exhibit);
  }

  /** Samples only what a story cannot cheaply get from a further run. A caller that shows no events passes this to the run in place of `onStep`. */
  readonly onStoryStep: StepSampler = (inspect, now, ran, event) => {
    if (realProgramOf(this.topology) !== undefined) this.fields.sample(event, now, ran, inspect());
  };

  readonly onStep: StepSampler = (inspect, now, ran, event) => {
    const nodes = inspect();
    this.fields.sample(event, now, ran, nodes);
    this.states.sample(() => nodes);
    this.sample(() => nodes, now, event);
    this.isSampled = true;
  };

  /** Returns what the records said and stored. Call this after the run. */
  contentsOf(report: RunReport): Contents {
    return (this.finished ??= this.observer.contentsAround(decisiveTimes(report)));
  }

  /** Returns the run as plain data. Call this after the run. */
  recordingOf(report: RunReport): RunFacts {
    const { records } = this;
    return {
      records,
      causes: causalGraph((records.at(-1)?.event ?? 0) + 1, (event) => this.causesOf(event)),
      machines: this.lanes,
      stateSamples: this.stateSamples,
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
