import { SECOND, type Duration } from "../../host/time.ts";
import { familyOf } from "../../topologies/families.ts";
import { startOf } from "../playground/session-plan.ts";
import { newSession, serversOf, untilAfter, type Act, type UserAction, type Session } from "../playground/session.ts";
import { KEY, SCRIPTS, type Action, type Part, type ScriptedHazard } from "./scripts.ts";

/** The roles of a design's nodes when a script begins. In a sharded cluster, they are the roles for the script's key. */
export interface Cast {
  readonly primary: string;
  readonly replicas: readonly string[];
  /** The group that has the key, in a sharded cluster. */
  readonly group?: number | undefined;
}

/** A script as a session of the playground. */
export interface StagedScript {
  readonly session: Session;
  /** The time at which each step ends, counted like the times of acts. */
  readonly ends: readonly Duration[];
}

/** Returns the time at which scripts begin. A sharded cluster has spread its leaders by then. */
export function scriptStart(design: string): Duration {
  return Math.max(startOf(design), SECOND);
}

/** With six shards on six machines, each shard has another with which it shares no machine. */
export function emptySession(design: string): Session {
  return familyOf(design) === "sharded" ? { ...newSession(design, 6), shards: 6 } : newSession(design);
}

export function stageScript(hazard: ScriptedHazard, design: string, cast: Cast): StagedScript {
  const session = emptySession(design);
  const acts: Act[] = [];
  const ends: Duration[] = [];
  let time = scriptStart(design);
  for (const { cues } of SCRIPTS[hazard]) {
    for (const [action, pause] of cues) {
      // No two acts of a session may have the same time.
      acts.push(
        ...userActionsOf(action, session, cast).map((userAction, place) => ({ ...userAction, at: time + place + 1 })),
      );
      time += pause;
    }
    ends.push(time);
  }
  return { session: { ...session, acts, until: untilAfter(time) }, ends };
}

function userActionsOf(action: Action, session: Session, cast: Cast): UserAction[] {
  switch (action.kind) {
    case "write":
      return [{ kind: "write", key: KEY }];
    case "read": {
      const [from] = action.from === undefined ? [] : hostsOf(action.from, session, cast);
      return [from === undefined ? { kind: "read", key: KEY } : { kind: "read", key: KEY, from }];
    }
    case "flush":
    case "compact":
      return [{ kind: "operate", host: cast.primary, action: action.kind }];
    case "wait":
      return [];
    case "on-call":
      return [{ kind: "on-call" }];
    default:
      return hostsOf(action.part, session, cast).map((host) => ({ kind: action.kind, host }));
  }
}

function hostsOf(part: Part, session: Session, { primary, replicas }: Cast): readonly string[] {
  if (part === "primary") return [primary];
  if (part !== "disk") return part === "replica" ? replicas.slice(0, 1) : replicas;
  const { nodes, all } = serversOf(session);
  return [all.find((host) => !nodes.includes(host)) ?? primary];
}
