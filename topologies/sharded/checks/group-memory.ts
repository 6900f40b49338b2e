/** Questions that invariants ask about what a group keeps in memory besides its data. */
import type { CommandId } from "../../raft/group/command.ts";
import { contains, type TokenRange } from "../route-table.ts";
import type { GroupInspection } from "../shard/group-state.ts";

/**
 * Finds what the group should not remember any more: locks and decisions of ranges that another group owns, and changed
 * keys while nothing is being copied.
 *
 * @returns undefined if there is nothing of the kind
 */
export function outlived(group: GroupInspection): "lock" | "decision" | "changed-key" | undefined {
  const { locks, decisions, changed, seat } = group;
  const { table, leaving, arriving } = group.ownership;
  const isForeign = (token: string): boolean =>
    table.at(token).group !== seat.group && !(arriving !== undefined && contains(arriving, token));
  if (locks.locks.some(([, key]) => isForeign(seat.placement.tokenOf(key)))) return "lock";
  if (decisions.size > 0 && decisions.tokens().some(isForeign)) return "decision";
  return changed.size > 0 && leaving === undefined ? "changed-key" : undefined;
}

/** Returns all locks on keys in a range, as text. */
export function locksIn({ locks, seat }: GroupInspection, range: TokenRange): string {
  return locks.locks
    .filter(([, key]) => contains(range, seat.placement.tokenOf(key)))
    .map(([kind, key, session, sequence]) => `${kind} ${key} ${session}.${sequence}`)
    .join(", ");
}

/**
 * Compares what the former and the next owner of a range know about it besides its data.
 *
 * @param finished commands that the former owner had finished when it stopped serving the range
 * @returns a lock that the next owner lacks, or a finished command that counts as new there; undefined if there is
 *   neither
 */
export function leftBehind(
  former: GroupInspection,
  next: GroupInspection,
  range: TokenRange,
  finished: readonly CommandId[],
): { readonly key: string } | { readonly command: string } | undefined {
  const lock = former.locks.locks.find(
    ([kind, key, session, sequence, home]) =>
      contains(range, former.seat.placement.tokenOf(key)) && !next.locks.isHeld(kind, key, { session, sequence, home }),
  );
  if (lock !== undefined) return { key: lock[1] };
  const command = [...former.clients.commandsIn(range), ...finished].find((each) => next.countsAsNew(each));
  return command === undefined ? undefined : { command: `${command.session}.${command.sequence}` };
}
