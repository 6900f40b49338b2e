import { crc32c } from "../../../engine/base/crc32c.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import type { Cores, CoreInvariant } from "./core-invariant.ts";
import type { Entry } from "../core/entry.ts";
import type { CoreInspection } from "../core/inspection.ts";
import { Quorum } from "../core/quorum.ts";

/** Returns a 32-bit digest of an entry. Two different entries collide with a probability of 1 in 2^32. */
function entryDigest({ term, kind, payload }: Entry): number {
  return crc32c(payload, 0, payload.length, Math.imul(0x811c9dc5 ^ term, 0x01000193) ^ kind.length);
}

/** The terms of the entries after `base` when a log was last checked. */
interface SeenLog {
  core: CoreInspection;
  incarnation: number;
  term: number;
  led: boolean;
  base: number;
  terms: number[];
}

/** Higher than any term of a run. */
const TERMS = 2 ** 20;

/**
 * If two logs have an entry with the same index and term, they are identical up to it (Log Matching, dissertation 3.5).
 * A leader never overwrites or deletes entries in its own log (Leader Append-Only, 3.3).
 */
export const logsMatch: CoreInvariant = {
  name: "logs-match",
  watch() {
    const seen = new Map<string, SeenLog>();
    /** The digest of every entry seen so far, and the term of the entry before it. */
    const known = new Map<number, { readonly digest: number; readonly termBefore: number }>();
    return {
      check(cores) {
        for (const core of cores) {
          const { id: host, log, incarnation, term, role } = core;
          let before = seen.get(host);
          if (before?.core === core) continue;
          const { base, lastIndex } = log;
          if (before === undefined || base.index > before.base + before.terms.length || base.index < before.base) {
            before = { core, incarnation, term, led: false, base: base.index, terms: [] };
            seen.set(host, before);
          }
          const seenLast = before.base + before.terms.length;
          const leads = role === "leader";
          if (leads && before.led && before.incarnation === incarnation && before.term === term) {
            const termNow = log.termAt(seenLast);
            if (seenLast > base.index && termNow !== before.terms.at(-1)) {
              return { kind: "invariant-leader-overwrote", host, term, index: seenLast };
            }
          }
          for (let index = lastIndex; index > base.index; index--) {
            const entry = log.entryAt(index) as Entry;
            // Check the whole log after a restart: any entry may have changed on the disk.
            const isSeen = index <= seenLast && before.incarnation === incarnation;
            if (isSeen && before.terms[index - before.base - 1] === entry.term) break;
            const key = index * TERMS + entry.term;
            const fact = known.get(key);
            const digest = entryDigest(entry);
            const termBefore = log.termAt(index - 1) as number;
            if (fact === undefined) known.set(key, { digest, termBefore });
            else if (fact.digest !== digest || fact.termBefore !== termBefore) {
              return { kind: "invariant-logs-part", host, index, term: entry.term };
            }
            before.terms[index - before.base - 1] = entry.term;
          }
          before.terms.length = lastIndex - before.base;
          before.core = core;
          before.incarnation = incarnation;
          before.term = term;
          before.led = leads;
        }
        return undefined;
      },
    };
  },
};

/** A committed entry as it was first seen. */
interface CommittedEntry {
  readonly entryTerm: number;
  readonly digest: number;
  /** The term of the first node that reported it as committed. The entry was committed in that term or earlier. */
  readonly inTerm: number;
}

/**
 * Nodes never disagree on a committed entry (State Machine Safety, dissertation 3.6.3), and the leader of a later term
 * has every committed entry (Leader Completeness, 3.6).
 */
export const committedEntriesStay: CoreInvariant = {
  name: "committed-entries-stay",
  watch() {
    /** Committed entries by index. The first element stands for the start of every log. */
    const ledger: CommittedEntry[] = [{ entryTerm: 0, digest: 0, inTerm: 0 }];
    const checked = new Map<string, { incarnation: number; commit: number }>();
    /** The index up to which each leader is known to have all committed entries. */
    const complete = new Map<string, { incarnation: number; term: number; index: number }>();

    const checkCommitted = (
      host: string,
      { log, incarnation, commit, term }: CoreInspection,
    ): TraceEvent | undefined => {
      const before = checked.get(host);
      const isSame = before?.incarnation === incarnation;
      if (isSame && before.commit === commit) return undefined;
      const from = Math.max(isSame ? before.commit + 1 : 1, log.base.index);
      for (let index = from; index <= commit; index++) {
        const entryTerm = log.termAt(index) as number;
        const entry = log.entryAt(index);
        const known = ledger[index];
        if (known !== undefined) {
          const isDifferent = entry !== undefined && known.digest !== entryDigest(entry);
          if (known.entryTerm !== entryTerm || isDifferent) {
            return { kind: "invariant-committed-differ", host, index, term: entryTerm, other: known.entryTerm };
          }
        } else if (entry !== undefined) {
          ledger[index] = { entryTerm, digest: entryDigest(entry), inTerm: term };
        }
      }
      checked.set(host, { incarnation, commit });
      return undefined;
    };

    const checkLeader = (host: string, { log, incarnation, term }: CoreInspection): TraceEvent | undefined => {
      let known = complete.get(host);
      if (known?.incarnation !== incarnation || known.term !== term) {
        known = { incarnation, term, index: log.base.index };
        complete.set(host, known);
      }
      for (let index = known.index + 1; index < ledger.length; index++) {
        const committed = ledger[index];
        // An outdated leader need not have entries that later leaders committed.
        if (committed !== undefined && committed.inTerm > term) break;
        const isCompacted = index < log.base.index;
        if (committed !== undefined && !isCompacted && log.termAt(index) !== committed.entryTerm) {
          return { kind: "invariant-leader-incomplete", host, term, index, committed: committed.entryTerm };
        }
        known.index = index;
      }
      return undefined;
    };

    return {
      check(cores) {
        for (const core of cores) {
          const wrong = checkCommitted(core.id, core);
          if (wrong !== undefined) return wrong;
        }
        for (const core of cores) {
          const wrong = core.role === "leader" ? checkLeader(core.id, core) : undefined;
          if (wrong !== undefined) return wrong;
        }
        return undefined;
      },
    };
  },
};

/**
 * What a follower has acknowledged to the leader of its term stays on its disk: the leader counts it when it commits
 * entries.
 */
export const acknowledgedStays: CoreInvariant = {
  name: "acknowledged-stays",
  watch: () => ({
    check(cores) {
      for (const { role, term, peers } of cores) {
        if (role !== "leader") continue;
        for (const { id: host, match } of peers) {
          const follower = match === 0 ? undefined : cores.find(({ id }) => id === host);
          if (follower?.term !== term) continue;
          const { durable, log } = follower;
          const { index } = durable;
          // While a snapshot is installed, the disk has the former log.
          if (index < match && index >= log.base.index)
            return { kind: "invariant-acknowledged-lost", host, index, match };
        }
      }
      return undefined;
    },
  }),
};

/**
 * When a leader commits an entry, a majority of its voters has it on disk. Use this only for cores that run without
 * machines and are checked after every step, because a node that is down is judged by its last known state.
 */
export const commitsDurably: CoreInvariant = {
  name: "commit-is-durable",
  watch() {
    const quorum = new Quorum();
    const last = new Map<string, CoreInspection>();
    let committed = 0;
    return {
      check(cores) {
        for (const core of cores) {
          const { id: host } = core;
          const before = last.get(host);
          if (before === core) continue;
          last.set(host, core);
          if (core.role !== "leader" || core.commit <= committed) continue;
          committed = core.commit;
          // Entries committed before this node became leader may have been committed under another configuration.
          if (before?.role !== "leader" || before.term !== core.term) continue;
          // If the members have changed since the last check, that may have been before the commit or after it.
          const wrong = checkHolders(core, before, cores) && checkHolders(core, core, cores);
          if (wrong !== undefined) return wrong;
        }
        return undefined;
      },
    };

    function checkHolders(
      { id: host, commit: index, log }: CoreInspection,
      { configuration }: CoreInspection,
      cores: Cores,
    ): TraceEvent | undefined {
      const term = log.termAt(index);
      const { voters } = configuration.configuration;
      const holders = voters.filter((voter) => {
        const running = cores.find(({ id }) => id === voter);
        const seen = running ?? last.get(voter);
        if (seen === undefined || seen.durable.index < index) return false;
        return seen.log.base.index > index || seen.log.termAt(index) === term;
      }).length;
      return holders >= quorum.size(voters.length)
        ? undefined
        : { kind: "invariant-commit-not-durable", host, index, holders };
    }
  },
};
