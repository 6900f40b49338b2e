import type { TraceRecord } from "../../sim/trace.ts";

/** The fate of a message. */
export const Fate = { DELIVERED: 0, DROPPED: 1, OPEN: 2 } as const;

/**
 * Messages as arrows from one machine to another, sorted by when they were sent. A message that the network delivered
 * twice is two arrows. Times are nanoseconds; ranks are positions in the trace.
 */
export interface Arrows {
  readonly count: number;
  /** The names of the machines. `from` and `to` are indexes into this list. */
  readonly hosts: readonly string[];
  readonly from: Uint16Array;
  readonly to: Uint16Array;
  readonly start: Float64Array;
  /** The time of arrival or loss, or the end of the run if the message was still under way. */
  readonly end: Float64Array;
  readonly startRank: Float64Array;
  readonly endRank: Float64Array;
  /** See Fate. */
  readonly fate: Uint8Array;
}

/** Pairs each message sent with its delivery or loss, by the network's number for the transmission. */
export function buildArrows(
  records: readonly TraceRecord[],
  isLeftOut?: (event: TraceRecord["data"]) => boolean,
): Arrows {
  const drafts: Draft[] = [];
  const under = new Map<number, Draft>();
  const hosts = new Map<string, number>();
  const place = (host: string): number => {
    const known = hosts.get(host);
    if (known !== undefined) return known;
    hosts.set(host, hosts.size);
    return hosts.size - 1;
  };
  for (const record of records) {
    const { kind, number, from, to } = record.data;
    if (typeof number !== "number" || typeof from !== "string" || typeof to !== "string") continue;
    if (isLeftOut?.(record.data) === true) continue;
    if (kind === "message-sent") {
      const draft = { from: place(from), to: place(to), sent: record, ended: undefined, fate: Fate.OPEN };
      drafts.push(draft);
      under.set(number, draft);
      continue;
    }
    const fate = kind === "message-delivered" ? Fate.DELIVERED : kind === "message-dropped" ? Fate.DROPPED : undefined;
    const draft = under.get(number);
    if (fate === undefined || draft === undefined) continue;
    // A duplicate delivery gets its own arrow, which starts at the same send event.
    if (draft.ended !== undefined) drafts.push({ ...draft, ended: record, fate });
    else Object.assign(draft, { ended: record, fate });
  }
  // The sort is stable, so the first delivery of a message stays before its duplicate.
  drafts.sort((one, other) => one.sent.index - other.sent.index);
  return flatten(drafts, [...hosts.keys()], records);
}

interface Draft {
  readonly from: number;
  readonly to: number;
  readonly sent: TraceRecord;
  ended: TraceRecord | undefined;
  fate: number;
}

function flatten(drafts: readonly Draft[], hosts: readonly string[], records: readonly TraceRecord[]): Arrows {
  const last = records.at(-1);
  const endOf = ({ sent, ended }: Draft): TraceRecord => ended ?? last ?? sent;
  return {
    count: drafts.length,
    hosts,
    from: Uint16Array.from(drafts, ({ from }) => from),
    to: Uint16Array.from(drafts, ({ to }) => to),
    start: Float64Array.from(drafts, ({ sent }) => sent.time),
    end: Float64Array.from(drafts, (draft) => endOf(draft).time),
    startRank: Float64Array.from(drafts, ({ sent }) => sent.index),
    endRank: Float64Array.from(drafts, (draft) => endOf(draft).index),
    fate: Uint8Array.from(drafts, ({ fate }) => fate),
  };
}
