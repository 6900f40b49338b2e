import { hasAction, serversOf, type Act, type Session } from "../playground/session.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";

export const RAFT = raftReadIndex.id;

/**
 * Returns a session with the same actions on Raft. Actions on the original first leader are redirected to Raft's first
 * leader. Actions without a counterpart are omitted: actions on a shared disk, dropped messages, and manual failovers.
 */
export function onRaft(session: Session, leader: string | undefined, raftLeader: string | undefined): Session {
  const raft = { ...session, design: RAFT };
  const leaderFirst = (of: Session, first: string | undefined): string[] =>
    serversOf(of).nodes.toSorted((one, other) => Number(other === first) - Number(one === first));
  const targets = leaderFirst(raft, raftLeader);
  const counterparts = new Map(leaderFirst(session, leader).map((node, place) => [node, targets[place]]));
  const acts = session.acts.flatMap((act): Act[] => {
    if (act.kind === "drop" || (act.kind === "operate" && !hasAction(raft, act.action))) return [];
    const hosts = Object.entries(act)
      .filter(([field]) => ["host", "other", "from"].includes(field))
      .map(([field, host]) => [field, counterparts.get(String(host))] as const);
    return hosts.some(([, host]) => host === undefined) ? [] : [{ ...act, ...Object.fromEntries(hosts) }];
  });
  return { ...raft, acts };
}
