/** Builds the plan of one item of the checklist, step by step along a clock. */

import { keysOfSteps } from "../../runs/clients/verifier-operations.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import type { ChosenSettings } from "../../runs/plans/drawn-settings.ts";
import { CLIENTS } from "../../runs/plans/machine-names.ts";
import { WORKLOAD_KINDS, type ClientWorkload } from "../../runs/plans/plan.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import { toleratedAs, type FaultKind } from "../../topologies/definition/fault-model.ts";
import { isReadOnly } from "../../topologies/operations/operation.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { mayRelyOnWriteBack } from "../profile/loss-bound.ts";
import { machines } from "../kit.ts";
import type { ClientStep, Duration, Fault, FaultSubject, PlannedOperation } from "../kit.ts";
import type { RandomStream, WorkloadKind } from "../kit.ts";
import { isReplicated, selectStores } from "../profile/node-roles.ts";
import { paceOfFailover, paceOfWrites } from "../profile/pace.ts";
import { PlanBuilder, type Timing } from "../definition/plan-builder.ts";

/** What the profile has measured of a design's speed. */
export type Speeds = Pick<DesignProfile, "nodes" | "storage" | "takeover" | "application">;

/** The read that shows the changes of a key. */
export interface KeyRead {
  readonly workload: WorkloadKind;
  readonly read: PlannedOperation;
}

const WRITER = "writer";
/** A node may seem to lead before the cluster takes changes again, so one wait has several tries. */
const TRIES_PER_WAIT = 3;
/** A size that is drawn would shift the later draws of an item. */
const TRY_BYTES = 24;

export function getMainWorkload(design: ProfiledDesign): WorkloadKind {
  return supportedWorkloads(design)[0] ?? "register";
}

export function hasRegisterOperation(design: ProfiledDesign, op: "delete" | "cas"): boolean {
  return getMainWorkload(design) === "register" && design.operations?.includes(op) === true;
}

/** Whether values reach the program with the sizes that a plan gives them. */
export function getsLargeValues(design: ProfiledDesign): boolean {
  return supportedWorkloads(design)[0] === "register" && realProgramOf(design)?.shortensValues !== true;
}

export function toleratesOnAll({ faultModel }: ProfiledDesign, kind: FaultKind): boolean {
  return faultModel.within.get(toleratedAs(kind)) === "any";
}

/** Returns the crash after which a design has the least of its data; undefined if it tolerates none. */
export function chooseHardestCrash({ faultModel: { within } }: ProfiledDesign): Fault | undefined {
  if (within.has("power-loss")) return { kind: "power-loss", keeps: "nothing" };
  return within.has("kill") ? { kind: "kill" } : undefined;
}

/** Returns the crash that production meets most often; undefined if the design tolerates none. */
export function chooseMildestCrash(design: ProfiledDesign): Fault | undefined {
  return design.faultModel.within.has("kill") ? { kind: "kill" } : chooseHardestCrash(design);
}

export class ItemPlan extends PlanBuilder {
  readonly speeds: Speeds;
  readonly random: RandomStream;
  /** The time between two operations. */
  readonly period: Duration;
  /** The time until the nodes serve again after a crash. */
  readonly outage: Duration;
  /** All nodes, except for applications. */
  readonly stores: FaultSubject;
  /** The time of the next step, counted from when the cluster is ready. */
  now: Duration = 0;
  /** How long clients wait for an answer. Set it before the first step. */
  timeout: Duration;
  /** How far clients may fall behind their steps, beyond what outages explain. */
  lag: Duration = 0;
  /** The node whose disk calls the faults wait for. */
  node: FaultSubject;
  /** Whether {@link inject} spares all other nodes. */
  targetsOneNode = false;
  settings: ChosenSettings | undefined;
  /** Whether the plan has disk errors, which most fault models lack. */
  unbounded = false;
  /** Whether the question is about files that the first start has left unsynced. */
  testsFirstStart = false;
  /** Whether all clients run on one machine, which skips the nodes that are down. Many clients then cost little. */
  sharesMachine = false;
  /** Whether a wait for the cluster ends as soon as a change has succeeded; see {@link awaitChange}. */
  endsWaitsEarly = false;
  /** The key of the latest change of the main workload. */
  lastKey = "";
  private readonly reusedKeys: string[] = [];
  /** The steps of {@link awaitRecovery} that could hide what a later crash is meant to show. */
  private readonly doubtfulTries = new Set<ClientStep>();
  private keyOfTries: string | undefined;
  private serial = 0;
  private keys = 0;
  /** The keys that the next call of {@link writeOldData} overwrites and deletes. */
  private oldKeys: readonly [string, string] | undefined;

  constructor(design: ProfiledDesign, speeds: Speeds, random: RandomStream) {
    // A single node has no failover.
    super(design, isReplicated(speeds) ? paceOfFailover(speeds) : 0);
    this.speeds = speeds;
    this.random = random;
    this.stores = selectStores(speeds);
    this.node = { role: this.stores.role, choice: 0 };
    const pace = paceOfWrites(speeds.storage, this.pace);
    this.period = pace.period;
    this.outage = pace.outage;
    this.timeout = pace.patience;
  }

  createKey(): string {
    return `k${++this.keys}`;
  }

  /**
   * Returns the same keys each time, because a server with more data may compact less often. They are read first, so
   * that new values hide no loss.
   */
  reuseKeys(count: number): readonly string[] {
    const keys = this.reusedKeys;
    for (const key of keys) this.perform(this.createRead(key));
    while (keys.length < count) keys.push(this.createKey());
    return keys.slice(0, count);
  }

  /** Returns a number that no other change of the plan stores. */
  createSerial(): number {
    return ++this.serial;
  }

  /** Returns the simplest change of a workload. Only a register's value has a size. */
  createChange(
    key: string,
    bytes = this.random.between(12, 300),
    workload = getMainWorkload(this.design),
  ): PlannedOperation {
    if (workload === getMainWorkload(this.design)) this.lastKey = key;
    return keyedOperations(workload, bytes, this.createSerial()).change(key);
  }

  /** Gives a client a step. Unless the step has an `at`, it follows that client's previous step. */
  addStep(step: ClientStep, client = WRITER, workload: ClientWorkload = getMainWorkload(this.design)): void {
    const name = workload === getMainWorkload(this.design) || workload === "custom" ? client : `${workload}-${client}`;
    this.addSteps({ name, workload }, step);
  }

  /** Carries out an operation now, and leaves it the time that it needs. */
  perform(operation: PlannedOperation, client?: string, workload?: ClientWorkload): void {
    this.addStep({ at: this.now, wait: 0, operation }, client, workload);
    this.now += this.period;
  }

  write(key = this.createKey(), bytes?: number): string {
    this.perform(this.createChange(key, bytes));
    return key;
  }

  createRead(key: string): PlannedOperation {
    return keyedOperations(getMainWorkload(this.design)).read(key);
  }

  /** Returns a read of each key that the clients have used so far. */
  listReads(): KeyRead[] {
    const used = keysOfSteps(this.clients);
    return WORKLOAD_KINDS.flatMap((workload) =>
      [...(used.get(workload) ?? [])].map((key) => ({ workload, read: keyedOperations(workload).read(key) })),
    );
  }

  /**
   * Writes data that nothing touches again, so that its loss shows at the end. It also overwrites and deletes keys of
   * the previous call, whose old values must not return.
   */
  writeOldData(): void {
    this.write();
    const [stale, gone] = this.oldKeys ?? [this.write(), this.write()];
    this.write(stale);
    if (hasRegisterOperation(this.design, "delete")) this.perform({ op: "delete", key: gone });
    this.oldKeys = [this.write(), this.write()];
  }

  /** Lets a fault hit all stores, so that no replica repairs the damage, or one node if the design tolerates no more. */
  injectIntoStores(fault: Fault, lasts: Duration, timing: Timing = {}): void {
    const targetsAll = !this.targetsOneNode && (toleratesOnAll(this.design, fault.kind) || this.unbounded);
    this.injectInto(targetsAll ? this.stores : this.node, fault, lasts, timing);
  }

  injectInto(on: FaultSubject, fault: Fault, lasts: Duration, timing: Timing = {}): void {
    this.inject(this.now, lasts, on, fault, timing);
  }

  /** The nodes stay down for a period, so that a fault of the disk which has led to the crash is over by then. */
  crash(fault: Fault, timing?: Timing): void {
    this.injectIntoStores(fault, this.period + this.speeds.storage.downtime, timing);
  }

  /** Waits for at most this long. Returns the steps that try a change meanwhile, to end the wait. */
  awaitChange(max: Duration): ClientStep[] {
    const from = this.now;
    this.now += max;
    if (!this.endsWaitsEarly) return [];
    const key = (this.keyOfTries ??= this.createKey());
    return Array.from({ length: TRIES_PER_WAIT }, (_, place) => {
      const step: ClientStep = {
        at: from + Math.floor((place * max) / (TRIES_PER_WAIT + 1)),
        wait: 0,
        aim: { node: "recovered", until: this.now },
        operation: keyedOperations(getMainWorkload(this.design), TRY_BYTES, this.createSerial()).change(key),
      };
      this.addStep(step);
      return step;
    });
  }

  /** Waits until the clients have given up and the nodes serve again. */
  awaitRecovery(): void {
    for (const step of this.awaitChange(this.timeout + 2 * (this.outage + this.period))) this.doubtfulTries.add(step);
    if (this.speeds.application === undefined) return;
    // An application learns only from a failed request that its connection is dead. That must not be the next change.
    this.perform(this.createRead(this.lastKey === "" ? this.createKey() : this.lastKey));
    this.now += this.timeout;
  }

  /**
   * Leaves the nodes only what is in their files. Does nothing to a design that tolerates no crash. The default is a
   * kill, because one missing sync would otherwise fail every item, and hide what the item asks about.
   */
  restart(fault = chooseMildestCrash(this.design)): void {
    if (fault === undefined) return;
    this.crash(fault);
    this.awaitRecovery();
  }

  /** Leaves the nodes only what they have synced, or kills them if the design tolerates no power loss. */
  losePower(): void {
    this.restart(chooseHardestCrash(this.design));
  }

  /** Returns the plan. Its healing reads every key. */
  finish(): DrawnPlan {
    const { timeout, settings, now } = this;
    // Clients fall behind while nodes are down.
    const after = now + Math.min(now, DEFAULT_LIMIT) + this.lag;
    // The schedule is paced by the profile, so it needs the same machines.
    const hardware = machines("nvme");
    const losesPower = this.faults.some(({ fault }) => fault.kind === "power-loss");
    const plan = this.build({
      ...hardware,
      disks: {
        ...hardware.disks,
        ...(this.testsFirstStart && { syncsFirstStart: false }),
        // The waits of a schedule grow with the server's timeouts. Write-back would make up for a missing sync meanwhile.
        ...(losesPower && !mayRelyOnWriteBack(this.design) && { writesBack: false }),
      },
      cluster: { replicas: 2, engine: {}, settings: settings?.values ?? {}, keepsConnections: true },
      ...(settings && { drawnSettings: settings.drawn }),
      ...(this.unbounded && { unbounded: true }),
      healing: { notBefore: now, after, core: this.random.choice(), confirmsAllowedHarm: false },
    });
    const clients = plan.clients.map(({ steps, ...client }) => ({
      ...client,
      patience: timeout,
      keepAlive: true,
      ...(this.sharesMachine && { machine: CLIENTS, healthChecks: true }),
      steps: steps.filter((step) => !this.doubtfulTries.has(step) || !this.crashesNext(step.aim?.until ?? 0)),
    }));
    return { ...plan, clients };
  }

  /** Whether a crash comes before the next change. The sync of a further change would repair what that crash is to lose. */
  private crashesNext(from: Duration): boolean {
    const isChange = (step: ClientStep): boolean => !isReadOnly(step.operation) && !this.doubtfulTries.has(step);
    const changes = this.clients.flatMap(({ steps }) => steps.filter(isChange));
    const next = changes.reduce((first, { at = -1 }) => (at >= from ? Math.min(first, at) : first), Infinity);
    return this.faults.some(({ at, fault }) => at >= from && at <= next && definitionOf(fault.kind).crash === true);
  }
}
