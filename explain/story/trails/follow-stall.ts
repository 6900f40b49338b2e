import type { Message } from "../../../host/text/message.ts";
import { isOfEngine } from "../../../engine/base/events.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { isRoutineMessage, withoutServices } from "../../facts/traffic.ts";
import { nameMessageOf } from "../../wording/message-name.ts";
import { clueAt, eventAt, listOf, readsTheSame, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { beginsWith, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { fieldOf, type FieldChange } from "../../facts/field-history.ts";
import { isDown } from "../../facts/outages.ts";
import { listEndsBeforeHangs, listHangs } from "../steps/program-steps.ts";
import { latestKinds } from "../steps/state-events.ts";
import { describeAbsence } from "../steps/state-steps.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import { groupRecords } from "../on-the-way/occurrence.ts";

/** Something that happens again and again. */
interface Repetition {
  readonly record: StoryRecord;
  readonly count: number;
  /** The index of the first of them. */
  readonly firstRecord: number;
  /** Whether all of them read the same. Otherwise they are only of one kind, such as the timeouts of different entries. */
  readonly areEqual: boolean;
}

/** What happens fewer times may be a part of an ordinary recovery. */
const MIN_REPETITIONS = 3;

/** What is sent in these last nanoseconds of a run may have had no time to be answered. */
const UNANSWERED = 50_000_000;

const MAX_WAITS = 3;

const FAILURE = /(failed|refused)$/;

/** The events after which a node does not go on as before. */
const TURNS = [
  "membership-changed",
  "node-removed",
  "disk-full",
  "disk-was-lost",
  "disk-stalled",
  "reservation-taken",
  "epoch-claimed",
  "epoch-sealed",
  "promotion-began",
  "became-",
  "epoch-began",
] as const;
const BAD_TURN = /failed$|crashed$|unusable|refused$/;

/** Whether a finding is told as a stall. If a read has shown that nodes did not converge, its value is followed. */
export function isStall({ kind, operation }: Finding): boolean {
  return propertiesOf(kind).follows === "stall" && (kind !== "no-convergence" || operation === undefined);
}

/**
 * Explains why a cluster made no progress: who refused the clients and with which code, what the nodes kept trying, and the
 * last events before that began.
 */
export async function followStall(run: ToldRun, finding: Finding): Promise<Trail> {
  const { nodes } = run.machines;
  const hangs = listHangs(run, finding);
  const last = lastRecord(run, finding.time, []);
  // What is traced about a hang describes the end of the run, and is not the step that shows the finding.
  const at = last && run.trace.records[Math.min(last.index, (hangs[0]?.index ?? Infinity) - 1)];
  if (at === undefined) return { clues: [], why: undefined };
  const past = recordsIn(run, 0, finding.time);
  const operation = run.operations[finding.operation ?? -1];
  const healed = past.findLast(({ data }) => data.kind === "fault-ended" || data.kind === "host-started")?.time;
  const from = operation?.invoked ?? healed ?? 0;
  const stalled = recordsIn(run, from, finding.time);
  const [refusal] = repetitionsIn(
    stalled.filter(({ data }) => data.kind === "client-refused"),
    1,
  );
  const isOfNodes = (record: StoryRecord): boolean => {
    const { host, incarnation, data } = record;
    if (!nodes.includes(host)) return data.kind === "operator-refused";
    // The lines of a program get steps of their own, and so do its connections to a database.
    if (data.kind === "program-logged" || (data.kind === "message-sent" && run.databaseConnections?.length))
      return false;
    if (data.kind === "message-sent")
      return data.aboutType !== undefined && nodes.includes(data.to) && !isRoutineMessage(record);
    return (
      incarnation > 0 && !isOfEngine(data) && !beginsWith(record, "applied", "get-", "mark-reached", "replication-lag")
    );
  };
  const repeated = repetitionsIn(
    stalled.filter((record) => isOfNodes(record) && record.time < finding.time - UNANSWERED),
    MIN_REPETITIONS,
  );
  const all = repeated.flatMap((each) => {
    const message = loopOf(run, each);
    return message === undefined ? [] : { ...each, message };
  });
  // Keep one loop of each kind. Requests that are refused for lack of a leader are only a symptom, so they come last.
  const kindOf = ({ record }: Repetition): string => `${record.data.kind} ${record.data.aboutType ?? ""}`;
  const isEffect = ({ message }: { readonly message: Message }): number =>
    Number(Object.values(message.params).some((value) => value === "not-leader" || value === "not-primary"));
  const loops = all
    .filter((each, at) => all.findIndex((other) => kindOf(other) === kindOf(each)) === at)
    .sort((a, b) => isEffect(a) - isEffect(b))
    .slice(0, 2);
  // A failure or a full disk no longer counts if its node has restarted since.
  const isOvercome = ({ host, index, data }: StoryRecord): boolean =>
    /failed$|full$/.test(data.kind) &&
    past.some((later) => later.index > index && later.host === host && later.data.kind === "host-started");
  const turns = latestKinds(
    past.filter(
      (record) =>
        nodes.includes(record.host) &&
        !isOvercome(record) &&
        record.data.kind !== "feature-refused" &&
        (beginsWith(record, ...TURNS) || BAD_TURN.test(record.data.kind)) &&
        (record.incarnation > 0 || isDown(record)),
    ),
    3,
  ).filter((record) => !loops.some((loop) => repetitionKey(loop.record) === repetitionKey(record)));
  const fields = await run.fieldsUntil(past.at(-1)?.event ?? 0);
  const others = withoutServices(nodes).filter((node) => !hangs.some(({ host }) => host === node));
  const states = listOf(others.map((host) => standingOf(fields, host) ?? describeAbsence(run, host, at.time)));
  const isLockedOut = stalled.some(({ data }) => data.kind === "flock-failed");
  const lock = isLockedOut ? past.findLast(({ data }) => data.kind === "lock-taken") : undefined;
  // The newest waits are the innermost ones. The oldest may be those of tasks that are merely idle.
  const waits = past
    .filter(({ data }) => data.kind === "still-waiting" || data.kind === "no-primary-reported")
    .filter(({ data }, index, all) => all.findIndex((other) => other.data.place === data.place) === index)
    .slice(-MAX_WAITS);
  const clues: Clue[] = [
    {
      record: at,
      weight: Weight.ESSENTIAL,
      wrong: true,
      message:
        others.length === 0
          ? finding.message
          : storyMessage("with-states", { stateTime: at.time }, { finding: finding.message, states }),
    },
    ...listEndsBeforeHangs(past, hangs).map((record) => ({ record, weight: Weight.FIRST })),
    ...hangs.map((record) => ({ record, weight: Weight.ESSENTIAL })),
    ...clueAt(refusal?.record, Weight.ESSENTIAL, refusal && timesOf(refusal)),
    ...loops.map(({ record, message }) => ({ record, weight: Weight.ESSENTIAL, message })),
    ...waits.map((record) => ({ record, weight: Weight.ESSENTIAL })),
    ...clueAt(lock, Weight.IMPORTANT),
    ...turns.map((record) => ({ record, weight: Weight.IMPORTANT })),
  ];
  // Unless the finding is about the node that hangs, the trace does not prove that a lasting failure is the cause of the
  // stall, and not its effect.
  const cause = hangs.find(({ host }) => nodes.length === 1 || host === finding.host);
  return { clues, why: cause && eventAt(cause) };
}

/** Counts the records that are alike, and returns the last of each kind, the most frequent first. */
function repetitionsIn(records: readonly StoryRecord[], min: number): Repetition[] {
  const repetitions = groupRecords(records, repetitionKey).map((group): Repetition => {
    const [first, record] = [group[0], group.at(-1)] as [StoryRecord, StoryRecord];
    const areEqual = group.every((each) => readsTheSame(first, each));
    return { record, count: group.length, firstRecord: first.index, areEqual };
  });
  // A failure says more than an attempt, and a request more than the change of role that goes with it.
  const rank = ({ record: { data } }: Repetition): number =>
    FAILURE.test(data.kind) ? 2 : Number(data.kind === "message-sent");
  return repetitions.filter(({ count }) => count >= min).sort((a, b) => rank(b) - rank(a) || b.count - a.count);
}

/** Records with the same key are attempts at the same thing. */
function repetitionKey({ host, data }: StoryRecord): string {
  const { kind, aboutType, aboutEntries, outcome, to, code, node, reason, decision } = data;
  const [actor, cause] = [kind.startsWith("operator-") ? "" : host, String(reason).replaceAll(/\d+/g, "")];
  return [actor, kind, aboutType, aboutEntries === 0, decision, outcome, to, code, node, cause].join(" ");
}

function timesOf({ record, count, firstRecord, areEqual }: Repetition): Message {
  const [event, params] = [eventAt(record), { count, firstRecord, eventRecord: record.index }];
  return count === 1 ? event : storyMessage(areEqual ? "times" : "times-alike", params, { event });
}

/** Describes a repetition, and for a request what the other node answered. Returns undefined for a part of a healthy exchange. */
function loopOf(run: ToldRun, repetition: Repetition): Message | undefined {
  const { record, count, firstRecord } = repetition;
  if (record.data.kind !== "message-sent") return timesOf(repetition);
  if ("outcome" in record.data || String(record.data.aboutType).startsWith("ack")) return undefined;
  const [host, to] = [record.host, record.data.to];
  const answer = recordsIn(run, record.time, Infinity).find(
    (each) =>
      each.host === to &&
      each.data.kind === "message-sent" &&
      each.data.to === host &&
      arrivalBehind(run.trace, each)?.data.number === record.data.number,
  );
  const name = nameMessageOf(record.data);
  const params = { host, to, count, firstRecord, eventRecord: record.index };
  // Say that the node asks in vain only if the peer sent it nothing, since an answer may not have been recognized.
  const hasHeard = (each: StoryRecord): boolean =>
    each.host === host && each.index > firstRecord && isHeard(each) && each.data.from === to;
  if (answer === undefined)
    return run.trace.records.some(hasHeard) ? timesOf(repetition) : storyMessage("asks-in-vain", params, { name });
  if (answer.data.outcome !== "refused") return undefined;
  return storyMessage("asks", { ...params, answerRecord: answer.index }, { name, answer: nameMessageOf(answer.data) });
}

/** Says what role a node has, and in which term or epoch; undefined if it reports no state. */
function standingOf(fields: readonly FieldChange[], host: string): Message | undefined {
  const [role, inRaft, term, epoch, last, failed, voters] = (
    [
      "role",
      "core.role",
      "fields.term",
      "fields.epoch",
      "core.lastIndex",
      "fields.failed",
      "core.configuration.configuration.voters",
    ] as const
  ).map((path) => fieldOf(fields, host, path));
  if (role === undefined) return undefined;
  if (failed === true || role === "none") return storyMessage(failed === true ? "has-failed" : "has-no-role", { host });
  const params = {
    host,
    role: String(inRaft ?? role),
    number: Number((last === undefined ? epoch : term) ?? 0),
    last: Number(last ?? 0),
    voters: String(voters ?? ""),
  };
  return storyMessage(
    last !== undefined ? "role-in-term" : typeof epoch === "number" ? "role-in-epoch" : "role",
    params,
  );
}
