import type { TraceRecord } from "../../sim/trace.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { History } from "../facts/history.ts";
import { termAt, type LogState, type Sample } from "../facts/state-samples.ts";
import type { CellScene } from "./scene.ts";

/** The entries of a log from `first` on were lost. */
interface Loss {
  readonly log: LogState;
  readonly first: number;
  readonly pairsOf: PairsOf;
}

type PairsOf = (index: number, term: number | undefined) => readonly Pair[];

/** The max number of entries, from the end of a log, that are searched for the keys in focus. */
const MAX_SEARCH = 400;

/** A picture has room for at most this many cells in a row. */
const MAX_CELLS = 14;

/** One node's log over a run, with the entries that it lost. */
export class LogHistory {
  readonly states = new History<LogState>();
  private readonly losses = new History<Loss>();
  private readonly pairsAt: (moment: number) => PairsOf;
  private readonly fallBefore: (moment: number) => number;

  /**
   * @param pairsAt gives the content of the entries that the log has at a moment
   * @param fallBefore gives the last moment before another at which the node went down; -1 if it never did
   */
  constructor(pairsAt: (moment: number) => PairsOf, fallBefore: (moment: number) => number) {
    this.pairsAt = pairsAt;
    this.fallBefore = fallBefore;
  }

  extend(samples: readonly Sample<LogState>[], records: readonly TraceRecord[]): void {
    const { moments, values } = this.states;
    const known = values.length;
    this.states.extend(samples, records);
    for (let place = Math.max(1, known); place < values.length; place++) {
      const [log, next] = values.slice(place - 1, place + 1) as [LogState, LogState];
      let first = log.last + 1;
      while (first > log.first && lacks(next, first - 1, termAt(log, first - 1))) first--;
      if (first > log.last) continue;
      // Entries lost in a crash are noticed only at the next start, so the loss is dated back to the crash.
      const [before = 0, found = 0] = moments.slice(place - 1, place + 1);
      const fall = this.fallBefore(found);
      const moment = fall > before && first > log.synced ? fall : found;
      this.losses.set(moment, { log, first, pairsOf: this.pairsAt(before) });
    }
  }

  at(moment: number): LogMoment | undefined {
    const log = this.states.at(moment);
    if (log === undefined) return undefined;
    const since = this.states.since(moment);
    return { log, since, loss: this.losses.at(moment), pairsOf: this.pairsAt(since) };
  }
}

export interface LogMoment {
  readonly log: LogState;
  /** The moment at which the log was last seen to change. */
  readonly since: number;
  readonly loss: Loss | undefined;
  readonly pairsOf: PairsOf;
}

/**
 * Chooses the log indexes to draw, which are the same for all nodes of a group so that the logs can be compared.
 * Entries of the keys in focus come first, then the end of each log, then the latest entries.
 */
export function columnsOf(logs: readonly LogMoment[], keys: readonly string[]): number[] {
  const inFocus = new Set<number>();
  const search = (log: LogState, first: number, pairsOf: PairsOf): void => {
    const from = Math.max(first, log.last - MAX_SEARCH);
    for (let index = log.last, found = 0; index >= from && found < 2; index--) {
      if (!pairsOf(index, termAt(log, index)).some(({ key }) => keys.includes(key))) continue;
      inFocus.add(index);
      found++;
    }
  };
  if (keys.length > 0) {
    for (const { log, loss, pairsOf } of logs) {
      search(log, log.first, pairsOf);
      if (loss !== undefined) search(loss.log, loss.first, loss.pairsOf);
    }
  }
  const descending = (indexes: Iterable<number>): number[] => [...indexes].sort((one, other) => other - one);
  const ends = logs.flatMap(({ log, loss }) => [
    log.last,
    ...(loss && loss.log.last > log.last ? [loss.log.last] : []),
  ]);
  const last = Math.max(0, ...ends);
  const first = Math.min(...logs.flatMap(({ log, loss }) => [log.first, loss?.first ?? Infinity]));
  const tail = Array.from({ length: MAX_CELLS }, (_, back) => last - back);
  const all = new Set([...descending(inFocus).slice(0, 3), ...descending(ends), ...tail]);
  return [...all].filter((index) => index >= first).slice(0, MAX_CELLS);
}

/** A node's log and its current term. */
export interface LogInTerm {
  readonly log: LogState;
  readonly term: number;
  /** Returns the term of an entry that the log has trimmed after its commit; undefined if it never had that entry. */
  readonly termOfTrimmed: (index: number) => number | undefined;
}

/** What decides how the entries of a log are drawn, beyond the log itself. */
export interface LogContext {
  readonly keys: readonly string[];
  readonly commit: number | undefined;
  /** The leader with the latest term, if this is another node. */
  readonly leader: LogInTerm | undefined;
  /** Whether the power has failed since the log was last seen. */
  readonly lostPower: boolean;
  readonly isAcknowledged: (pair: Pair, index: number, term: number | undefined) => boolean | undefined;
}

export function cellAt({ log, loss, pairsOf }: LogMoment, index: number, context: LogContext): CellScene {
  const { keys, commit, leader, lostPower, isAcknowledged } = context;
  const cell = (state: CellScene["state"], term?: number, pairs: readonly Pair[] = []): CellScene => {
    const isThere = state === "unsynced" || state === "uncertain" || state === "durable";
    const inFocus = pairs.some(({ key }) => keys.includes(key));
    return {
      index,
      term,
      state,
      pairs,
      inFocus,
      acknowledged: pairs[0] && isAcknowledged(pairs[0], index, term),
      committed: isThere && index <= (commit ?? 0),
      replaces: isThere && wasLost,
    };
  };
  const isThere = index >= log.first && index <= log.last;
  const term = termAt(log, index);
  const isInLoss = loss !== undefined && index >= loss.first && index <= loss.log.last;
  // An entry that was lost and then fetched again is the same entry.
  const isBack = isInLoss && isThere && log !== loss.log && term !== undefined && term === termAt(loss.log, index);
  const wasLost = isInLoss && !isBack;
  if (wasLost && (index > log.last || log === loss.log)) {
    const lostTerm = termAt(loss.log, index);
    return cell("lost", lostTerm, loss.pairsOf(index, lostTerm));
  }
  if (!isThere) return cell(index > log.last ? "absent" : "trimmed");
  const kept = index <= log.synced ? "durable" : lostPower ? "uncertain" : "unsynced";
  return cell(isPassedOver(leader, index, term) ? "stranded" : kept, term, pairsOf(index, term));
}

/** Whether the node `by` is in a later term than an entry, and does not have that entry in its log. */
export function isPassedOver(by: LogInTerm | undefined, index: number, term: number | undefined): boolean {
  if (by === undefined || term === undefined || term >= by.term) return false;
  return index < by.log.first ? (by.termOfTrimmed(index) ?? term) !== term : lacks(by.log, index, term);
}

/** Whether a log ends before an entry, or has another one in its place. */
function lacks(log: LogState, index: number, term: number | undefined): boolean {
  return index > log.last || (index >= log.first && termAt(log, index) !== term);
}
