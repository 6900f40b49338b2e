/** When the nodes of a cluster led. */
import { is, type StoryRecord } from "./events.ts";
import { isDown } from "./outages.ts";
import { changesRole, takeoversIn } from "./leaders.ts";

/** A time in which a server regards itself as the leader. */
export interface Leadership {
  readonly host: string;
  /** Undefined if the adapter reports no epochs. */
  readonly epoch: number | undefined;
  readonly begin: StoryRecord;
  /** The record in which the server steps down, goes down, or begins another epoch. */
  readonly end: StoryRecord | undefined;
}

/** Returns the leaderships of real servers in the order of their beginnings, by what their adapter has read from their logs. */
export function listLeaderships(records: readonly StoryRecord[]): Leadership[] {
  const leaderships: Leadership[] = [];
  for (const record of records) {
    if (!is(record, "epoch-began", "state-reported") && !isDown(record)) continue;
    const { host, index, data } = record;
    const open = leaderships.findLast((each) => each.host === host && each.end === undefined);
    const next = records[index + 1];
    if (is(record, "state-reported") && next?.host === host && is(next, "epoch-began")) continue;
    const epoch = is(record, "epoch-began") && typeof data.epoch === "number" ? data.epoch : undefined;
    if (open !== undefined) {
      // A server may say that it leads before it says in which epoch. Until then, it seems to keep its former epoch.
      const wasUnnumbered = leaderships.some(
        (each) => each !== open && each.host === host && each.epoch === open.epoch,
      );
      if (epoch !== undefined && (open.epoch === undefined || wasUnnumbered))
        leaderships.splice(leaderships.indexOf(open), 1);
      else leaderships[leaderships.indexOf(open)] = { ...open, end: record };
    }
    if (is(record, "epoch-began")) leaderships.push({ host, epoch, begin: record, end: undefined });
  }
  // A replica that changes its primary may log a few lines as a primary, at one instant.
  return leaderships.filter((leadership) => findStepDown(leadership)?.time !== leadership.begin.time);
}

/**
 * Returns the leaderships in one group of a model.
 *
 * @param demotions the events after which a node reports another role than the leader's
 */
export function listModelLeaderships(
  records: readonly StoryRecord[],
  group: number | undefined,
  demotions: readonly Pick<StoryRecord, "host" | "event">[],
): Leadership[] {
  return takeoversIn(records, group).map((begin) => {
    const { host, event, index, data } = begin;
    const demoted = demotions.find((each) => each.host === host && each.event > event)?.event ?? Infinity;
    const end = records.find(
      (each) => each.index > index && (each.event >= demoted || changesRole(each, { host, group })),
    );
    return { host, epoch: [data.term, data.epoch].find((each) => typeof each === "number"), begin, end };
  });
}

/** Returns the leadership that had replaced the last one of a node by the time of its answer. */
export function findSuccessor(
  leaderships: readonly Leadership[],
  { host, answer }: { readonly host: string; readonly answer: StoryRecord },
): Leadership | undefined {
  const own = leaderships.findLast((each) => each.host === host && each.begin.index < answer.index);
  return own && findReplacement(leaderships, own, answer);
}

/** Returns the leadership that a server has at a record; undefined if it does not lead then. */
export function leadershipAt(
  leaderships: readonly Leadership[],
  host: string,
  { index }: StoryRecord,
): Leadership | undefined {
  return leaderships.find(
    (each) => each.host === host && each.begin.index <= index && index < (each.end?.index ?? Infinity),
  );
}

/** Returns the record in which a server gave up the lead while it kept running. */
export function findStepDown({ host, end }: Leadership): StoryRecord | undefined {
  return end?.host === host && is(end, "state-reported") ? end : undefined;
}

/** Returns the first leadership of another server that has replaced a leadership before a record: by its epoch, or else by its time. */
export function findReplacement(
  leaderships: readonly Leadership[],
  own: Leadership,
  { index }: StoryRecord,
): Leadership | undefined {
  const isNewer = ({ epoch, begin }: Leadership): boolean =>
    epoch === undefined || own.epoch === undefined || epoch === own.epoch
      ? begin.index > own.begin.index
      : epoch > own.epoch;
  return leaderships.find((each) => each.host !== own.host && each.begin.index < index && isNewer(each));
}
