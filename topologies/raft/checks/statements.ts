/** Judges what the members of a Raft group say and decide: see `topologies/checks/statements.ts`. */
import type { TraceEvent } from "../../../host/trace.ts";
import { ofStatements, reachedBy } from "../../checks/statements.ts";
import { StoredLogs } from "../../checks/stored-log.ts";
import type { Speaker, StepInvariant } from "../../definition/step-invariant.ts";
import type { Message } from "../core/messages.ts";
import type { RaftDriver, RaftStatement } from "../group/driver.ts";
import type { RaftNodeState } from "../node.ts";
import { majorityOf } from "./core-invariant.ts";

/** A follower confirms only what its disk has, and a candidate says exactly where its log ends. */
export const positionsAreStored = ofStatements<RaftStatement>("positions-are-stored", () => {
  const logs = new StoredLogs();
  return (statement, speaker) => {
    if (statement.kind !== "raft-sent") return undefined;
    const { message, driver } = statement;
    const { log } = driver.storage;
    // While the message waited for the disk, a later leader may have replaced the entries.
    if (message.term !== driver.core.term) return undefined;
    if (message.kind === "append-response" && message.accepted) return logs.overstated(message.index, log, speaker);
    if (message.kind !== "vote-request" || driver.core.role !== "candidate") return undefined;
    return logs.overstated(message.lastIndex, log, speaker) ?? logs.understated(message.lastIndex, log, speaker);
  };
});

/** Behind each election, commit, read and lease are messages from a majority of the voters. */
export const quorumsAreReal: StepInvariant = {
  name: "quorums-are-real",
  watch() {
    const logs = new StoredLogs();
    const recounts = new WeakMap<object, Recount>();
    return {
      witness(statement: RaftStatement, speaker) {
        const { driver } = statement as Partial<RaftStatement>;
        if (driver === undefined) return undefined;
        let recount = recounts.get(driver);
        if (recount === undefined) recounts.set(driver, (recount = new Recount(driver, speaker, logs)));
        return recount.take(statement);
      },
      // A lease may be used at any time, so check its heartbeat round even if no read follows in this run.
      check(nodes) {
        for (const [host, { core, driver }] of nodes as ReadonlyMap<string, RaftNodeState>) {
          if (core?.role !== "leader" || driver === undefined || driver.ended) continue;
          const { term, leaseRound: round } = core;
          if (recounts.get(driver)?.isAnswered(round) === false)
            return { kind: "invariant-round-unanswered", host, term, round };
        }
        return undefined;
      },
    };
  },
};

/** What a member has sent and received in one term. A "moment" is the sequence number of one of its statements. */
class TermMessages {
  readonly votes = new Set<string>();
  /** By member: the last entry that it has confirmed, and the latest round that it has answered. */
  readonly entries = new Map<string, number>();
  readonly answers = new Map<string, number>();
  /** When each round of heartbeats was sent. */
  readonly rounds = new Map<number, { readonly moment: number; readonly time: number }>();
  /** The moments of the requests for a read index, by asker and context. */
  readonly requests = new Map<string, number>();
  /** The latest round that a majority has answered. */
  round = 0;
  /** Whether the member has been the only voter in this term, so that its heartbeats needed no answers. */
  wasAlone = false;
  hasLed = false;
}

/** Counts the majorities of one running member from its messages, independently of the member's own counts. */
class Recount {
  private readonly driver: RaftDriver;
  private readonly speaker: Speaker;
  private readonly logs: StoredLogs;
  private messages = new TermMessages();
  private moment = 0;
  /** The moment at which each open read began. */
  private readonly reads = new Map<number, number>();
  /** Reads that began up to this moment are confirmed. */
  private confirmed = 0;
  /** When the voters may elect another leader at the earliest, by the member's own clock. */
  private leaseEnd = -Infinity;
  /** Term, commit index and voters at the last statement. */
  private term = 0;
  private commit = 0;
  private voters: readonly string[] = [];

  constructor(driver: RaftDriver, speaker: Speaker, logs: StoredLogs) {
    this.driver = driver;
    this.speaker = speaker;
    this.logs = logs;
  }

  isAnswered(round: number): boolean {
    return round <= this.messages.round || this.messages.wasAlone;
  }

  take(statement: RaftStatement): TraceEvent | undefined {
    const { term, commit, role, configuration } = this.driver.core;
    this.moment++;
    if (term !== this.term) this.messages = new TermMessages();
    this.term = term;
    const wrong = role === "leader" ? this.checkLeader(commit, configuration.voters) : undefined;
    this.commit = commit;
    this.voters = configuration.voters;
    if (wrong !== undefined) return wrong;
    if (statement.kind === "raft-sent") return this.sent(statement.message);
    if (statement.kind === "raft-read-served") return this.served(statement.read);
    if (statement.kind === "raft-received") this.received(statement.message);
    if (statement.kind === "raft-read-began") this.reads.set(statement.read, this.moment);
    return undefined;
  }

  private checkLeader(index: number, voters: readonly string[]): TraceEvent | undefined {
    const { messages, term, speaker, driver } = this;
    const { host } = speaker;
    const { id } = driver.core;
    if (voters !== this.voters || voters.length === 1) this.countRounds(voters);
    if (!messages.hasLed) {
      messages.hasLed = true;
      const votes = voters.filter((voter) => voter === id || messages.votes.has(voter)).length;
      if (votes < majorityOf(voters))
        return { kind: "invariant-too-few-votes", host, term, votes, voters: voters.length };
    }
    if (index <= this.commit) return undefined;
    const has = (voter: string): boolean =>
      index <= (voter === id ? this.logs.end(driver.storage.log, speaker) : (messages.entries.get(voter) ?? 0));
    const holders = voters.filter(has).length;
    // The voters may have changed just after the commit.
    if (holders >= majorityOf(voters) || this.voters.filter(has).length >= majorityOf(this.voters)) return undefined;
    return { kind: "invariant-commit-unconfirmed", host, index, holders, voters: voters.length };
  }

  private countRounds(voters: readonly string[]): void {
    const { messages, driver } = this;
    const roundOf = (voter: string): number =>
      voter === driver.core.id ? Infinity : (messages.answers.get(voter) ?? 0);
    const round = reachedBy(majorityOf(voters), voters, roundOf);
    const sent = round === Infinity ? { moment: this.moment, time: driver.now() } : messages.rounds.get(round);
    if (round === Infinity) messages.wasAlone = true;
    else while (messages.round < round) messages.rounds.delete(messages.round++);
    if (sent === undefined || sent.moment <= this.confirmed) return;
    const { electionTicks, tick } = driver.context.settings;
    this.confirmed = sent.moment;
    this.leaseEnd = sent.time + electionTicks * tick;
  }

  private received(message: Message): void {
    if (message.term !== this.term || message.to !== this.driver.core.id) return;
    const { votes, entries, answers, requests } = this.messages;
    const { from, to } = message;
    if (message.kind === "vote-response" && message.granted) votes.add(from);
    else if (message.kind === "append-response" && message.accepted)
      entries.set(from, Math.max(entries.get(from) ?? 0, message.index));
    else if (message.kind === "heartbeat-response" && message.round > (answers.get(from) ?? 0)) {
      answers.set(from, message.round);
      if (message.round > this.messages.round) this.countRounds(this.voters);
    } else if (message.kind === "read-request") requests.set(`${from} ${message.context}`, this.moment);
    else if (message.kind === "read-response")
      this.confirmed = Math.max(this.confirmed, takeFrom(requests, `${to} ${message.context}`));
  }

  private sent(message: Message): TraceEvent | undefined {
    if (message.term !== this.term) return undefined;
    const { moment, messages } = this;
    if (message.kind === "heartbeat" && !messages.rounds.has(message.round))
      messages.rounds.set(message.round, { moment, time: this.driver.now() });
    else if (message.kind === "read-request") messages.requests.set(`${message.from} ${message.context}`, moment);
    else if (message.kind === "read-response")
      return this.checkRead(takeFrom(messages.requests, `${message.to} ${message.context}`));
    return undefined;
  }

  private served(read: number): TraceEvent | undefined {
    const { driver } = this;
    const { reads: mode } = driver.context.settings;
    const began = takeFrom(this.reads, read);
    if (mode === "leader" || mode === "local" || (mode === "lease" && driver.now() < this.leaseEnd)) return undefined;
    return this.checkRead(began);
  }

  /** A majority must have answered a heartbeat that was sent after the read arrived (dissertation 6.4). */
  private checkRead(began: number): TraceEvent | undefined {
    const { confirmed, speaker, term } = this;
    return began <= confirmed ? undefined : { kind: "invariant-read-unconfirmed", host: speaker.host, term };
  }
}

function takeFrom<Key>(moments: Map<Key, number>, key: Key): number {
  const moment = moments.get(key) ?? 0;
  moments.delete(key);
  return moment;
}
