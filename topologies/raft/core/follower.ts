import { RAFT_MARKS } from "./marks.ts";
import { isVoter } from "./configuration.ts";
import type { Entry, LogPosition } from "./entry.ts";
import { RaftSafetyError } from "./errors.ts";
import type { AppendRequest, Heartbeat, Message, SnapshotMessage } from "./messages.ts";
import type { DropReason, RaftRole } from "./ready.ts";
import { RoleState, type ElectionTimer } from "./role-state.ts";

/** Appends the leader's entries, and starts an election when the leader falls silent. */
export class Follower extends RoleState {
  readonly role: RaftRole = "follower";
  /** Ticks since this node last heard a leader or granted a vote. */
  private elapsed = 0;
  private timeout = 0;
  /** Whether the timeout follows from the setting `firstCampaign`. */
  private isFirstTimeout = false;

  start(): void {
    const { settings, now, random } = this.core;
    const { firstCampaign, electionTicks } = settings;
    this.restartTimeout();
    if (firstCampaign === undefined || now > 0) return;
    const half = electionTicks >> 1;
    // An early node does not take the shortest timeout, because nodes that have only just started may refuse to vote.
    this.timeout = electionTicks + (firstCampaign === "early" ? half >> 1 : half + random.below(half));
    this.isFirstTimeout = true;
  }

  tick(): void {
    this.elapsed++;
    if (this.elapsed < this.timeout) return;
    this.restartTimeout();
    if (this.mayCampaign()) this.core.campaign("election-timeout");
  }

  override electionTimer(): ElectionTimer | undefined {
    return this.mayCampaign() ? { elapsed: this.elapsed, timeout: this.timeout } : undefined;
  }

  override nextEffectiveTick(): number {
    return this.timeout - this.elapsed;
  }

  step(message: Message): DropReason | undefined {
    switch (message.kind) {
      case "append-request":
        this.hear(message.from);
        this.append(message);
        return undefined;
      case "heartbeat":
        this.hear(message.from);
        this.answerHeartbeat(message);
        return undefined;
      case "snapshot":
        this.hear(message.from);
        this.install(message);
        return undefined;
      case "timeout-now":
        if (!this.mayCampaign()) return "unexpected";
        this.core.campaign("transfer");
        return undefined;
      case "read-response":
        // A read from before this node's restart has no caller any more.
        if (!this.isOwnRead(message.context)) return "unexpected";
        this.core.outbox.readStates.push({ context: message.context, index: message.index });
        return undefined;
      default:
        return "unexpected";
    }
  }

  /** Asks the leader for a read index. @returns false if no leader is known */
  requestRead(context: number): boolean {
    const { core } = this;
    if (core.leader === undefined) return false;
    core.send({ kind: "read-request", from: core.id, to: core.leader, term: core.term, context });
    return true;
  }

  /** Restarts the election timeout after a vote, to give the candidate time to win. */
  restartTimeout(): void {
    this.elapsed = 0;
    this.timeout = this.drawTimeout();
    this.isFirstTimeout = false;
  }

  /**
   * Reports whether this node may start an election. It may if it is a voter in the latest configuration of its log,
   * committed or not, or in the latest committed one (dissertation 4.2.2). A node whose removal is not committed may be
   * the only one left whose log has that entry. The others would need its vote, but it cannot vote for their shorter
   * logs.
   */
  protected mayCampaign(): boolean {
    const { id, log } = this.core;
    return isVoter(log.configuration.configuration, id) || isVoter(log.committedConfiguration.configuration, id);
  }

  private isOwnRead(context: number): boolean {
    return this.core.ownsContext(context);
  }

  private hear(leader: string): void {
    // A late node that kept its timeout would be slow to replace this leader.
    if (this.isFirstTimeout) this.restartTimeout();
    this.elapsed = 0;
    this.core.heardLeader(leader);
  }

  private append(request: AppendRequest): void {
    const { from, prevIndex, prevTerm, entries, commit } = request;
    const { log } = this.core;
    const last = prevIndex + entries.length;
    if (last < log.commit) {
      this.recordAppend(request, "skipped");
      this.accept(from, log.commit);
    } else if (prevIndex < log.commit) {
      // Committed entries are the same in every log, and may already be compacted here.
      this.checkCommitted(entries[log.commit - prevIndex - 1] as Entry);
      this.recordAppend(request, "accepted");
      this.take(entries.slice(log.commit - prevIndex));
      this.learnCommit(this.commitKnown(commit, last), commit, last);
      this.accept(from, last);
    } else if (log.matches(prevIndex, prevTerm)) {
      this.recordAppend(request, "accepted");
      this.take(entries);
      this.learnCommit(this.commitKnown(commit, last), commit, last);
      this.accept(from, last);
    } else {
      this.recordAppend(request, "refused");
      this.refuse(from, prevIndex, log.agreementHint(prevIndex, prevTerm));
    }
  }

  private recordAppend({ from, prevIndex, prevTerm, entries }: AppendRequest, outcome: string): void {
    const { recorder, log } = this.core;
    // Do not record a request that carries only the commit index, unless it was refused.
    if (entries.length === 0 && outcome !== "refused") return;
    recorder?.decided("entries", outcome, {
      from,
      prevIndex,
      index: prevIndex + entries.length,
      prevTerm,
      ownPrevTerm: log.termAt(prevIndex) ?? "none",
      ownLastIndex: log.lastIndex,
      commit: log.commit,
    });
  }

  /**
   * @param matched the last index at which this message proves that the log matches the leader's; undefined if the
   *   message proves nothing
   */
  private learnCommit(index: number, leaderCommit: number, matched?: number): void {
    const { recorder, log, term } = this.core;
    const before = log.commit;
    log.commitTo(index);
    if (log.commit === before) return;
    recorder?.decided("commit", "learned", {
      index: log.commit,
      before,
      leaderCommit,
      matched,
      entryTerm: log.termAt(log.commit),
      term,
    });
  }

  /** @throws RaftSafetyError if the leader has a different entry where this log has a committed one */
  private checkCommitted({ index, term }: Entry): void {
    const { log } = this.core;
    if (log.matches(index, term)) return;
    const own = log.termAt(index) as number;
    throw new RaftSafetyError(
      `entry ${index} of term ${own} is committed, but the leader has one of term ${term} there`,
    );
  }

  /** Appends entries that follow an existing one, and truncates the log first if it conflicts with them. */
  private take(entries: readonly Entry[]): void {
    const { log, durability } = this.core;
    let at = log.firstMissing(entries);
    const first = entries[at];
    if (first === undefined) return;
    if (first.index <= log.lastIndex) {
      this.core.reached(RAFT_MARKS.suffixTruncated);
      if (log.configuration.index >= first.index) this.core.reached(RAFT_MARKS.configurationRolledBack);
      this.core.recorder?.decided("log", "truncated", {
        index: first.index,
        lastIndex: log.lastIndex,
        ownTerm: log.termAt(first.index),
        leaderTerm: first.term,
        commit: log.commit,
      });
      log.truncateAfter(first.index - 1);
      durability.truncated(first.index - 1);
    }
    for (; at < entries.length; at++) log.append(entries[at] as Entry);
  }

  /**
   * Returns the index up to which entries are known to be committed.
   *
   * @param last the last entry known to match the leader's log; entries after it may come from another leader
   */
  private commitKnown(commit: number, last: number): number {
    return Math.min(commit, last);
  }

  private accept(to: string, index: number): void {
    const { core } = this;
    const { id: from, term } = core;
    // Send this only after the entries are durable: the leader counts this copy when it commits and acknowledges them.
    const kind = "append-response";
    core.sendDurable({ kind, from, to, term, accepted: true, index, hintIndex: 0, hintTerm: 0 });
  }

  private refuse(to: string, index: number, { index: hintIndex, term: hintTerm }: LogPosition): void {
    const { id: from, term } = this.core;
    this.core.send({ kind: "append-response", from, to, term, accepted: false, index, hintIndex, hintTerm });
  }

  private answerHeartbeat({ from: to, commit, round }: Heartbeat): void {
    const { core } = this;
    // The leader sends at most this follower's match index, so all these entries are in this log.
    this.learnCommit(commit, commit);
    core.send({ kind: "heartbeat-response", from: core.id, to, term: core.term, round });
  }

  private install({ from, index, indexTerm, configuration }: SnapshotMessage): void {
    const { core } = this;
    const { log } = core;
    if (index < log.lastIndex) core.reached(RAFT_MARKS.snapshotAtLongerLog);
    const record = (outcome: string): void =>
      core.recorder?.decided("snapshot", outcome, {
        from,
        index,
        term: indexTerm,
        ownTerm: log.termAt(index) ?? "none",
        lastIndex: log.lastIndex,
        commit: log.commit,
      });
    if (!this.isNewerSnapshot(index)) {
      record("ignored");
      core.reached(RAFT_MARKS.outdatedSnapshot);
      this.accept(from, log.commit);
    } else if (log.matches(index, indexTerm)) {
      // The log already has every entry of the snapshot, and perhaps later ones that were acknowledged: keep it.
      record("covered");
      log.commitTo(index);
      this.accept(from, index);
    } else {
      record("accepted");
      core.restore({ index, term: indexTerm, configuration });
      this.accept(from, index);
    }
  }

  /**
   * Reports whether a snapshot goes beyond what is committed here. An older one would undo entries that were applied
   * since.
   */
  protected isNewerSnapshot(index: number): boolean {
    return index > this.core.log.commit;
  }
}
