/**
 * Steps for a compiled program. The trace has its messages, its calls on files and its log, but not what it stores or
 * decides, so these steps state nothing about that.
 */
import { traceOfCall } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Finding } from "../../runs/scenario.ts";
import { findAdapterResult, findRelay } from "./answering-node.ts";
import { clueAt, endOf, eventAt, storyMessage, Weight, type Clue, type Trail } from "./clues.ts";
import { arrivalBehind } from "../facts/cause-chain.ts";
import { is, recordsIn, type StoryRecord } from "../facts/events.ts";
import { isDown } from "../facts/outages.ts";
import { lossesAt } from "./lost-files.ts";
import { findBearing, stoppedClue } from "./stopped-messages.ts";
import type { ToldRun } from "./told-run.ts";

const MAX_LINES = 3;
const MAX_ANSWERS = 2;

/** Tells how a program ended by itself; undefined if the node crashed in another way. */
export function followProgramEnd(run: ToldRun, { host, time }: Finding): Trail | undefined {
  const own = recordsIn(run, 0, time).filter((record) => record.host === host);
  const end = own.findLast((record) => record.time === time && is(record, "program-ended"));
  if (end === undefined) return undefined;
  const start = own.findLast((record) => is(record, "host-started"));
  const isStarting = !own.some((record) => is(record, "node-ready") && record.incarnation === end.incarnation);
  const said = end.data.panic === undefined ? linesBefore(run, host, end).at(-1) : end;
  const event = eventAt(said?.time === time ? said : end);
  return {
    clues: [
      { record: end, weight: Weight.ESSENTIAL, wrong: true },
      ...clueAt(isStarting ? start : arrivalBehind(run.trace, end), Weight.ESSENTIAL),
    ],
    why: storyMessage(isStarting ? "why-no-start" : "why-ended", { host }, { event }),
  };
}

/** Tells a panic that a server has survived; undefined if the trace lacks it. */
export function followHandlerPanic(run: ToldRun, { host, time }: Finding): Trail | undefined {
  const own = recordsIn(run, 0, time).filter((record) => record.host === host);
  const panic = own.findLast((record) => is(record, "handler-panicked"));
  if (panic === undefined) return undefined;
  return { clues: reportClues(run, panic), why: storyMessage("why-panicked", { host, error: panic.data.error }) };
}

/** Tells an assertion that a server has reported as broken; undefined if the trace lacks it. */
export function followBrokenAssertion(run: ToldRun, { host, time, message }: Finding): Trail | undefined {
  const broken = recordsIn(run, time, time)
    .filter((record) => is(record, "program-assertion-broken"))
    .find(({ data }) => data.assertion === message.params["assertion"]);
  if (broken === undefined) return undefined;
  const why = storyMessage("why-assertion-broken", { host, statement: broken.data.statement });
  return { clues: reportClues(run, broken), why };
}

/**
 * Returns a step in which a program has reported its own failure, and what it had been asked. The trace links no request
 * to a step that follows a wait for the disk, so then a request is shown only if no other one awaits its reply.
 */
function reportClues(run: ToldRun, report: StoryRecord): Clue[] {
  const own = recordsIn(run, 0, report.time).filter(({ host }) => host === report.host);
  const life = own.slice(own.findLastIndex((record) => is(record, "host-started")) + 1);
  const requests = life.filter((record) => is(record, "server-asked"));
  const replies = life.filter((record) => is(record, "server-replied")).filter(({ index }) => index < report.index);
  const isOpen = ({ index, data }: StoryRecord): boolean =>
    index < report.index && !replies.some((reply) => reply.index > index && reply.data.request === data.request);
  const cause = requests.findLast(({ event }) => event === report.event) ?? arrivalBehind(run.trace, report);
  const open = cause === undefined ? requests.filter(isOpen) : [];
  return [
    { record: report, weight: Weight.ESSENTIAL, wrong: true },
    ...clueAt(cause, Weight.ESSENTIAL),
    ...clueAt(open.length === 1 ? open[0] : undefined, Weight.IMPORTANT),
  ];
}

/**
 * Returns what programs did on the way to the marked step.
 *
 * @param write the change that the story is about, if there is one
 * @param losses the steps that say what files lost
 */
export function programClues(
  run: ToldRun,
  at: StoryRecord,
  write: RecordedOperation | undefined,
  losses: readonly Clue[],
): Clue[] {
  const { nodes } = run.machines;
  const node = findNodeOf(run, at);
  const lines = (node === undefined ? nodes : [node]).flatMap((host) =>
    selectLines(run, linesBefore(run, host, at), at).slice(node === undefined ? -1 : -MAX_LINES),
  );
  const lost = losses.flatMap(({ record }) => lossesAt(run, record));
  return [
    ...clueAt(findAdapterResult(run, at), Weight.ESSENTIAL),
    ...clueAt(write && findAdapterResult(run, endOf(run, write)), Weight.ESSENTIAL),
    ...clueAt(write && findCutAfterRestart(run, at, write), Weight.ESSENTIAL),
    ...startClues(run, at, node, write),
    ...errorClues(run, at, node),
    ...lastWordClues(run, at),
    ...(write === undefined ? fileClues(run, lost) : unsyncedAnswerClues(run, at, write, lost)),
    ...lines.reverse().map((record, age) => ({ record, weight: age === 0 ? Weight.IMPORTANT : Weight.HELPFUL })),
  ];
}

/**
 * Finds where a restarted node has shortened a file to before the bytes in which it had stored the key of a write, as a
 * recovery does that takes them for a torn tail.
 */
function findCutAfterRestart(run: ToldRun, at: StoryRecord, write: RecordedOperation): StoryRecord | undefined {
  const { node, key = "", invoked, completed } = write;
  const own = recordsIn(run, invoked, at.time).filter(({ host }) => host === node);
  const stored = own
    .filter((record) => is(record, "file-written"))
    .find((record) => record.time <= completed && run.contentOf(record)?.keys?.includes(key) === true);
  if (stored === undefined) return undefined;
  const { path, position } = stored.data;
  const later = own.filter(({ index }) => index > stored.index);
  const cut = later
    .filter((record) => is(record, "file-truncated"))
    .find(({ data }) => data.path === path && data.length <= position);
  if (cut === undefined) return undefined;
  // A node that serves shortens its log as a matter of course, after a snapshot.
  const last = later.findLast((record) => record.index < cut.index && is(record, "host-started", "node-ready"));
  return last !== undefined && is(last, "host-started") ? cut : undefined;
}

/**
 * Returns which build the marked node ran, and which one took the write. Of a program that has no other build, only a
 * story about its end says the name.
 */
function startClues(
  run: ToldRun,
  at: StoryRecord,
  node: string | undefined,
  write: RecordedOperation | undefined,
): Clue[] {
  const starts = recordsIn(run, 0, at.time).filter(
    (record) =>
      is(record, "old-build-started", "new-build-started") ||
      (is(record, "program-started") && is(at, "program-ended")),
  );
  const ofMarked = starts.findLast(({ host }) => host === node);
  const ofWrite = write && starts.findLast(({ host, time }) => host === write.node && time <= write.completed);
  return [ofMarked, ofWrite].flatMap((record) => clueAt(record, Weight.ESSENTIAL));
}

/** Returns the last line on each output stream of a program that has ended, if it logs to standard output. */
function lastWordClues(run: ToldRun, at: StoryRecord): Clue[] {
  const lines = is(at, "program-ended") ? linesBefore(run, at.host, at) : [];
  const lastLines = new Map(lines.map((line) => [line.data.stream, line]));
  return lastLines.has("stdout") ? [...lastLines.values()].flatMap((line) => clueAt(line, Weight.ESSENTIAL)) : [];
}

export function listRefusedFeatures({ trace }: ToldRun): string[] {
  const refusals = trace.records.filter((record) => is(record, "feature-refused"));
  return [...new Set(refusals.map(({ data }) => data.feature))];
}

/** Returns the node on which a step happened, or whose program gave its answer. */
function findNodeOf(run: ToldRun, at: StoryRecord): string | undefined {
  const { node } = (findRelay(run, at) ?? at).data;
  return run.machines.nodes.find((each) => each === at.host || each === node);
}

/**
 * Returns the start of an acknowledged write if one of the story's faults struck before its answer, and a lost message
 * that carried it to the node of the marked step.
 */
export function hinderedWriteClues(
  run: ToldRun,
  at: StoryRecord,
  write: RecordedOperation,
  faults: readonly Clue[],
): Clue[] {
  const { invoked, completed, outcome } = write;
  if (outcome !== "ok" || completed > at.time) return [];
  const isStruck = faults.some(({ record }) => invoked < record.time && record.time < completed);
  const call = isStruck ? traceOfCall(write, recordsIn(run, invoked, invoked)) : undefined;
  const start = call && storyMessage("answered-later", { lasted: completed - invoked }, { event: eventAt(call) });
  return [...clueAt(call, Weight.IMPORTANT, start), ...lostMessageClue(run, at, write)];
}

function lostMessageClue(run: ToldRun, at: StoryRecord, { op, key, input, invoked }: RecordedOperation): Clue[] {
  if (op !== "write" || key === undefined || typeof input !== "string") return [];
  const node = findNodeOf(run, at);
  const change = { key, value: input };
  const carriers = recordsIn(run, invoked, at.time)
    .filter((record) => is(record, "message-dropped", "message-delivered"))
    .filter(({ data }) => data.to === node && run.machines.nodes.includes(data.from))
    .filter((record) => findBearing(run, record, change) === "carries");
  // A loss explains nothing if another message has brought the value.
  return carriers.some((record) => is(record, "message-delivered")) ? [] : stoppedClue(run, carriers, change);
}

/**
 * Returns the latest stack and the latest error text of a program. Beside a wrong answer they are only background.
 *
 * @param node the node of the marked step, if it has one
 */
function errorClues(run: ToldRun, at: StoryRecord, node: string | undefined): Clue[] {
  const own = run.trace.records.slice(0, at.index + 1).filter(({ host }) => node === undefined || host === node);
  const end = own.findLast((record) => is(record, "program-ended"));
  const stack = own.findLast((record) => is(record, "program-stack") && record.event === end?.event);
  const begin = findBeginning(run);
  // A client traces a scan without a key.
  const isAnswerTo = ({ data }: StoryRecord): boolean =>
    data.op === at.data.op && (data.op === "scan" || data.key === at.data.key);
  const isRelated = (record: StoryRecord): boolean => {
    if (is(at, "client-refused")) return isAnswerTo(record);
    return is(at, "client-answered") ? record.data.key === at.data.key : record.index > begin;
  };
  // The server's own reply says more than the error that the adapter has made of it.
  const told = findAdapterResult(run, at)?.event;
  const error = own.findLast((record) => is(record, "program-erred") && isRelated(record));
  const weight = is(at, "client-answered") ? Weight.HELPFUL : Weight.ESSENTIAL;
  return [stack, stack && end, error?.event === told ? undefined : error].flatMap((record) =>
    record === at ? [] : clueAt(record, weight),
  );
}

/** Returns the index of the first operation or fault. Errors before it belong to a healthy start. */
function findBeginning({ trace }: ToldRun): number {
  return trace.records.find((record) => is(record, "fault-began", "client-invoked"))?.index ?? 0;
}

/** Returns the lines that a program has logged since it started, without a panic and the stack that follows it. */
function linesBefore(run: ToldRun, host: string, at: StoryRecord): StoryRecord[] {
  const own = run.trace.records.slice(0, at.index + 1).filter((record) => record.host === host);
  const life = own.slice(own.findLastIndex((record) => is(record, "host-started")) + 1);
  const lines = life.filter((record) => is(record, "program-logged"));
  const panic = life.find((record) => is(record, "program-ended"))?.data.panic;
  const first = lines.findLastIndex(({ data }) => panic?.startsWith(data.line) === true);
  return first < 0 ? lines : lines.slice(0, first);
}

/**
 * Selects the lines that are worth quoting. A quiet program logs only what matters. Of a server's many lines, these are
 * its last words before an exit, and the warnings and errors that it does not also log in a healthy start.
 */
function selectLines(run: ToldRun, lines: readonly StoryRecord[], at: StoryRecord): readonly StoryRecord[] {
  if (lines.length <= MAX_LINES) return lines;
  const { records } = run.trace;
  const patternOf = ({ data }: StoryRecord): string => (data.line ?? "").replaceAll(/\w*\d[\w.]*/g, "0");
  const start = records.slice(0, findBeginning(run)).filter((record) => is(record, "program-logged"));
  const usual = new Set(start.map(patternOf));
  const last = lines.at(-1);
  const hasEnded = records
    .slice(last?.index, at.index + 1)
    .some((record) => is(record, "program-ended") && record.event === last?.event);
  const unusual = lines.filter(
    (line) => (hasEnded && line === last) || ("level" in line.data && !usual.has(patternOf(line))),
  );
  const latest = new Map(unusual.map((line) => [patternOf(line), line]));
  return unusual.filter((line) => latest.get(patternOf(line)) === line);
}

/** Returns the creation of the youngest file that lost something, and the last rename, or else sync, after it. */
function fileClues(run: ToldRun, lost: readonly StoryRecord[]): Clue[] {
  const [last] = lost;
  if (last === undefined) return [];
  const own = recordsIn(run, 0, last.time).filter(({ host }) => host === last.host);
  const paths = lost
    .filter((each) => each.time === last.time && own.includes(each) && is(each, "disk-lost-name", "disk-lost-bytes"))
    .map(({ data }) => data.path);
  const created = own.findLast((record) => is(record, "file-created") && paths.includes(record.data.path));
  const later = own.filter(({ index }) => index > (created?.index ?? Infinity));
  const published =
    later.findLast((record) => is(record, "file-renamed", "files-exchanged")) ??
    later.findLast((record) => is(record, "file-synced", "range-synced"));
  return [created, published].flatMap((record) => clueAt(record, Weight.ESSENTIAL));
}

/**
 * Returns what nodes sent during a write before any sync, if they later lost bytes or went down without a sync. Records
 * are matched by time, because the trace links no effect to a message that arrives while a program waits for its disk.
 */
function unsyncedAnswerClues(
  run: ToldRun,
  at: StoryRecord,
  write: RecordedOperation,
  lost: readonly StoryRecord[],
): Clue[] {
  // The syncs of a shared disk are recorded on its server.
  if (write.outcome !== "ok" || write.key === undefined || run.machines.disks.length > 0) return [];
  const params = { key: write.key, operation: write.index };
  const relay = findRelay(run, endOf(run, write));
  const clues = run.machines.nodes.flatMap((host) => {
    // A node that only redirects has nothing to sync.
    if (host === relay?.host) return [];
    const own = recordsIn(run, write.invoked, at.time).filter((record) => record.host === host);
    const to = host === write.node ? endOf(run, write)?.host : write.node;
    const sent = own.findLast((each) => each.time < write.completed && is(each, "message-sent") && each.data.to === to);
    const next = own.find((record) => is(record, "file-synced", "range-synced") || isDown(record));
    if (sent === undefined || next === undefined || next.index < sent.index) return [];
    if (!isDown(next) && !lost.some((each) => is(each, "disk-lost-bytes") && own.includes(each))) return [];
    return clueAt(sent, Weight.ESSENTIAL, storyMessage("before-sync", params, { event: eventAt(sent) }));
  });
  return clues.slice(0, MAX_ANSWERS);
}
