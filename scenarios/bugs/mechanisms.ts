/** A mechanism that a design needs, and that the evaluated document omits or leaves to a library. */
interface MechanismWith<Id extends string> {
  /** The message `mechanism-ID` says what it is. */
  readonly id: Id;
  /** The planted bugs that remove the mechanism. `faultline bugs ID` shows what breaks then. */
  readonly bugs: readonly string[];
  /** Whether a Raft library such as raft-rs or openraft supplies it. */
  readonly library?: true;
}

const own = <Id extends string>(id: Id, ...bugs: readonly string[]): MechanismWith<Id> => ({ id, bugs });
const supplied = <Id extends string>(id: Id, ...bugs: readonly string[]): MechanismWith<Id> => ({
  id,
  bugs,
  library: true,
});

/**
 * The mechanisms of each design: the facts behind statements about complexity, and the checklists of
 * docs/conclusions.md. They differ too much in size to be counted.
 */
export const MECHANISMS = {
  "shared-disk": [
    own("keep-tables", "SS-1", "SS-6"),
    own("fence-on-disk", "SS-9"),
    own("bound-staleness", "SS-10"),
    own("session-reads", "SS-11"),
    own("follow-primary", "SS-12"),
    own("bypass-caches", "SS-13"),
    own("tail-log", "SS-14"),
    own("complete-copies", "SS-15"),
  ],
  "wal-stream": [
    own("position-with-data", "PB-13"),
    own("apply-in-order", "PB-9"),
    own("retain-log", "PB-11"),
    own("sync-first", "PB-6"),
    own("hide-until-replicated", "PB-1", "PB-2"),
    own("never-degrade", "PB-3", "PB-4"),
    own("promote-most-advanced", "PB-12"),
    own("ask-after-restart", "PB-14"),
    own("find-divergence", "PB-8", "PB-5"),
    own("progress-by-epoch", "PB-7"),
    own("rewind", "PB-10"),
    own("session-reads", "PB-15"),
  ],
  raft: [
    // These three are the core of the protocol. Transcript tests cover them, instead of planted bugs.
    supplied("election-restriction"),
    supplied("log-matching"),
    supplied("commit-own-term"),
    supplied("one-vote", "RF-2"),
    supplied("terms-rise", "RF-3", "RF-21"),
    supplied("commit-rises", "RF-8"),
    supplied("membership", "RF-20", "RF-28"),
    supplied("read-index", "RF-14", "RF-11"),
    own("confirmed-reads", "RF-17"),
    own("check-quorum", "RF-22"),
    own("sync-first", "RF-4", "RF-5"),
    own("truncate-log", "RF-6"),
    own("damage-or-torn", "RF-10"),
    own("position-with-data", "RF-25"),
    own("log-until-durable", "RF-26"),
    own("snapshot-replaces", "RF-24"),
    own("repeated-requests", "RF-27"),
  ],
  sharded: [
    own("route-epochs", "SR-7", "SR-5", "SR-29"),
    own("recheck-route", "SR-12"),
    own("map-compare-and-set", "SR-8"),
    own("copy-changes", "SR-1"),
    own("freeze-range", "SR-2"),
    own("move-deletions", "SR-26"),
    own("complete-handover", "SR-27"),
    own("move-sessions", "SR-9"),
    own("resume-moves", "SR-28"),
    own("finished-moves", "SR-3"),
    own("learners-do-not-count", "SR-30"),
    own("snapshot-reads", "SR-10"),
    own("move-locks", "SR-22", "SR-17"),
    own("end-once", "SR-33", "SR-34"),
  ],
} as const;

export type FamilyWithMechanisms = keyof typeof MECHANISMS;
export type Mechanism = (typeof MECHANISMS)[FamilyWithMechanisms][number];
