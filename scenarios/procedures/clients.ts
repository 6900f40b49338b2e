/** Plans the clients around a procedure. They take few steps, at the times at which the owner of their data may change. */

import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { keyedOperations, type KeyedOperations } from "../../runs/plans/workload-table.ts";
import type { OperationName } from "../../runs/plans/operation-table.ts";
import type { ClientTraits, PlanBuilder } from "../definition/plan-builder.ts";
import type { ClientStep, Duration, PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";

/** The names contain digits, which keeps them out of the kinds of messages. */
const KEYS = ["k0", "k1", "k2", "k3", "k4", "k5"];
const HOT_KEY = "h0";
const ACCOUNTS = ["a0", "a1", "a2", "a3"];
/** A deposed primary gets so many changes that its log is longer than that of its successor. */
const CHANGES_AT_ONCE = 6;
const BYTES = 100;

/** Which kinds of probing clients take part. Most runs have only some, because one can hide what another shows. */
export type Probers = "all" | "some" | "none";

type Probe = Omit<ClientStep, "wait">;

/** A client that takes its steps in turn, one each time that the cluster is probed. */
interface Prober {
  readonly name: string;
  readonly workload: WorkloadKind;
  /** The operations that a design must have for it, besides those of its workload. */
  readonly needs?: readonly OperationName[];
  /** Its steps in the warm-up. */
  readonly first: readonly PlannedOperation[];
  readonly probes: readonly (() => Probe)[];
}

export class ProcedureClients {
  private readonly plan: PlanBuilder;
  private readonly moment: Duration;
  private readonly random: RandomStream;
  private readonly workload: WorkloadKind;
  private readonly operations: KeyedOperations;
  private readonly probers: readonly Prober[];
  private readonly steps: { readonly client: ClientTraits; readonly step: ClientStep }[] = [];
  private serial = 0;
  private turn = 0;

  constructor(plan: PlanBuilder, moment: Duration, random: RandomStream, probers: Probers) {
    const { operations } = plan.design;
    const workloads = supportedWorkloads(plan.design);
    this.plan = plan;
    this.moment = moment;
    this.random = random;
    this.workload = workloads[0] ?? "register";
    this.operations = keyedOperations(this.workload, BYTES);
    this.probers = this.listProbers()
      .filter(({ workload }) => workload === this.workload || workloads.includes(workload))
      .filter(({ needs = [] }) => needs.every((need) => operations?.some((each) => each === need) ?? true))
      .filter(() => probers === "all" || (probers === "some" && random.chance(2, 5)));
  }

  /** Creates the data, and lets each client learn who owns it. Returns the time by which that is done. */
  warmUp(): Duration {
    for (const key of KEYS) this.add(this.owner, { at: 0, operation: this.operations.change(key) });
    for (const prober of this.probers)
      for (const operation of prober.first) this.add(this.clientOf(prober), { at: 0, operation });
    return 3 * this.moment;
  }

  /** Overwrites or deletes most keys, so that an older copy of the data shows if it comes back. */
  changeData(at: Duration): void {
    const canDelete = this.workload === "register" && this.plan.design.operations?.includes("delete") !== false;
    for (const key of KEYS) {
      const choice = this.random.below(6);
      const operation: PlannedOperation = canDelete && choice < 3 ? { op: "delete", key } : this.operations.change(key);
      if (choice < 5) this.add(this.owner, { at, operation });
    }
    this.writeOnce(at);
  }

  /** Writes a key that no later change touches, so that its loss shows at the end. */
  writeOnce(at: Duration): void {
    this.add(this.owner, { at, operation: this.operations.change(`f${++this.serial}`) });
  }

  /** Begins a change just before a time, so that it is under way then. */
  changeInFlight(at: Duration): void {
    this.changeAlone(at - this.random.below(Math.floor(this.moment / 32)));
  }

  /** Begins several changes together, at the node that their machine takes for the primary. */
  changeAtOnce(at: Duration): void {
    for (let left = CHANGES_AT_ONCE; left > 0; left--) this.changeAlone(at);
  }

  /** Begins one change of a single key, and one of several keys if the design has those. */
  changeEachKind(at: Duration): void {
    this.changeAlone(at);
    if (!supportedWorkloads(this.plan.design).includes("bank")) return;
    const payer = this.clientOf({ name: "payer", workload: "bank" });
    this.add(payer, { at: 0, operation: { op: "deposit", keys: ACCOUNTS, amount: 50 } });
    this.add(payer, { at, operation: { op: "transfer", from: "a0", to: "a1", amount: 1 } });
    this.add(payer, { at, operation: { op: "transfer", from: "a2", to: "a3", amount: 1 } });
  }

  /**
   * Lets the clients take steps during a period and at its end. The gaps grow exponentially, so that any timeout
   * expires between two steps.
   */
  probe(from: Duration, until: Duration): void {
    const near = (time: Duration): Duration => this.random.between(Math.ceil(time / 2), time);
    const gaps = [];
    for (let gap = Math.floor(this.moment / 16); from + gap < until; gap *= 12) gaps.push(gap);
    for (const prober of this.probers) {
      const times = [...gaps.map((gap) => from + near(gap)), until - near(this.moment)];
      for (const at of times.filter((time) => time > from)) {
        const probe = prober.probes[this.turn++ % prober.probes.length] as () => Probe;
        this.add(this.clientOf(prober), { at, ...probe() });
      }
    }
    this.probeOldOwner(from, until);
  }

  /** Hands the steps to the plan, in the order of their times. @param end keeps connections open until then */
  finish(end: Duration): void {
    this.add(this.owner, { at: end, operation: this.operations.read(HOT_KEY) });
    for (const { client, step } of this.steps.sort((a, b) => (a.step.at ?? 0) - (b.step.at ?? 0)))
      this.plan.addSteps(client, step);
  }

  /** A client that has been idle since the warm-up still goes to the old owner of a key, which another has just changed. */
  private probeOldOwner(from: Duration, until: Duration): void {
    const { random, operations } = this;
    const key = random.pick(KEYS);
    const idle = this.clientOf({ name: `idle-${++this.serial}`, workload: this.workload });
    const changedAt = from + Math.floor(((until - from) * random.between(50, 75)) / 100);
    this.add(idle, { at: 0, operation: operations.read(key) });
    this.add(this.owner, { at: changedAt, operation: operations.change(key) });
    const operation = random.chance(3, 4) ? operations.read(key) : operations.change(`f${this.serial}`);
    this.add(idle, { at: random.between(Math.floor((changedAt + until) / 2), until), operation });
  }

  private listProbers(): Prober[] {
    const { random, workload, operations } = this;
    const read = (): Probe => ({ operation: operations.read(random.pick([HOT_KEY, ...KEYS])) });
    const readHot = (): Probe => ({ operation: operations.read(HOT_KEY) });
    const changeHot = (): Probe => ({ operation: operations.change(HOT_KEY) });
    const readReplica = (): Probe => {
      const freshness = random.pick([{}, { fresh: "session" }, { fresh: this.plan.pace }] as const);
      return { ...read(), target: { role: "replica", choice: random.choice(), ...freshness } };
    };
    const swap = (): Probe => ({
      operation: { op: "cas", key: HOT_KEY, from: null, to: `c${++this.serial}`, bytes: BYTES, expectsKnown: true },
    });
    const scan = (): Probe => ({ operation: { op: "scan", from: random.pick(KEYS), limit: KEYS.length } });
    const transfer = (): Probe => {
      const [from, to] = random.shuffle(ACCOUNTS) as [string, string];
      return { operation: { op: "transfer", from, to, amount: random.between(1, 5) } };
    };
    const audit = (): Probe => ({ operation: { op: "read-accounts", keys: ACCOUNTS } });
    const increment = (): Probe => ({ operation: { op: "increment", key: "c0", delta: 1 } });
    const first = [operations.read(HOT_KEY)];
    const deposit = { op: "deposit", keys: ACCOUNTS, amount: 50 } as const;
    return [
      { name: "writer", workload, first, probes: [changeHot, changeHot, readHot] },
      { name: "reader", workload, first, probes: [readHot, read, readReplica] },
      { name: "swapper", workload: "register", needs: ["cas", "scan"], first: [], probes: [swap, scan, swap] },
      { name: "banker", workload: "bank", needs: ["transfer"], first: [deposit], probes: [transfer, transfer, audit] },
      { name: "counter", workload: "counter", first: [increment().operation], probes: [increment] },
    ];
  }

  /** Each such change has a client of its own, because an earlier one may still wait for its answer. */
  private changeAlone(at: Duration): void {
    const key = `f${++this.serial}`;
    this.add({ ...this.owner, name: `writer-${key}` }, { at, operation: this.operations.change(key) });
  }

  private get owner(): ClientTraits {
    return { ...this.clientOf({ name: "owner", workload: this.workload }), machine: "owner" };
  }

  private clientOf({ name, workload }: Pick<Prober, "name" | "workload">): ClientTraits {
    // A transfer that meets a lock is repeated again and again, which could cost more than the rest of the run.
    const patience = workload === "bank" ? 4 * this.moment : this.plan.failovers(2);
    return { name, workload, patience, keepAlive: true, healthChecks: true };
  }

  private add(client: ClientTraits, probe: Probe): void {
    this.steps.push({ client, step: { wait: 0, ...probe } });
  }
}
