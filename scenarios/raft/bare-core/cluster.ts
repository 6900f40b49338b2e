import { isVoter } from "../../../topologies/raft/core/configuration.ts";
import type { CoreWatch } from "../../../topologies/raft/checks/core-invariant.ts";
import type { CoreOptions } from "../../../topologies/raft/core/core-settings.ts";
import type { Entry } from "../../../topologies/raft/core/entry.ts";
import type { CoreInspection } from "../../../topologies/raft/core/inspection.ts";
import { coreInvariants } from "../../../topologies/raft/checks/core-invariants.ts";
import { commitsDurably } from "../../../topologies/raft/checks/log-invariants.ts";
import type { Message } from "../../../topologies/raft/core/messages.ts";
import { type CoreParts, defaultCoreParts } from "../../../topologies/raft/core/parts.ts";
import { RaftCore } from "../../../topologies/raft/core/raft-core.ts";
import type { Ready } from "../../../topologies/raft/core/ready.ts";
import { BareNode } from "./node.ts";
import { StepRules } from "./step-rules.ts";
import { SeededStream } from "./stream.ts";

/** A planted bug: a variant of the core that breaks a rule. */
export interface Plant {
  readonly Core?: typeof RaftCore;
  readonly parts?: Partial<CoreParts>;
  readonly countsStarts?: boolean;
}

/** An event in the life of a cluster. */
export interface Happening {
  readonly what:
    | "run"
    | "propose"
    | "crash"
    | "restart"
    | "cut"
    | "heal"
    | "transfer"
    | "change"
    | "compact"
    | "read"
    | "wait";
  readonly node: number;
  readonly seed: number;
}

export interface Packet {
  readonly message: Message;
  readonly data: readonly Entry[] | undefined;
}

/** An invariant or a step rule was violated. */
export class Violation extends Error {}

export const ELECTION_TICKS = 6;

const IDS = ["a", "b", "c", "d", "e", "f"];

/**
 * A cluster of cores with slow disks and a network that loses, duplicates and reorders messages. All clocks run at the
 * same rate. Every invariant and step rule is checked after every step, and every read is checked too.
 */
export class RandomCluster {
  readonly nodes: BareNode[];
  steps = 0;
  commits = 0;
  answered = 0;
  protected readonly random: SeededStream;
  protected readonly packets: Packet[] = [];
  /** The links that drop all messages, as "a>b". */
  private readonly cuts = new Set<string>();
  private readonly watches: CoreWatch[];
  private readonly rules = new Map<BareNode, StepRules>();
  private readonly cores = new Map<string, CoreInspection>();
  /** The commit index at the start of each read, by node and context. */
  private readonly reads = new Map<string, number>();
  private proposals = 0;
  private turn = 0;

  constructor(
    voters: number,
    seed: number,
    options: Partial<CoreOptions>,
    { Core, parts, countsStarts = true }: Plant,
    size = IDS.length,
  ) {
    this.random = new SeededStream(seed);
    const build = {
      Core: Core ?? RaftCore,
      parts: { ...defaultCoreParts, ...parts },
      options: { electionTicks: ELECTION_TICKS, maxAppendBytes: 60, maxInflightAppends: 3, ...options },
      countsStarts,
    };
    const initial = IDS.slice(0, voters);
    const output = {
      send: (message: Message, data: readonly Entry[] | undefined) => void this.packets.push({ message, data }),
      ready: (node: BareNode, ready: Ready) => this.checkReads(node, ready),
    };
    this.nodes = IDS.slice(0, size).map((id) => new BareNode(id, initial.includes(id) ? initial : [], build, output));
    this.watches = [...coreInvariants, commitsDurably].map((invariant) => invariant.watch());
    for (const node of this.nodes) this.start(node);
  }

  /** @throws Violation */
  happen({ what, node: which, seed }: Happening): void {
    const random = new SeededStream(seed);
    const leaders = this.nodes.filter(({ core }) => core?.role === "leader");
    // Prefer the leader, because most events affect only a leader.
    const among = leaders.length > 0 && random.chance(5, 8) ? leaders : this.nodes;
    const node = among[which % among.length] as BareNode;
    const { core } = node;
    const other = random.pick(this.nodes);
    switch (what) {
      case "run":
        this.run(random);
        return;
      case "wait":
        this.wait(random);
        return;
      case "propose":
        for (let i = random.below(4); i >= 0; i--) {
          core?.propose(new Uint8Array([++this.proposals & 0xff, this.proposals >> 8]));
        }
        break;
      case "crash":
        this.crash(node, random);
        break;
      case "restart":
        for (const each of this.nodes) if (each.core === undefined && random.chance(1, 2)) this.start(each);
        break;
      case "cut":
        this.cut(node, random);
        break;
      case "heal":
        this.cuts.clear();
        break;
      case "transfer":
        if (core?.transferLeadership(other.id) === true && random.chance(1, 2)) this.deafen(node);
        break;
      case "change":
        this.change(core, other.id, random);
        break;
      case "compact":
        node.compact(node.applied - random.below(4));
        break;
      case "read":
        for (const each of this.nodes) {
          this.read(each);
          this.after(each);
        }
        return;
    }
    this.after(node);
  }

  /**
   * Ends all faults and starts all nodes.
   *
   * @returns the number of ticks until a new entry was committed and all members had applied everything
   * @throws Violation if that takes too long
   */
  recover(seed: number, ticks: number): number {
    const random = new SeededStream(seed);
    this.cuts.clear();
    for (const node of this.nodes) if (node.core === undefined) this.start(node);
    const before = this.commits;
    for (let tick = 1; tick <= ticks; tick++) {
      this.settle(random, undefined);
      for (const { core } of this.nodes) core?.propose(new Uint8Array(1));
      if (this.commits > before + 1 && this.isWhole()) return tick;
    }
    const what = this.commits > before + 1 ? "not all members have everything" : "nothing was committed";
    throw new Violation(`${what} within ${ticks} ticks`);
  }

  /** Reports whether all members have applied everything that was committed some time ago. */
  private isWhole(): boolean {
    const leader = this.nodes.find(({ core }) => core?.role === "leader" && core.commit === this.commits);
    if (leader?.core === undefined) return false;
    const { voters, learners } = leader.core.configuration;
    const members = this.nodes.filter(({ id }) => voters.includes(id) || learners.includes(id));
    return members.every(({ applied }) => applied >= this.commits - this.nodes.length);
  }

  protected start(node: BareNode): void {
    this.rules.set(node, new StepRules(node.start(new SeededStream(this.random.uint32()))));
    this.after(node);
  }

  protected crash(node: BareNode, random: SeededStream): void {
    const torn = { hardState: random.chance(1, 2), entries: random.below(3) };
    node.crash(random.below(node.queue.length + 1), torn, random.below(3));
    this.rules.delete(node);
  }

  protected receive(node: BareNode, { message, data }: Packet): void {
    const broken = this.rules.get(node)?.check(message, () => node.receive(message, data));
    if (broken !== undefined)
      throw new Violation(`after ${message.kind} from ${message.from}, node ${node.id} breaks ${broken}`);
  }

  /** Makes the oldest batch of a node durable. @returns false if there was none */
  protected persist(node: BareNode): boolean {
    if (node.queue.length === 0) return false;
    const broken = this.rules.get(node)?.check(undefined, () => node.persist());
    if (broken !== undefined) throw new Violation(`after a sync, node ${node.id} breaks ${broken}`);
    return true;
  }

  /** Cuts the links between a node and some others, in one or both directions. */
  private cut({ id }: BareNode, random: SeededStream): void {
    const ways = random.below(3);
    for (const other of random.shuffle(this.nodes).slice(0, 1 + random.below(this.nodes.length))) {
      if (ways !== 0) this.cuts.add(`${id}>${other.id}`);
      if (ways !== 1) this.cuts.add(`${other.id}>${id}`);
    }
  }

  /** Cuts the links to a node, which can still send messages. */
  private deafen({ id }: BareNode): void {
    for (const other of this.nodes) this.cuts.add(`${other.id}>${id}`);
  }

  protected change(core: RaftCore | undefined, member: string, random: SeededStream): void {
    if (core === undefined) return;
    const { configuration } = core;
    if (isVoter(configuration, member) && configuration.voters.length > 2)
      core.changeConfiguration({ type: "remove", member });
    else core.changeConfiguration({ type: random.chance(1, 3) ? "add-learner" : "add-voter", member });
  }

  /** Runs small steps (a message, a batch, an entry or a tick) with random weights, while some disks stall. */
  private run(random: SeededStream): void {
    const weights = Array.from({ length: 5 }, () => random.pick([0, 1, 2, 6]));
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const slow = this.nodes.map(() => random.chance(1, 4));
    if (total === 0) return;
    for (let i = random.below(120); i > 0; i--) {
      const at = random.below(this.nodes.length);
      const node = this.nodes[at] as BareNode;
      let draw = random.below(total);
      const step = weights.findIndex((weight) => (draw -= weight) < 0);
      if (step === 0) {
        this.tickNext();
      } else if (step === 1) {
        this.deliver(random);
      } else if (
        step === 2 ? slow[at] !== true && this.persist(node) : step === 3 ? node.apply() : node.sendSnapshot()
      ) {
        this.after(node);
      }
    }
  }

  private wait(random: SeededStream): void {
    const stalled = random.chance(1, 3) ? random.pick(this.nodes) : undefined;
    for (let i = random.below(20); i > 0; i--) this.settle(random, stalled);
  }

  /** Runs a tick of every node with all its effects, except on nodes with a stalled disk. */
  private settle(random: SeededStream, stalled: BareNode | undefined): void {
    for (const _ of this.nodes) this.tickNext();
    for (let i = 0; i < 300; i++) {
      for (const node of this.nodes) {
        while (node !== stalled && this.persist(node)) this.after(node);
        while (node.apply()) this.after(node);
        if (node.sendSnapshot()) this.after(node);
      }
      if (this.packets.length === 0) return;
      this.deliver(random, 0);
    }
  }

  /** Clocks always tick in the same order, so they run at the same rate. */
  private tickNext(): void {
    const node = this.nodes[this.turn++ % this.nodes.length] as BareNode;
    node.core?.tick();
    this.after(node);
  }

  private deliver(random: SeededStream, unreliability = 1): void {
    const { packets } = this;
    if (packets.length === 0) return;
    // Deliver mostly the oldest message: the cluster makes no progress if everything is reordered.
    const at = random.chance(3, 4) ? 0 : random.below(packets.length);
    const packet = packets[at] as Packet;
    const isRepeated = random.chance(unreliability, 12);
    if (!isRepeated) packets.splice(at, 1);
    if (random.chance(unreliability, 12)) return;
    const { from, to } = packet.message;
    if (this.cuts.has(`${from}>${to}`)) {
      if (isRepeated) packets.splice(at, 1);
      return;
    }
    const node = this.nodes.find(({ id }) => id === to) as BareNode;
    this.receive(node, packet);
    this.after(node);
  }

  protected read(node: BareNode): void {
    const { core } = node;
    if (core === undefined) return;
    const context = core.readIndex();
    if (context !== undefined) this.reads.set(`${node.id}/${context}`, this.commits);
  }

  private checkReads(node: BareNode, { readStates }: Ready): void {
    for (const { context, index } of readStates) {
      const committed = this.reads.get(`${node.id}/${context}`);
      if (committed === undefined) throw new Violation(`${node.id} has an answer to a read that it never asked`);
      this.answered++;
      if (index < committed) throw new Violation(`read at ${index} on ${node.id}, committed ${committed} before`);
    }
  }

  protected after(node: BareNode): void {
    this.steps++;
    node.pump();
    const { id, core, incarnation } = node;
    if (core === undefined) {
      this.cores.delete(id);
    } else {
      this.cores.set(id, { ...core.inspect(), incarnation });
      this.commits = Math.max(this.commits, core.commit);
    }
    if (this.steps % 8 === 0 && node.core?.role === "leader") this.read(node);
    const cores = [...this.cores.values()];
    for (const watch of this.watches) {
      const wrong = watch.check(cores);
      if (wrong !== undefined) throw new Violation(JSON.stringify(wrong));
    }
    for (const each of this.nodes) {
      const index = each.core?.leaseRead();
      if (index !== undefined && index < this.commits) {
        throw new Violation(`lease read at ${index} on ${each.id}, committed ${this.commits}`);
      }
    }
    this.checkData();
  }

  /** Checks that all nodes have applied the same entries. */
  private checkData(): void {
    let longest: readonly Entry[] = [];
    for (const { disk } of this.nodes) if (disk.data.length > longest.length) longest = disk.data;
    for (const { id, disk } of this.nodes) {
      const last = disk.data.at(-1);
      if (last !== undefined && longest[last.index - 1]?.term !== last.term) {
        throw new Violation(`${id} has applied another entry ${last.index} than others`);
      }
    }
  }
}
