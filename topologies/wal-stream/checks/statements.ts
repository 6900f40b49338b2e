/** Judges what the nodes of WAL streaming say: see `topologies/checks/statements.ts`. */
import type { TraceEvent } from "../../../host/trace.ts";
import { ofStatements } from "../../checks/statements.ts";
import { StoredLogs } from "../../checks/stored-log.ts";
import type { SyncMode } from "../../clients/client-interface.ts";
import type { Speaker, StepInvariant } from "../../definition/step-invariant.ts";
import type { Primary } from "../primary.ts";
import type { StreamStatement } from "../statement.ts";
import { rolesOf } from "./invariants.ts";

/** What a node tells its primary, an operator or a client about its log is what its disk has. */
export const positionsAreStored = ofStatements<StreamStatement>("positions-are-stored", () => {
  const logs = new StoredLogs();
  return (statement, speaker) => {
    if (statement.kind === "stream-acknowledged")
      return logs.overstated(statement.lsn, statement.primary.copy.log, speaker);
    if (statement.kind === "stream-status") return untrueStatus(statement, logs, speaker);
    if (statement.kind !== "stream-sent" || statement.log === undefined) return undefined;
    const { message, log } = statement;
    if (message.kind === "ack") return logs.overstated(message.flushed, log, speaker);
    if (message.kind !== "hello" || message.empty) return undefined;
    return logs.overstated(message.last, log, speaker) ?? logs.understated(message.last, log, speaker);
  };
});

function untrueStatus(
  { status, log, history }: Extract<StreamStatement, { kind: "stream-status" }>,
  logs: StoredLogs,
  speaker: Speaker,
): TraceEvent | undefined {
  if (log === undefined || !status.whole) return undefined;
  const { lastLsn: place, lastEpoch: epoch } = status;
  // Entries on their way to the disk count, because a node syncs its log before it is promoted.
  const wrong = place > log.last.lsn ? logs.overstated(place, log, speaker) : logs.understated(place, log, speaker);
  const reached = history.starts.findLast(({ after }) => after <= place)?.epoch ?? 0;
  if (wrong !== undefined || epoch === reached) return wrong;
  return { kind: "invariant-epoch-misreported", host: speaker.host, place, epoch, reached };
}

/**
 * Every entry that is acknowledged or readable has been confirmed to this primary by one replica or by all, as the sync
 * mode demands. Only replicas with consistent data count, because only they can be promoted.
 */
export const quorumsAreReal: StepInvariant = {
  name: "quorums-are-real",
  watch() {
    /** The last entry that each replica has confirmed to a primary. */
    const confirmed = new WeakMap<Primary, Map<string, number>>();
    const checked = new WeakMap<Primary, number>();
    const recount = (primary: Primary, place: number, sync: SyncMode): TraceEvent | undefined => {
      const { acknowledgements, context, epoch } = primary;
      if (sync === "async" || place <= acknowledgements.aloneUpTo) return undefined;
      const { name: host } = context.host;
      const own = sync === "semi" ? context.site : [host];
      const replicas = context.nodes.filter((node) => !own.includes(node) && !context.standbys.includes(node));
      const without = replicas.filter((node) => (confirmed.get(primary)?.get(node) ?? 0) < place);
      if (without.length === 0 || (sync === "semi" && without.length < replicas.length)) return undefined;
      return { kind: "invariant-not-replicated", host, other: without[0], epoch, place, sync };
    };
    return {
      witness(statement: StreamStatement) {
        if (statement.kind === "stream-acknowledged") return recount(statement.primary, statement.lsn, statement.level);
        if (statement.kind !== "stream-received") return undefined;
        const { primary, from, message } = statement;
        if (message.kind !== "ack" || !message.consistent) return undefined;
        const places = confirmed.get(primary) ?? new Map<string, number>();
        places.set(from, Math.max(places.get(from) ?? 0, message[primary.context.settings.acknowledge]));
        confirmed.set(primary, places);
        return undefined;
      },
      // Also check what readers can see, which includes entries of earlier terms and of clients that have given up.
      check(nodes) {
        for (const state of nodes.values()) {
          const primary = rolesOf(state)?.primary;
          if (primary === undefined || checked.get(primary) === primary.publication.acknowledged) continue;
          checked.set(primary, primary.publication.acknowledged);
          const wrong = recount(primary, primary.publication.acknowledged, primary.context.settings.sync);
          if (wrong !== undefined) return wrong;
        }
        return undefined;
      },
    };
  },
};
