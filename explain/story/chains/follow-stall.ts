import { isOfEngine } from "../../../engine/base/events.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { isRoutineMessage, withoutServices } from "../../facts/traffic.ts";
import { contentAt } from "../arrival.ts";
import type { Fact } from "../fact.ts";
import { clueAt, eventAt, isSameEvent, Weight, type Clue, type CausalChain } from "../clues.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { beginsWith, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import { listEndsBeforeHangs, listHangs } from "../steps/program-steps.ts";
import { latestKinds } from "../steps/state-events.ts";
import { stateAt } from "../steps/state-steps.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import { groupRecords } from "../on-the-way/occurrence.ts";

/** Something that happens again and again. */
interface Repetition {
  readonly record: StoryRecord;
  /** All of them, of which `record` is the last. */
  readonly group: readonly StoryRecord[];
}

/** What happens fewer times may be a part of an ordinary recovery. */
const MIN_REPETITIONS = 3;

/** What is sent in these last nanoseconds of a run may have had no time to be answered. */
const UNANSWERED = 50_000_000;

const MAX_WAITS = 3;

/** The fields that show why a node does not lead or serve. */
const STANDING = /^(fields\.(term|epoch|failed)|core\.(lastIndex|configuration\.configuration\.voters))$/;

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
 * Explains why a cluster made no progress: which node refused the clients and with which code, what the nodes kept retrying, and the last
 * events before the stall. Example: the disk of node-1 fills up, and node-1 then refuses every write.
 */
export async function followStall(run: ToldRun, finding: Finding): Promise<CausalChain> {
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
  // Keep one loop of each kind.
  const loops = groupRecords(
    repeated.flatMap((each) => loopClue(run, each) ?? []),
    ({ record: { data } }) => `${data.kind} ${data.aboutType ?? ""}`,
  )
    .flatMap((alike) => alike.slice(0, 1))
    .sort((a, b) => b.weight - a.weight)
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
  const states = others.map((host) => stateAt(run, fields, host, at.time, STANDING));
  const event = { kind: "reported", message: finding.message } as const;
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
      fact: states.length === 0 ? event : { kind: "with-states", event, states },
    },
    ...listEndsBeforeHangs(past, hangs).map((record) => ({ record, weight: Weight.FIRST })),
    ...hangs.map((record) => ({ record, weight: Weight.ESSENTIAL })),
    ...clueAt(refusal?.record, Weight.ESSENTIAL, refusal && timesOf(refusal)),
    ...loops,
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
  const repetitions = groupRecords(records, repetitionKey).map((group) => ({
    record: group.at(-1) as StoryRecord,
    group,
  }));
  // A failure says more than an attempt, and a request more than the change of role that goes with it.
  const rank = ({ record: { data } }: Repetition): number =>
    FAILURE.test(data.kind) ? 2 : Number(data.kind === "message-sent");
  return repetitions
    .filter(({ group }) => group.length >= min)
    .sort((a, b) => rank(b) - rank(a) || b.group.length - a.group.length);
}

/** Records with the same key are attempts at the same thing. */
function repetitionKey({ host, data }: StoryRecord): string {
  const { kind, aboutType, aboutEntries, outcome, to, code, node, reason, decision } = data;
  const [actor, cause] = [kind.startsWith("operator-") ? "" : host, String(reason).replaceAll(/\d+/g, "")];
  return [actor, kind, aboutType, aboutEntries === 0, decision, outcome, to, code, node, cause].join(" ");
}

function timesOf({ record, group }: Repetition): Fact {
  const [event, areEqual] = [eventAt(record), group.every((each) => isSameEvent(record, each))];
  return group.length === 1 ? event : { kind: "times", event, count: group.length, areEqual };
}

/** Tells a repetition, and for a request what the other node answered. Returns undefined for a part of a healthy exchange. */
function loopClue(run: ToldRun, repetition: Repetition): Clue | undefined {
  const { record, group } = repetition;
  // What is refused for lack of a leader is only a symptom.
  const toClue = (fact: Fact, { data } = record): Clue => {
    const isSymptom = Object.values(data).some((value) => value === "not-leader" || value === "not-primary");
    return { record, fact, weight: isSymptom ? Weight.IMPORTANT : Weight.ESSENTIAL };
  };
  if (record.data.kind !== "message-sent") return toClue(timesOf(repetition));
  if ("outcome" in record.data || String(record.data.aboutType).startsWith("ack")) return undefined;
  const [host, to] = [record.host, record.data.to];
  const answer = recordsIn(run, record.time, Infinity).find(
    (each) =>
      each.host === to &&
      each.data.kind === "message-sent" &&
      each.data.to === host &&
      arrivalBehind(run.trace, each)?.data.number === record.data.number,
  );
  const asks = { kind: "asks", host, to, request: contentAt(run, record), count: group.length } as const;
  if (answer?.data.outcome === "refused")
    return toClue({ ...asks, answer: contentAt(run, answer), evidence: [answer.index] }, answer);
  if (answer !== undefined) return undefined;
  // Say that the node asks in vain only if the peer sent it nothing, since an answer may not have been recognized.
  const hasHeard = run.trace.records
    .slice(group[0]?.index)
    .some((each) => each.host === host && isHeard(each) && each.data.from === to);
  return toClue(hasHeard ? timesOf(repetition) : { ...asks, answer: undefined });
}
