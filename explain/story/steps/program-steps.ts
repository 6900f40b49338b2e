/**
 * Steps for a compiled program. The trace has its messages, its calls on files and its log, but not what it stores or
 * decides, so these steps state nothing about that.
 */
import { printable } from "../../../messages/printable.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { findAdapterResult, findNodeOf } from "../answering-node.ts";
import { clueAt, eventAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { findBeginning, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { omitErrorsOfTransactions } from "../statements/other-errors.ts";
import type { ToldRun } from "../told-run.ts";

const MAX_LINES = 3;

/** Tells how a program ended by itself; undefined if the node crashed in another way. */
export function followProgramEnd(run: ToldRun, { host, time }: Finding): Trail | undefined {
  const own = recordsIn(run, 0, time).filter((record) => record.host === host);
  const end = own.findLast((record) => record.time === time && is(record, "program-ended"));
  if (end === undefined) return undefined;
  const start = own.findLast((record) => is(record, "host-started"));
  const isStarting = !own.some((record) => is(record, "node-ready") && record.incarnation === end.incarnation);
  const lines = linesBefore(run, host, end);
  const errors = selectUnusual(run, lines).filter(({ data }) => data.level === "error");
  const error = end.data.panic === undefined ? errors.at(-1) : undefined;
  const lastOfStreams = new Map(lines.map((line) => [line.data.stream, line])).values();
  const failures =
    error === undefined
      ? own.filter((record) => record.time === time && is(record, "last-failed-call", "earlier-failed-call"))
      : [];
  const hasExited = end.data.panic === undefined && end.data.status !== undefined;
  // An older line, such as the greeting of the start, says nothing about the exit.
  const said = hasExited ? lines.findLast((line) => line.time === time) : end;
  return {
    clues: [
      { record: end, weight: Weight.ESSENTIAL, wrong: true },
      ...[errors[0], error, ...failures].flatMap((line) => clueAt(line, Weight.FIRST)),
      ...[...lastOfStreams].flatMap((line) => clueAt(line, Weight.ESSENTIAL)),
      ...clueAt(isStarting ? start : arrivalBehind(run.trace, end), Weight.ESSENTIAL),
      ...clueAt(lines.at(-2), Weight.IMPORTANT),
    ],
    why:
      error === undefined
        ? said && eventAt(said)
        : storyMessage("why-last-error", { host, line: printable(error.data.line ?? ""), errorRecord: error.index }),
    // A call may have failed harmlessly, so it is not given as the cause.
    seen: eventAt(failures.at(-1) ?? end),
  };
}

/**
 * Tells a failure that a server has reported and survived; undefined if the trace lacks it. A thread or a process may fail
 * during any request, so only the story of a handler or an assertion says what the server had been asked.
 */
export function followReportedFailure(run: ToldRun, finding: Finding): Trail | undefined {
  const own = recordsIn(run, 0, finding.time).filter(({ host }) => host === finding.host);
  const kind = finding.kind === "handler-panicked" ? finding.kind : "program-assertion-broken";
  const report = own.findLast((each) => is(each, kind) && each.data.assertion === finding.message.params["assertion"]);
  if (report === undefined) return undefined;
  const { part = "handler" } = report.data;
  const request = part === "handler" ? findRequest(run, own, report) : undefined;
  return {
    clues: [{ record: report, weight: Weight.ESSENTIAL, wrong: true }, ...clueAt(request, Weight.ESSENTIAL)],
    why: eventAt(report),
  };
}

/** The trace links no request to a step that follows a wait for the disk, so then it must be the only one without a reply. */
function findRequest(run: ToldRun, own: readonly StoryRecord[], report: StoryRecord): StoryRecord | undefined {
  const life = own.slice(own.findLastIndex((record) => is(record, "host-started")) + 1);
  const requests = life.filter((record) => is(record, "server-asked"));
  const replies = life.filter((record) => is(record, "server-replied")).filter(({ index }) => index < report.index);
  const open = requests.filter(
    ({ index, data }) =>
      index < report.index && !replies.some((reply) => reply.index > index && reply.data.request === data.request),
  );
  const cause = requests.findLast(({ event }) => event === report.event) ?? arrivalBehind(run.trace, report);
  return cause ?? (open.length === 1 ? open[0] : undefined);
}

/** Returns the records that say which programs hung at the time of a finding, and where they wait at the end of the run. */
export function listHangs(run: ToldRun, { time }: Finding): StoryRecord[] {
  const later = recordsIn(run, time, Infinity);
  return later
    .filter((record) => is(record, "program-hangs") && record.time - record.data.waitedNs <= time)
    .flatMap(({ host, index }) => later.filter((record) => record.host === host && record.index >= index));
}

/**
 * Returns what programs did on the way to the marked step.
 *
 * @param write the change that the story is about, if there is one
 */
export function programClues(
  run: ToldRun,
  { record: at, message }: Clue,
  write: RecordedOperation | undefined,
): Clue[] {
  const { nodes } = run.machines;
  const node = findNodeOf(run, at);
  const lines = (node === undefined ? nodes : [node]).flatMap((host) =>
    omitErrorsOfTransactions(run, selectLines(run, linesBefore(run, host, at))).slice(
      node === undefined ? -1 : -MAX_LINES,
    ),
  );
  return [
    ...clueAt(message?.id === "story-answer" ? undefined : findAdapterResult(run, at), Weight.ESSENTIAL),
    ...startClues(run, at, node, write),
    ...errorClues(run, at, node),
    ...clueAt(findHangUp(run, at), Weight.IMPORTANT),
    ...lines.reverse().map((record, age) => ({ record, weight: age === 0 ? Weight.IMPORTANT : Weight.HELPFUL })),
  ];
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
  return [stack, error?.event === told ? undefined : error].flatMap((record) =>
    record === at ? [] : clueAt(record, weight),
  );
}

/** Returns the last hang-up of a client, if the program has then ended of a broken connection. */
function findHangUp(run: ToldRun, at: StoryRecord): StoryRecord | undefined {
  if (!is(at, "program-ended")) return undefined;
  const own = recordsIn(run, 0, at.time).filter(({ host }) => host === at.host);
  const lastWords = own.filter(({ time }) => time === at.time).map(({ data }) => data);
  if (!/SIGPIPE|EPIPE|broken ?pipe/i.test(JSON.stringify(lastWords))) return undefined;
  return own.findLast((record) => is(record, "client-hung-up"));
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
 * the warnings and errors that it does not also log in a healthy start.
 */
function selectLines(run: ToldRun, lines: readonly StoryRecord[]): readonly StoryRecord[] {
  if (lines.length <= MAX_LINES) return lines;
  const unusual = selectUnusual(run, lines);
  const latest = new Map(unusual.map((line) => [patternOf(line), line]));
  return unusual.filter((line) => latest.get(patternOf(line)) === line);
}

function selectUnusual(run: ToldRun, lines: readonly StoryRecord[]): StoryRecord[] {
  const start = run.trace.records.slice(0, findBeginning(run)).filter((record) => is(record, "program-logged"));
  const usual = new Set(start.map(patternOf));
  return lines.filter((line) => "level" in line.data && !usual.has(patternOf(line)));
}

/** Returns a line of a log without its numbers, which differ between lines of one kind. */
export function patternOf({ data }: StoryRecord): string {
  return (data.line ?? "").replaceAll(/\w*\d[\w.]*/g, "0");
}
