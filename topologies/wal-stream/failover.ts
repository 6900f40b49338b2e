import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { OperationError, type SyncMode } from "../clients/client-interface.ts";
import { membersOf, type Members } from "../definition/members.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { StreamCaller, DISK_FAILED, type ControlAnswer, type NodeStatus } from "./control-protocol.ts";
import { comparePositions, leaderOf, nextRound } from "./epoch-history.ts";
import { trace } from "./events.ts";
import { isWitnessedPair, listSite, streamNodesOf } from "./members.ts";

/** How long a node may take to stop its role and make that durable. */
const COMMAND_TIMEOUT: Duration = 2 * SECOND;
/** How long a node may take to receive a copy of all data, and how often the operator checks it. */
const COPY_TIMEOUT: Duration = 10 * SECOND;
const CHECK_PERIOD: Duration = 100 * MILLISECOND;

/** What the operator wants. */
export interface FailoverRequest {
  /** The node to promote; the most advanced one if undefined. */
  readonly subject?: string;
  /** A node that must not be promoted. */
  readonly without?: string;
  /** Whether to promote `subject` even if other nodes have more data, which is then lost. */
  readonly forced?: boolean;
}

/**
 * An operator's failover: check the nodes, fence the old primary, choose a replica and promote it.
 *
 * Before choosing, the operator makes all reachable nodes promise to ignore earlier epochs. The old primary can then
 * only get acknowledgements from nodes that were not asked. The number of promises required follows from the number of
 * acknowledgements per change: among that many nodes, at least one has every acknowledged change, and the most advanced
 * of them has them all.
 */
export class Failover {
  protected readonly host: Host;
  protected readonly nodes: readonly string[];
  private readonly config: ClusterConfig;
  private readonly members: Members;
  private readonly isPair: boolean;
  private readonly sync: SyncMode;
  private readonly caller: StreamCaller;
  /**
   * The latest round that this operator has started. Nodes remember it as well, but they may lose their disks. If its
   * epochs were reused, changes that a lost primary acknowledged would share their positions with other changes.
   */
  protected begun = 0;

  constructor(host: Host, config: ClusterConfig, sync: SyncMode, nodes: readonly string[] = streamNodesOf(config)) {
    this.host = host;
    this.nodes = nodes;
    this.config = config;
    this.members = membersOf(config);
    this.isPair = isWitnessedPair(config, sync);
    this.sync = sync;
    this.caller = new StreamCaller(host, config);
  }

  /** Returns the status of all reachable nodes. */
  poll(): Promise<NodeStatus[]> {
    return this.caller.statuses(this.nodes);
  }

  /** Reports whether the nodes that have answered need no failover. */
  isHealthy(seen: readonly NodeStatus[]): boolean {
    return seen.some(({ role, serving }) => role === "primary" && serving);
  }

  /** Reports whether a node is a candidate. A standby is one only by force, or if the latest changes are its own. */
  mayLead({ node, whole, epoch }: NodeStatus, { subject, without, forced = false }: FailoverRequest = {}): boolean {
    const { nodes } = this;
    const { standbys } = this.members;
    if (!whole || node === without) return false;
    return !standbys.includes(node) || (forced && node === subject) || nodes[leaderOf(epoch, nodes.length)] === node;
  }

  /**
   * @returns the new primary
   * @throws OperationError with the reason if the failover is impossible or makes no sense; its outcome is "unknown" if
   *   the result is unclear
   */
  async run(request: FailoverRequest = {}): Promise<string> {
    this.refuseWitness(request.subject);
    const seen = await this.poll();
    this.check(seen, request);
    const latest = seen.reduce((max, { epoch, promised }) => Math.max(max, epoch, promised), this.begun);
    const round = nextRound(latest, this.nodes.length);
    this.begun = round;
    const by = `${this.host.name}/${this.host.random("failover").uint32()}`;
    const fenced = await this.fence(round, by);
    const candidates = fenced.filter((status) => this.mayLead(status, request));
    const needed = this.needed(request, candidates);
    if (candidates.length < needed) {
      this.host.recorder?.decided("successor", "missing", { promised: candidates.length, needed });
      throw refusal("too-few-nodes", `${candidates.length} nodes with data have promised; it takes ${needed}`);
    }
    const best = this.choose(candidates);
    const { subject, forced = false } = request;
    const wanted = candidates.find(({ node }) => node === subject);
    if (subject !== undefined && wanted === undefined) throw refusal("unreachable", `${subject} has not promised`);
    const behind = wanted !== undefined && comparePositions(positionOf(wanted), positionOf(best)) < 0;
    // The old primary is fenced, so somebody must lead, even if it is not the node that was asked for.
    const chosen = wanted === undefined || (behind && !forced) ? best : wanted;
    this.host.recorder?.decided("successor", "chosen", {
      node: chosen.node,
      logs: candidates.map(({ node, lastEpoch, lastLsn }) => `${node}:${lastEpoch}/${lastLsn}`).join(" "),
      needed,
      nodes: this.nodes.length,
      wanted: subject,
      forced: forced || undefined,
    });
    await this.promote(chosen.node, round, by);
    if (behind && !forced) {
      throw refusal("not-most-advanced", `${best.node} is more advanced than ${subject}, and leads now`);
    }
    return chosen.node;
  }

  /** Makes a node replace all its data with a new copy, and waits until it has it. @throws OperationError */
  async resync(subject: string): Promise<void> {
    const { clock } = this.host;
    this.refuseWitness(subject);
    this.step("resync", subject);
    // The node has not been asked to change anything yet, so a missing answer is a definite failure.
    if ((await this.caller.copy(subject, COMMAND_TIMEOUT)) === undefined)
      throw refusal("no-answer", `${subject} does not answer`);
    const answer = await this.caller.command(subject, { ask: "resync" }, COMMAND_TIMEOUT);
    if (answer === undefined || answer.code === DISK_FAILED) throw unclear(subject, answer);
    if (!answer.done) throw refusal(answer.code, answer.reason);
    const since = clock.monotonic();
    while (clock.monotonic() - since < COPY_TIMEOUT) {
      await clock.sleep(CHECK_PERIOD);
      const now = await this.caller.copy(subject);
      // Compare with the copy that the node had when it accepted the request. A copy from an earlier resync may have
      // arrived just before that.
      if (now?.whole === true && now.copy !== answer.copy) return;
    }
    throw new OperationError("unknown", "not-copied", `${subject} still uses its former data; check again`);
  }

  /**
   * Returns how many nodes with data must promise, so that one of them has every change acknowledged in this mode.
   *
   * @param present the candidates that have answered
   */
  protected needed({ subject = "", forced = false }: FailoverRequest, present: readonly NodeStatus[] = []): number {
    const { standbys } = this.members;
    if (forced && (this.isPair || standbys.includes(subject))) return 1;
    // Either node of a pair may have run alone, and only the supervisors know which.
    if (this.isPair) return 2;
    // In full mode every node has each change, and in async mode nothing is promised.
    if (this.sync !== "semi") return 1;
    // The primary and a replica at another site have each change, so any set that lacks only nodes of one site has it.
    const voters = this.nodes.filter((node) => !standbys.includes(node));
    const missing = voters.filter((node) => !present.some((each) => each.node === node));
    const site = listSite(this.config, missing[0] ?? "");
    return Math.max(
      1,
      voters.length - (missing.every((node) => site.includes(node)) ? Math.max(1, missing.length) : 1),
    );
  }

  /**
   * Returns the most advanced node: the one that has reached the highest epoch, and among those the one with the
   * longest log. A longer log alone does not count.
   */
  protected choose(candidates: readonly NodeStatus[]): NodeStatus {
    return candidates.reduce((best, next) => (compareCandidates(next, best) > 0 ? next : best));
  }

  /** Refuses requests that cannot succeed before anything is changed. */
  protected check(seen: readonly NodeStatus[], request: FailoverRequest): void {
    const { subject } = request;
    const status = seen.find(({ node }) => node === subject);
    if (subject !== undefined) {
      if (status === undefined) throw refusal("unreachable", `${subject} does not answer`);
      if (status.role === "primary") throw refusal("already-primary", `${subject} is the primary`);
      if (status.cluster === 0) throw refusal("no-data", `${subject} has no data`);
      if (status.copying || !status.whole) throw refusal("synchronising", `${subject} does not have all data yet`);
      if (!this.mayLead(status, request)) throw refusal("is-standby", `${subject} is a standby; use promote-anyway`);
    }
    const candidates = seen.filter((each) => this.mayLead(each, request));
    const [usable, needed] = [candidates.length, this.needed(request, candidates)];
    const isPossible = usable >= needed;
    this.host.recorder?.decided("failover", isPossible ? "admitted" : "refused", {
      nodesWithData: usable,
      needed,
      nodes: this.nodes.length,
      sync: this.sync,
    });
    if (!isPossible) {
      throw refusal("too-few-nodes", `${usable} nodes with data answer; it takes ${needed}`);
    }
  }

  private refuseWitness(subject = ""): void {
    if (this.members.witnesses.includes(subject))
      throw refusal("is-witness", `${subject} is a witness, and holds no data`);
  }

  private async fence(epoch: number, by: string): Promise<NodeStatus[]> {
    const answers = await Promise.all(
      this.nodes.map((node) => {
        this.step("fence", node);
        return this.caller.command(node, { ask: "promise", epoch, by }, COMMAND_TIMEOUT);
      }),
    );
    return answers.flatMap((answer) => (answer?.done === true ? [answer.status] : []));
  }

  /** @param terms with `alone`, the new primary does not wait for a missing standby */
  protected async promote(node: string, promised: number, by: string, terms?: { readonly alone: true }): Promise<void> {
    this.step("promote", node);
    const answer = await this.caller.command(node, { ask: "promote", promised, by, ...terms }, COMMAND_TIMEOUT);
    if (answer === undefined || answer.code === DISK_FAILED) throw unclear(node, answer);
    if (!answer.done) throw refusal(answer.code, answer.reason);
  }

  protected step(step: string, subject: string): void {
    trace(this.host, { kind: "operator-step", step, subject });
  }
}

/**
 * Returns a positive number if `a` is the better node to promote. Between equally advanced nodes, it prefers a node
 * whose data no operator has asked to replace.
 */
export function compareCandidates(a: NodeStatus, b: NodeStatus): number {
  return comparePositions(positionOf(a), positionOf(b)) || Number(b.renewing === true) - Number(a.renewing === true);
}

function positionOf({ lastEpoch, lastLsn }: NodeStatus): { readonly epoch: number; readonly lsn: number } {
  return { epoch: lastEpoch, lsn: lastLsn };
}

export function refusal(code: string, message: string): OperationError {
  return new OperationError("failed", code, message);
}

function unclear(node: string, answer: ControlAnswer | undefined): OperationError {
  if (answer !== undefined) return new OperationError("unknown", answer.code, `${node}: ${answer.reason}; check again`);
  return new OperationError("unknown", "no-answer", `${node} has not answered; check again`);
}

/** An operator who treats all replicas as equal and promotes the first one that answers. */
export class AnyReplica extends Failover {
  protected override needed(): number {
    return 1;
  }

  protected override choose(candidates: readonly NodeStatus[]): NodeStatus {
    return candidates[0] as NodeStatus;
  }
}
