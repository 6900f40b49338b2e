import { partitionPoint } from "../host/partition-point.ts";
import { refuseAbove } from "./support/bound.ts";
import { describeKey, describeValue } from "./support/describe-value.ts";
import type { HistoryValue, Operation } from "./history.ts";
import { Origins, type Origin } from "./origins.ts";
import { isAnswer, isChange, leftBy, registersOf } from "./registers.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "./support/violation-log.ts";
import { required } from "./support/lookup.ts";

/**
 * The guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994, section 3. Each
 * process is a session.
 */
export const SESSION_GUARANTEES = [
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
] as const;

export type SessionGuarantee = (typeof SESSION_GUARANTEES)[number];

export interface SessionOptions extends ReportOptions {
  /** The guarantees to check. Default: all four. */
  readonly guarantees?: readonly SessionGuarantee[] | undefined;
  /** The value of every register before its first write. Default: null. */
  readonly initial?: HistoryValue | undefined;
  /**
   * Whether the position of a read is exactly that of the state it was answered from. If so, the read must return the
   * newest value up to that position. If not, the position is only an upper bound of that state. Default: false.
   */
  readonly exactPositions?: boolean | undefined;
}

/** The maximum number of registers remembered for all sessions together. */
const MAX_FRONTIERS = 4_000_000;
/** The maximum number of operations that sessions may take over from one another. */
const MAX_FOLLOWED = 100_000_000;

/**
 * Checks the session guarantees of registers. Of two writes to one key, the one with the lower position came first. If
 * a position is unknown, the write that completed before the other was invoked came first. Concurrent writes have no
 * order and prove no violation. If several writes can explain a read, the newest one counts.
 *
 * Kinds of violation are the names of the guarantees. Monotonic writes and writes-follow-reads are violated in two
 * ways: positions contradict the order of a session, or an observer read the later write of a session and afterwards
 * missed an earlier one, or missed a value that the session had read before. The second way assumes monotonic reads, so
 * it is checked only if those are promised too. The kind "contradicted-position" is a read whose value does not match
 * its position.
 *
 * The time is O(n log n) in the length of the history, plus the operations that sessions see of one another.
 *
 * @throws BoundError if sessions see too many operations of one another
 */
export function checkSessionGuarantees(operations: readonly Operation[], options: SessionOptions = {}): CountedResult {
  const log = new ViolationLog(options);
  const guarantees = new Set(options.guarantees ?? SESSION_GUARANTEES);
  const changes: Operation[] = [];
  const seen: (Origin | undefined)[] = [];
  const numbers = new Map<Operation, number>();
  for (const register of registersOf(operations).values()) {
    const origins = new Origins(register, options.initial);
    const positions = new Positions(register, options.exactPositions ?? false);
    for (const operation of register) {
      const origin = isAnswer(operation) ? origins.of(operation) : undefined;
      numbers.set(operation, changes.length);
      changes.push(operation);
      seen.push(origin);
      if (origin !== undefined) positions.corroborate(operation, origin, log);
    }
  }
  const byInvocation = changes.map((_, at) => at).sort((a, b) => (changes[a]?.index ?? 0) - (changes[b]?.index ?? 0));
  const sessions = new Map<number, Session>();
  const sessionOf = (process: number): Session => {
    let session = sessions.get(process);
    if (session === undefined) sessions.set(process, (session = new Session()));
    return session;
  };
  // Collect the logs of all sessions first, because a read can return a change that was invoked after the read.
  // `places` holds the position of each change in the log of its session.
  const places = new Map<Operation, number>();
  for (const at of byInvocation) {
    const operation = changes[at] as Operation;
    const session = sessionOf(operation.process);
    if (isChange(operation)) places.set(operation, session.log.length);
    if (isChange(operation) && operation.outcome === "ok") session.log.push({ change: operation, by: operation });
    const change = seen[at]?.change;
    if (change !== undefined) session.log.push({ change, by: operation });
  }
  const judge = new SessionJudge(sessions, places, guarantees, log);
  for (const at of byInvocation) {
    const operation = changes[at] as Operation;
    const origin = seen[at];
    if (origin !== undefined) judge.read(operation, origin);
    else if (isChange(operation)) judge.change(operation);
  }
  return log.result();
}

/** A change that a session made or read. */
interface Noted {
  readonly change: Operation;
  /** The operation of this session: the change itself, or the read that returned it. */
  readonly by: Operation;
  /** For a change taken over from another session: the later change of that session which was read. */
  readonly later?: Operation | undefined;
}

/**
 * A summary of changes to one key. It keeps only what is needed to tell whether a value is certainly older than one of
 * them.
 */
class Frontier {
  protected highest: Noted | undefined;
  protected latest: Noted | undefined;
  protected latestUnplaced: Noted | undefined;

  add(noted: Noted): void {
    const { start, position } = noted.change;
    if (this.latest === undefined || start > this.latest.change.start) this.latest = noted;
    if (position === undefined) {
      if (this.latestUnplaced === undefined || start > this.latestUnplaced.change.start) this.latestUnplaced = noted;
    } else if (position > this.highestPosition()) this.highest = noted;
  }

  /** Returns a change that is newer than every candidate origin of the value read. */
  newerThan(read: Operation, { position, end }: Origin): Noted | undefined {
    if ((position ?? read.position ?? Infinity) < this.highestPosition()) return this.highest;
    const latest = position === undefined ? this.latest : this.latestUnplaced;
    return latest !== undefined && end < latest.change.start ? latest : undefined;
  }

  /** Returns an earlier change that has a higher position than this one. */
  above({ position }: Operation): Noted | undefined {
    return position !== undefined && position < this.highestPosition() ? this.highest : undefined;
  }

  protected highestPosition(): number {
    return this.highest?.change.position ?? -Infinity;
  }
}

class Session {
  /** The changes that the session made and read, in order. */
  readonly log: Noted[] = [];
  /** For each guarantee and key: the changes that later reads must not miss. */
  readonly required = new Map<SessionGuarantee, Map<string, Frontier>>();
  /** For each other session: how many entries of its log have been taken over. */
  readonly followed = new Map<number, number>();
}

class SessionJudge {
  protected readonly sessions: ReadonlyMap<number, Session>;
  protected readonly places: ReadonlyMap<Operation, number>;
  protected readonly guarantees: ReadonlySet<SessionGuarantee>;
  protected readonly log: ViolationLog;
  protected frontiers = 0;
  protected steps = 0;

  constructor(
    sessions: ReadonlyMap<number, Session>,
    places: ReadonlyMap<Operation, number>,
    guarantees: ReadonlySet<SessionGuarantee>,
    log: ViolationLog,
  ) {
    this.sessions = sessions;
    this.places = places;
    this.guarantees = guarantees;
    this.log = log;
  }

  read(read: Operation, origin: Origin): void {
    const session = this.sessions.get(read.process) as Session;
    for (const guarantee of SESSION_GUARANTEES) {
      const newer = session.required
        .get(guarantee)
        ?.get(read.key ?? "")
        ?.newerThan(read, origin);
      if (newer !== undefined) this.reportRead(guarantee, read, newer);
    }
    const { change } = origin;
    if (change === undefined) return;
    this.require(session, "monotonic-reads", { change, by: read });
    if (change.process !== read.process && this.guarantees.has("monotonic-reads")) this.follow(session, read, change);
  }

  change(change: Operation): void {
    const session = this.sessions.get(change.process) as Session;
    const earlier = session.required
      .get("read-your-writes")
      ?.get(change.key ?? "")
      ?.above(change);
    if (earlier !== undefined) this.reportPositions("monotonic-writes", change, earlier);
    const seen = session.required
      .get("monotonic-reads")
      ?.get(change.key ?? "")
      ?.above(change);
    if (seen !== undefined) this.reportPositions("writes-follow-reads", change, seen);
    if (change.outcome === "ok") this.require(session, "read-your-writes", { change, by: change });
  }

  /**
   * Takes over the log of the session that wrote the value, up to that write. A session that has read the write must
   * also see everything that the writing session had written and read before.
   */
  protected follow(session: Session, read: Operation, later: Operation): void {
    const { log } = this.sessions.get(later.process) as Session;
    const end = this.places.get(later) ?? 0;
    const begin = session.followed.get(later.process) ?? 0;
    if (end <= begin) return;
    session.followed.set(later.process, end);
    this.steps += end - begin;
    refuseAbove("operations that sessions see of one another", this.steps, MAX_FOLLOWED);
    for (const { change, by } of log.slice(begin, end)) {
      this.require(session, change === by ? "monotonic-writes" : "writes-follow-reads", { change, by: read, later });
    }
  }

  protected require(session: Session, guarantee: SessionGuarantee, noted: Noted): void {
    let keys = session.required.get(guarantee);
    if (keys === undefined) session.required.set(guarantee, (keys = new Map<string, Frontier>()));
    const key = noted.change.key ?? "";
    let frontier = keys.get(key);
    if (frontier === undefined) {
      keys.set(key, (frontier = new Frontier()));
      refuseAbove("registers that sessions have seen", ++this.frontiers, MAX_FRONTIERS);
    }
    frontier.add(noted);
  }

  protected reportRead(guarantee: SessionGuarantee, read: Operation, { change, by, later }: Noted): void {
    if (!this.guarantees.has(guarantee)) return;
    this.log.add(guarantee, () => ({
      operations: [read, by, ...(by === change ? [] : [change]), ...(later === undefined ? [] : [later])].map(
        ({ index }) => index,
      ),
      message: {
        id: `anomaly-${guarantee}`,
        params: {
          process: read.process,
          key: describeKey(read.key),
          value: describeValue(read.value),
          time: read.invoked,
          newer: describeValue(leftBy(change)),
          since: by.invoked,
          ...(later === undefined
            ? {}
            : { writer: later.process, later: describeValue(leftBy(later)), laterKey: describeKey(later.key) }),
        },
      },
    }));
  }

  protected reportPositions(guarantee: SessionGuarantee, change: Operation, { change: earlier, by }: Noted): void {
    if (!this.guarantees.has(guarantee)) return;
    this.log.add(guarantee, () => ({
      operations: [change.index, by.index, ...(by === earlier ? [] : [earlier.index])],
      message: {
        id: `anomaly-${guarantee}-position`,
        params: {
          process: change.process,
          key: describeKey(change.key),
          value: describeValue(leftBy(change)),
          time: change.invoked,
          position: positionOf(change),
          newer: describeValue(leftBy(earlier)),
          since: by.invoked,
          newerPosition: positionOf(earlier),
        },
      },
    }));
  }
}

function positionOf({ position }: Operation): number {
  return required(position, "the position of an operation that it has compared by position");
}

/** The acknowledged changes of a register, sorted by position. */
class Positions {
  protected readonly changes: readonly Operation[];
  protected readonly exact: boolean;

  constructor(register: readonly Operation[], exact: boolean) {
    this.exact = exact;
    this.changes = register
      .filter((change) => isChange(change) && change.outcome === "ok" && change.position !== undefined)
      .sort((a, b) => positionOf(a) - positionOf(b));
  }

  /** Checks that the value of a read matches the position of the read. */
  corroborate(read: Operation, { change, position }: Origin, log: ViolationLog): void {
    if (read.position === undefined || position === undefined) return;
    const latest = this.exact ? this.upTo(read.position) : undefined;
    const missed = latest !== undefined && (latest.position ?? -Infinity) > position ? latest : undefined;
    const ahead = change !== undefined && position > read.position ? change : undefined;
    const against = ahead ?? missed;
    if (against === undefined) return;
    log.add("contradicted-position", () => ({
      operations: [read.index, against.index],
      message: {
        id: ahead === undefined ? "anomaly-contradicted-position" : "anomaly-contradicted-position-ahead",
        params: {
          process: read.process,
          key: describeKey(read.key),
          value: describeValue(read.value),
          time: read.invoked,
          position: positionOf(read),
          writer: against.process,
          written: describeValue(leftBy(against)),
          writtenPosition: positionOf(against),
        },
      },
    }));
  }

  protected upTo(position: number): Operation | undefined {
    return this.changes[partitionPoint(this.changes, (change) => (change.position ?? Infinity) <= position) - 1];
  }
}
