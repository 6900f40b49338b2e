/** The limited rights of a Raft group: see {@link limitedRight}. */
import { limitedRight, RightWatch, type Holding, type Right } from "../../checks/limited-right.ts";
import type { CoreInspection } from "../core/inspection.ts";
import type { RaftNodeState } from "../node.ts";
import type { CoreInvariant } from "./core-invariant.ts";

/** Checks a right that needs no clock, so that cores can be tested without machines too. */
function ofCores<Of extends Holding>(right: Right<CoreInspection, Of>): CoreInvariant {
  return {
    name: right.name,
    watch() {
      const watch = new RightWatch(right);
      return { check: (cores) => watch.check(cores.map((core) => [core.id, core] as const)) };
    },
  };
}

/** A term has at most one leader (Election Safety, dissertation 3.4). */
export const oneLeaderPerTerm = ofCores({
  name: "one-leader-per-term",
  exclusive: "for-good",
  held: ({ role, term }) => (role === "leader" ? [{ what: term }] : undefined),
  describeOverlap: ({ host: leader, holding }, { host: other }) => ({
    kind: "invariant-two-leaders",
    term: holding.what,
    leader,
    other,
  }),
});

interface LeaderLease extends Holding {
  readonly leader: CoreInspection;
}

/**
 * While a leader may answer reads under its lease, the voters on whose answers the lease is based vote for nobody else,
 * even after a restart (dissertation 6.4.1).
 */
export const leaderLease = limitedRight<LeaderLease, RaftNodeState>({
  name: "leases-end-in-time",
  exclusive: "at-a-time",
  held({ core, driver }) {
    if (core?.leaseEnd === undefined || driver === undefined || driver.ended) return undefined;
    return [{ until: driver.timeOfTick(core.leaseEnd + 1), leader: core }];
  },
  promised({ core, driver }, { leader }) {
    if (core?.boundFor === undefined || driver === undefined || !isGuard(core.id, leader)) return undefined;
    // Once the leader has asked a successor to campaign, voters may elect it at once, so no promise holds.
    return leader.askedForSuccessor ? -Infinity : driver.timeOfTick(core.now + core.boundFor);
  },
});

function isGuard(member: string, { peers, leaseRound, configuration }: CoreInspection): boolean {
  const hasAnswered = peers.some(({ id, round }) => id === member && round >= leaseRound);
  return hasAnswered && configuration.configuration.voters.includes(member);
}
