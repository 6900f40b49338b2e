/**
 * Makes the story steps for a compiled program, such as a failed file call, the last lines of its log, and its exit. The trace has the
 * program's messages, file calls and log, but not what the program stores or decides, so no step claims to know that.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { findAdapterResult, findNodeOf } from "../answering-node.ts";
import { clueAt, eventAt, Weight, type Clue, type CausalChain } from "../clues.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { findBeginning, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isFileCall, listChangedNames } from "../../facts/file-calls.ts";
import { describeError } from "../files/find-damage.ts";
import { showsService } from "../files/stored-change.ts";
import { isFailure, isProbe } from "../on-the-way/list-further.ts";
import { omitErrorsOfTransactions } from "../statements/failed-statement.ts";
import type { ToldRun } from "../told-run.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import { listConnectionSteps } from "../statements/application-steps.ts";
import { listLogSteps, listLoopSteps } from "./log-steps.ts";

const MAX_LINES = 3;
/** The time in which a program answers a request, and so notices that its client has hung up. */
const AFTER_HANG_UP = 10 * MILLISECOND;
/** The time in which a program gives up after a call has failed. */
const AFTER_FAILURE = 10 * MILLISECOND;

/** Tells how a program ended by itself; undefined if the node crashed in another way. */
export function followProgramEnd(run: ToldRun, { host, time }: Finding): CausalChain | undefined {
  const own = recordsIn(run, 0, time).filter((record) => record.host === host);
  const end = own.findLast((record) => record.time === time && is(record, "program-ended"));
  if (end === undefined) return undefined;
  const start = own.findLast((record) => is(record, "host-started"));
  const isStarting = !own.some((record) => is(record, "node-ready") && record.incarnation === end.incarnation);
  const lines = linesBefore(run, host, end);
  const { panic, fatal } = end.data;
  const failures = own.filter(
    (record) => fatal === undefined && record.time === time && is(record, "last-failed-call", "earlier-failed-call"),
  );
  // The end quotes a panic or a fatal line. Without either, the last words are all that the program has said of its end.
  const lastWords = fatal === undefined ? new Map(lines.map((line) => [line.data.stream, line])).values() : [];
  const failed = explainFailedCall(run, own, end, lines);
  return {
    clues: [
      { record: end, weight: Weight.ESSENTIAL, wrong: true },
      ...(failed?.clues ?? []),
      ...[...lastWords].flatMap((line) => clueAt(line, panic === undefined ? Weight.FIRST : Weight.ESSENTIAL)),
      ...failures.flatMap((call) => clueAt(call, Weight.FIRST)),
      ...clueAt(isStarting ? start : arrivalBehind(run.trace, end), Weight.ESSENTIAL),
    ],
    why: failed?.why ?? ((panic ?? fatal) === undefined ? undefined : eventAt(end)),
    seen: eventAt(failures.at(-1) ?? end),
  };
}

/** Gives as the cause of a program's end that its last call on a file has failed, and tells who had left that file so. */
function explainFailedCall(
  run: ToldRun,
  own: readonly StoryRecord[],
  end: StoryRecord,
  lines: readonly StoryRecord[],
): CausalChain | undefined {
  const past = own.filter(({ index }) => index < end.index);
  const call = past.findLast(
    (each) => isFailure(each) || isFileCall(each) || showsService(each) || is(each, "host-started"),
  );
  if (call?.data.code === undefined || !isFailure(call) || end.time - call.time > AFTER_FAILURE) return undefined;
  const path = String(call.data.path);
  // Programs often look for files that need not exist, and a fatal line may have another reason. So such a call counts
  // only if the program's last words name its file or its error.
  const reason = end.data.panic ?? end.data.fatal;
  const words =
    reason === undefined ? lines.filter(({ index }) => index > call.index).map(({ data }) => data.line) : [reason];
  const names = [path.slice(path.lastIndexOf("/") + 1), call.data.code];
  const isNamed = words.some((line) =>
    String(line)
      .split(/[^\w.-]+/)
      .some((each) => names.includes(each)),
  );
  const isDoubtful = isProbe(run, call) || (reason !== undefined && call.data.injected !== true);
  if (isDoubtful && !isNamed) return undefined;
  const error = describeError(run, call);
  const naming = past.findLast((each) => listChangedNames(each).includes(path));
  const starts = past.filter((each) => is(each, "host-started") && each.index > (naming?.index ?? 0));
  const origin = starts.length === 1 ? naming : undefined;
  const isCreation = origin !== undefined && (is(origin, "file-created") || origin.data.to === path);
  const isInWay = origin !== undefined && error.code === (isCreation ? "EEXIST" : "ENOENT");
  const left = isInWay ? (isCreation ? "created" : "removed") : undefined;
  return {
    clues: [call, isInWay ? origin : undefined].flatMap((record) => clueAt(record, Weight.FIRST)),
    why: { kind: "ended-after-call", host: end.host, ...error, left, evidence: [call.index] },
  };
}

/**
 * Tells a failure that a server has reported and survived; undefined if the trace lacks it. A thread or a process may fail
 * during any request, so only the story of a handler or an assertion says what the server had been asked.
 */
export function followReportedFailure(run: ToldRun, finding: Finding): CausalChain | undefined {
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

/** A program may hang on what its previous process left, if that ended by itself after a disk's error. Returns both events. */
export function listEndsBeforeHangs(past: readonly StoryRecord[], hangs: readonly StoryRecord[]): StoryRecord[] {
  return [...new Set(hangs.map(({ host }) => host))].flatMap((host) => {
    const own = past.filter((record) => record.host === host);
    const start = own.findLastIndex((record) => is(record, "host-started"));
    const earlier = own.slice(0, Math.max(0, start));
    const life = earlier.slice(earlier.findLastIndex((record) => is(record, "host-started")) + 1);
    const failure = life.findLast((record) => record.data.injected === true || is(record, "sync-failed"));
    const end = life.find((record) => is(record, "program-ended"));
    return failure === undefined || end === undefined ? [] : [failure, end];
  });
}

/**
 * Returns what programs did on the way to the marked step.
 *
 * @param write the change that the story is about, if there is one
 */
export function programClues(
  run: ToldRun,
  finding: Finding,
  { record: at, fact }: Clue,
  write: RecordedOperation | undefined,
): Clue[] {
  const node = findNodeOf(run, at);
  const isOfProgress = propertiesOf(finding.kind).severity === "progress";
  const loops = isOfProgress ? [...listLoopSteps(run, at), ...listConnectionSteps(run, at)] : [];
  return [
    ...loops,
    ...clueAt(fact?.kind === "answer" ? undefined : findAdapterResult(run, at), Weight.ESSENTIAL),
    ...startClues(run, at, node, write),
    ...errorClues(run, at, node),
    ...clueAt(findHangUp(run, at), Weight.IMPORTANT),
    ...listLines(run, at, node, write).filter(({ record }) => !loops.some((loop) => loop.record === record)),
  ];
}

/** Returns the rare lines of the marked node, or of all nodes. A quiet program logs only what matters. */
function listLines(
  run: ToldRun,
  at: StoryRecord,
  node: string | undefined,
  write: RecordedOperation | undefined,
): Clue[] {
  const hosts = node === undefined ? run.machines.nodes : [node];
  const past = run.trace.records.slice(0, at.index + 1);
  const starts = hosts.flatMap((host) => past.findLast((each) => each.host === host && is(each, "host-started")) ?? []);
  const lines = node === undefined ? [] : linesBefore(run, node, at);
  // What follows the fatal line or the panic only describes the end.
  const fatal = is(at, "program-ended")
    ? (lines.findLast(({ data }) => data.line === at.data.fatal) ?? lines.at(-1))
    : undefined;
  const until = fatal?.index ?? (is(at, "program-ended") ? (starts[0]?.index ?? 0) : at.index);
  const since = Math.min(write?.invoked ?? Infinity, ...starts.map(({ time }) => time));
  const rare = listLogSteps(run, [...hosts.map((host) => ({ ...at, host })), ...starts], since, until);
  const all =
    lines.length <= MAX_LINES ? omitErrorsOfTransactions(run, lines).filter(({ index }) => index <= until) : [];
  const clues = [
    // A failure that the program has survived already quotes its stack.
    ...rare.filter(({ record }) => !is(at, "handler-panicked") || "level" in record.data),
    ...all.reverse().map((record, age) => ({ record, weight: age === 0 ? Weight.IMPORTANT : Weight.HELPFUL })),
  ];
  // The marked step quotes these lines itself.
  return clues.filter(({ record: { data } }) => data.line !== at.data.fatal && data.line !== at.data.error);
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

/** Returns the last hang-up of a client, if the program has then ended of SIGPIPE, or has ended at once. */
function findHangUp(run: ToldRun, at: StoryRecord): StoryRecord | undefined {
  if (!is(at, "program-ended")) return undefined;
  const since = at.data.signal === "SIGPIPE" ? 0 : at.time - AFTER_HANG_UP;
  return recordsIn(run, since, at.time).findLast((record) => record.host === at.host && is(record, "client-hung-up"));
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
