/**
 * Spreads the leaders of the groups over the nodes. A leader does most of its group's work, so a node that leads more
 * groups than the others limits the whole cluster. Safety does not depend on the balancer, which only asks for Raft's
 * own transfer of leadership. It stores nothing: a new leader of the coordinator's group begins by watching.
 */
import type { Host } from "../../../host/host.ts";
import type { NodeReports } from "../node-report.ts";
import { type GroupLeader, type LeaderMove, planLeaderMoves } from "./leader-plan.ts";
import type { ShardMapStore } from "./shard-map-store.ts";

/** In this many rounds in a row, a group must have had the same leader, and a node must have been able to take over. */
const STEADY_ROUNDS = 3;
/** A transfer has failed if another node leads the group within this many rounds. */
const PROBATION_ROUNDS = 120;
/** A node gets no group for this many rounds after a failed transfer, and for twice as many after each further one. */
const MIN_BACKOFF_ROUNDS = 20;
const MAX_BACKOFF_ROUNDS = 640;

/** Polls the nodes and requests transfers whenever this node leads the coordinator's group, until the node stops. */
export async function balanceLeaders(host: Host, mapStore: ShardMapStore, leads: () => boolean): Promise<void> {
  let balancer: LeaderBalancer | undefined;
  for (; !host.stop.requested; await host.clock.sleep(mapStore.reportTimeout)) {
    if (!leads()) {
      balancer = undefined;
      continue;
    }
    balancer ??= new LeaderBalancer();
    const moves = balancer.advise(await mapStore.collectReports("leaders"));
    if (leads()) await Promise.all(moves.map((move) => mapStore.moveLeader(move)));
  }
}

/**
 * Chooses transfers from one round of reports after another. Each transfer holds up a group's writes, and so does each
 * failure of a leader, so groups go only to nodes that have been steady, and ever more rarely to one that loses them.
 */
export class LeaderBalancer {
  private round = 0;
  /** The leaders of the last rounds, oldest first. */
  private recent: (readonly GroupLeader[])[] = [];
  /** The last transfer of each group, until it has failed or has lasted. */
  private readonly probations = new Map<number, { readonly to: string; readonly until: number }>();
  private readonly backoffs = new Map<string, { readonly rounds: number; readonly until: number }>();

  advise(reports: NodeReports): LeaderMove[] {
    this.round++;
    const leaders = findLeaders(reports);
    this.recent = [...this.recent, leaders].slice(-STEADY_ROUNDS);
    for (const leader of leaders) this.judgeProbation(leader);
    const moves = planLeaderMoves(
      leaders.map((leader) => ({
        ...leader,
        successors: leader.successors.filter((node) => this.isSteady(leader, node) && !this.isBackedOff(node)),
      })),
    );
    for (const { group, to } of moves) this.probations.set(group, { to, until: this.round + PROBATION_ROUNDS });
    return moves;
  }

  private isSteady({ group, term }: GroupLeader, successor: string): boolean {
    const isSame = (earlier: GroupLeader): boolean =>
      earlier.group === group && earlier.term === term && earlier.successors.includes(successor);
    return this.recent.filter((leaders) => leaders.some(isSame)).length === STEADY_ROUNDS;
  }

  private isBackedOff(node: string): boolean {
    return this.round < (this.backoffs.get(node)?.until ?? 0);
  }

  private judgeProbation({ group, node }: GroupLeader): void {
    const probation = this.probations.get(group);
    if (probation === undefined || (node === probation.to && this.round < probation.until)) return;
    this.probations.delete(group);
    // A node that fails loses all its groups, which must count as one failure.
    if (this.isBackedOff(probation.to)) return;
    if (node === probation.to) {
      this.backoffs.delete(node);
      return;
    }
    const doubled = 2 * (this.backoffs.get(probation.to)?.rounds ?? 0);
    const rounds = Math.min(MAX_BACKOFF_ROUNDS, Math.max(MIN_BACKOFF_ROUNDS, doubled));
    this.backoffs.set(probation.to, { rounds, until: this.round + rounds });
  }
}

/** Returns the leader of each group's latest term, with those successors that have reported a healthy replica. */
function findLeaders(reports: NodeReports): GroupLeader[] {
  const replicas = [...reports].flatMap(([node, own]) => own.map((replica) => ({ ...replica, node })));
  return replicas
    .filter(({ leads }) => leads)
    .flatMap(({ group, term, node, successors }) => {
      const members = replicas.filter((replica) => replica.group === group);
      // A leader that is cut off from its group may not know yet that it has been replaced.
      if (members.some((member) => member.term > term)) return [];
      const healthy = members.filter(({ isHealthy }) => isHealthy).map((member) => member.node);
      return [{ group, term, node, successors: successors.filter((successor) => healthy.includes(successor)) }];
    });
}
