import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import { MILLISECOND, SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import { CLIENT_PORT } from "../../protocol.ts";
import { KnownLeader } from "../../raft/group/known-leader.ts";
import type { GroupMembers } from "../group-members.ts";
import type { Route } from "../route-table.ts";
import { ShardProtocol, type ShardReply, type ShardRequest } from "../shard-protocol.ts";

/** How long to wait for one node. After that, another node may be the leader. */
const ATTEMPT_TIMEOUT: Duration = SECOND;
/** Pause before the next attempt, so that a new leader has time to take over. */
const PAUSE: Duration = 20 * MILLISECOND;

/** Refusals that hold for the whole group: another node would answer the same. */
const BY_GROUP: ReadonlySet<string> = new Set([
  "mismatch",
  "overdrawn",
  "out-of-range",
  "bad-request",
  "not-owner",
  "old-route",
  "moving",
  "not-tracked",
  "not-frozen",
  "locked",
  "given-up",
  "session-expired",
  "session-stale",
]);

/** The result of a request to a group. */
export interface GroupAnswer {
  readonly reply: ShardReply;
  /** The host that answered, if any. */
  readonly node: string | undefined;
  /** Whether an earlier attempt may have been carried out, or still may be. */
  readonly maybeApplied: boolean;
}

/** What a client knows about a group's nodes. */
interface Seen {
  /** The hosts of its nodes. */
  readonly hosts: readonly string[];
  readonly leader: KnownLeader;
  /** Whether the leader is never looked up again. */
  fixed: boolean;
}

/**
 * Sends requests to groups. Remembers each group's leader, follows the hints of other nodes, and tries the nodes in turn if there
 * is no hint. Repeats a request until it is answered; commands that must run only once carry an {@link Origin} by which groups
 * recognise them.
 */
export class GroupCaller {
  private readonly host: Host;
  private readonly hostsOf: (group: number) => readonly string[];
  private readonly membersOf: (group: number) => Pick<GroupMembers, "leadingHost">;
  private readonly isFixed: boolean;
  private readonly learn: (routes: readonly Route[]) => boolean;
  private readonly protocol = new ShardProtocol();
  private readonly seen = new Map<number, Seen>();

  /**
   * @param hostsOf the hosts of a group's nodes
   * @param membersOf finds out who leads a group
   * @param isFixed whether the first node that answers for a group is taken for its leader for ever
   * @param learn takes routes that a node knows. Returns whether some were new: then the request may be for another group
   */
  constructor(
    host: Host,
    hostsOf: (group: number) => readonly string[],
    membersOf: (group: number) => Pick<GroupMembers, "leadingHost">,
    isFixed = false,
    learn: (routes: readonly Route[]) => boolean = () => false,
  ) {
    this.host = host;
    this.hostsOf = hostsOf;
    this.membersOf = membersOf;
    this.isFixed = isFixed;
    this.learn = learn;
  }

  /**
   * Repeats the request until the group answers or time is up.
   *
   * @param replica asks a node other than the leader first: the one with this index, modulo their number
   */
  async ask(group: number, ask: ShardRequest["ask"], until: MonotonicTime, replica?: number): Promise<GroupAnswer> {
    const { host } = this;
    const seen = this.seenOf(group);
    const { hosts, leader } = seen;
    const isOver = (): boolean => until - host.clock.monotonic() <= PAUSE;
    let maybeApplied = false;
    let first = true;
    const others = Math.max(1, hosts.length - 1);
    for (let at = replica === undefined ? undefined : leader.index + 1 + (replica % others); ;) {
      if (!this.isFixed) leader.poll();
      const asked = (at ?? leader.index) % hosts.length;
      const node = hosts[asked] as string;
      const left = until - host.clock.monotonic();
      const relay = at !== undefined || leader.relays;
      const reply = await this.send(node, { group, relay, ask }, Math.max(1, Math.min(ATTEMPT_TIMEOUT, left)));
      if (reply.ok || reply.agreed || BY_GROUP.has(reply.code)) {
        seen.fixed ||= this.isFixed && at === undefined;
        return { reply, node, maybeApplied };
      }
      // Nobody leads the group, but this node knows that others own some ranges now.
      if (reply.routes !== undefined && this.learn(reply.routes)) {
        return { reply: { ...reply, code: "not-owner" }, node, maybeApplied };
      }
      if (at !== undefined) at++;
      // Reconsider after the first attempt even if time is up. Otherwise a client that has time for only one attempt would ask
      // the same silent node for ever.
      else if (asked === leader.index && !seen.fixed && (first || !isOver())) leader.reconsider(reply);
      first = false;
      // If an earlier attempt may have been carried out, a later refusal does not mean that nothing happened.
      if (isOver()) return { reply, node, maybeApplied: maybeApplied || reply.outcome === "unknown" };
      maybeApplied ||= reply.outcome === "unknown";
      await host.clock.sleep(PAUSE);
    }
  }

  private seenOf(group: number): Seen {
    let seen = this.seen.get(group);
    if (seen === undefined) {
      const hosts = this.hostsOf(group);
      const leader = new KnownLeader(this.host, hosts, () => this.membersOf(group).leadingHost());
      seen = { hosts, leader, fixed: false };
      this.seen.set(group, seen);
    }
    return seen;
  }

  /** Sends a request to one node, once. */
  async send(node: string, request: ShardRequest, deadline: Duration): Promise<ShardReply> {
    const { host, protocol } = this;
    const unanswered = { ok: false, agreed: false } as const;
    try {
      const bytes = protocol.encodeRequest(request);
      const reply = protocol.decodeReply(
        await host.net.request({ host: node, port: CLIENT_PORT }, bytes, { deadline }),
      );
      return reply ?? { ...unanswered, outcome: "unknown", code: "bad-reply", message: "it is no reply" };
    } catch (error) {
      if (!isNetworkError(error)) throw error;
      const { message } = error;
      if (isNetworkError(error, "ECONNREFUSED") || isNetworkError(error, "EHOSTUNREACH")) {
        return { ...unanswered, outcome: "failed", code: "unreachable", message };
      }
      const code = isNetworkError(error, "ETIMEDOUT") ? "timeout" : "connection-lost";
      return { ...unanswered, outcome: "unknown", code, message };
    }
  }
}
