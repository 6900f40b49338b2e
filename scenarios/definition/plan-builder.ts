/** Collects the faults and the clients of a plan that is paced by the profile of a design. */

import { chooseSmallestSettings } from "../../runs/plans/drawn-settings.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type {
  ClientPlan,
  ClientStep,
  ClusterConfig,
  Duration,
  Fault,
  FaultSubject,
  PlannedFault,
  RandomStream,
} from "../kit.ts";
import { pickTolerated, inject } from "../schedules/schedule.ts";
import type { ProfiledDesign } from "../profile/design-profile.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { DEFAULT_LIMIT } from "./define-scenario.ts";

/** What a fault waits for, and when it is over at the latest. */
export type Timing = Partial<Omit<PlannedFault, "at" | "lasts" | "on" | "fault">>;

export type ClientTraits = Omit<ClientPlan, "steps">;

/** The parts of a plan besides its faults and its clients. */
type PlanFrame = Omit<DrawnPlan, "clients" | "faults" | "limit" | "healing"> & Required<Pick<DrawnPlan, "healing">>;

export class PlanBuilder {
  readonly design: ProfiledDesign;
  /** The time that the plan allows for a failover. */
  readonly pace: Duration;
  faults: PlannedFault[] = [];
  private readonly planned = new Map<string, ClientTraits & { readonly steps: ClientStep[] }>();

  constructor(design: ProfiledDesign, pace: Duration) {
    this.design = design;
    this.pace = pace;
  }

  /** The clients so far, in the order of their first steps. */
  get clients(): ClientPlan[] {
    return [...this.planned.values()];
  }

  /** Returns the time of so many failovers. */
  failovers(count: number): Duration {
    return Math.floor(count * this.pace);
  }

  /** Draws a time between two percentages of a failover. */
  drawPercent(random: RandomStream, least: number, most: number): Duration {
    return drawPercent(random, this.pace, least, most);
  }

  tolerates({ kind }: Pick<Fault, "kind">): boolean {
    return toleratesKind(this.design.faultModel, kind);
  }

  /** Draws one of the faults that the design tolerates, or else any of them, which the run then withholds. */
  pickFault<Choice extends Fault | { readonly fault: Fault }>(
    random: RandomStream,
    choices: readonly Choice[],
  ): Choice {
    return pickTolerated(random, this.design.faultModel, choices) ?? random.pick(choices);
  }

  inject(at: Duration, lasts: Duration, on: FaultSubject, fault: Fault, timing: Timing = {}): void {
    this.faults.push({ ...inject(Math.max(0, at), lasts, on, fault), ...timing });
  }

  /** Removes the faults that the run would withhold. */
  dropUntolerated(): void {
    this.faults = this.faults.filter(({ fault }) => this.tolerates(fault));
  }

  /** Appends steps to a client. The first call for a name decides the traits of that client. */
  addSteps(client: ClientTraits, ...steps: readonly ClientStep[]): void {
    const planned = this.planned.get(client.name) ?? { ...client, steps: [] };
    this.planned.set(client.name, planned);
    planned.steps.push(...steps);
  }

  build(frame: PlanFrame): DrawnPlan {
    return { ...frame, clients: this.clients, faults: [...this.faults], limit: frame.healing.after + DEFAULT_LIMIT };
  }
}

/** Returns a cluster with the settings and the operator of the profile, on which the time of a failover depends. */
export function profiledCluster(
  replicas: number,
  { engine = {}, settings }: Partial<ClusterConfig> = {},
): Pick<DrawnPlan, "cluster" | "onCall"> {
  return { cluster: { replicas, engine, settings: { ...PROFILED.settings, ...settings } }, onCall: PROFILED.onCall };
}

/** Like {@link surveyedCluster}. With small limits, logs are short and copies have several parts. */
export function limitedCluster(
  design: ProfiledDesign,
  { replicas, settings }: Pick<ClusterConfig, "replicas" | "settings">,
  hasSmallLimits: boolean,
): Pick<DrawnPlan, "cluster" | "onCall" | "drawnSettings"> {
  const { values = {}, drawn = [] } = hasSmallLimits ? chooseSmallestSettings(design) : {};
  const cluster = profiledCluster(replicas, { settings: { ...settings, ...values } });
  return { ...cluster, ...(drawn.length > 0 && { drawnSettings: drawn }) };
}

export function drawPercent(random: RandomStream, whole: Duration, least: number, most: number): Duration {
  return Math.floor((whole * random.between(least, most)) / 100);
}
