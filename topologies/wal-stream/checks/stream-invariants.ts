import type { MonotonicTime } from "../../../host/time.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { WalStreamNodeState } from "../node.ts";
import { rolesOf } from "./invariants.ts";
import type { NodeRoles } from "../node-roles.ts";
import type { Sender } from "../sender.ts";

/** How many ticks a primary may take to tell replicas what it has published. Time alone would blame a paused one. */
const MAX_TICKS = 2;

/** A primary that has published more than it has told its replicas. */
interface LateNotice {
  readonly noticed: number;
  readonly since: MonotonicTime;
  readonly ticked: MonotonicTime;
  /** How often it has done its periodic work since then. */
  readonly ticks: number;
}

/**
 * Both ends of a stream tell the other one soon what is new: a replica what it has made durable, and a primary what it
 * has published. Otherwise changes wait and replicas lag behind until the next heartbeat, which no client could tell
 * from a slow network.
 */
export const progressIsSent: StepInvariant = {
  name: "news-is-told",
  watch() {
    const late = new Map<string, LateNotice>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const { primary, replica } = rolesOf(state) ?? {};
          const receiver = replica?.receiver;
          if (receiver?.inspect().hasUnreported === true)
            return { kind: "invariant-durable-untold", host, other: receiver.primary };
          if (primary === undefined || primary.publication.noticed >= primary.published) {
            late.delete(host);
            continue;
          }
          const { noticed } = primary.publication;
          const { ticked } = state as WalStreamNodeState;
          const before = late.get(host);
          if (before?.noticed !== noticed) late.set(host, { noticed, since: ticked, ticked, ticks: 0 });
          else if (before.ticked !== ticked) {
            const ticks = before.ticks + 1;
            late.set(host, { ...before, ticked, ticks });
            if (ticks > MAX_TICKS && ticked - before.since > primary.context.settings.noticeDelay) {
              return { kind: "invariant-published-untold", host, place: primary.published };
            }
          }
        }
        return undefined;
      },
    };
  },
};

/** A primary keeps no log for a replica before its last acknowledged entry. Otherwise the log would grow for ever. */
export const holdsMoveOn: StepInvariant = {
  name: "holds-move-on",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, state] of nodes) {
        const primary = rolesOf(state)?.primary;
        if (primary === undefined) continue;
        for (const [other, { flushed: place }] of primary.acknowledgements.all) {
          const sender = primary.connected.get(other);
          const held = sender === undefined || sender.ended ? undefined : primary.retention.inspect().holds.get(sender);
          if (held !== undefined && held < place)
            return { kind: "invariant-replica-holds-log", host, other, held, place };
        }
      }
      return undefined;
    },
  }),
};

/** One end of a connection between a primary and a replica. */
type StreamEnd = Pick<Sender, "streaming" | "ended" | "heard">;

/**
 * A node gives a connection up if it has heard nothing for too long. Otherwise it waits for a node that may never
 * answer.
 */
export const silenceEndsStreams: StepInvariant = {
  name: "silence-ends-streams",
  watch() {
    const checkedAt = new Map<string, MonotonicTime>();
    /** The silent connections that the node must end when it does its next periodic work. */
    const silent = new WeakSet<StreamEnd>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const { ticked } = state as WalStreamNodeState;
          const roles = rolesOf(state);
          if (roles === undefined || checkedAt.get(host) === ticked) continue;
          checkedAt.set(host, ticked);
          const { silence, copySilence } = roles.context.settings;
          for (const [other, end] of endsAt(roles)) {
            const time = ticked - end.heard;
            if (end.ended || time <= (end.streaming ? silence : copySilence)) silent.delete(end);
            else if (silent.has(end)) return { kind: "invariant-silent-stream", host, other, time };
            else silent.add(end);
          }
        }
        return undefined;
      },
    };
  },
};

function endsAt({ primary, replica }: NodeRoles): (readonly [string, StreamEnd])[] {
  const receiver = replica?.receiver;
  return [...(primary?.connected ?? []), ...(receiver === undefined ? [] : [[receiver.primary, receiver] as const])];
}
