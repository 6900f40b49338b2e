import { msg, type Translatable } from "../../../host/text/translatable.ts";
import { adviceFor } from "./advice.ts";
import { caseCode } from "../case-code.ts";
import type { Line, Piece } from "../crash-test-error.ts";
import type { Failure } from "../failure.ts";
import { eventsOf } from "./failure-events.ts";
import { filesOf } from "../folder-content.ts";
import { remainsOf } from "./lost-changes.ts";
import type { CrashTestReport } from "../options.ts";

const MAX_LINES = 16;
const MAX_KEPT = 4;

/** Describes a failure: the calls, what the disk had kept, what the library found, and how to fix it. */
export function describeFailure(failure: Failure, report: CrashTestReport): Line[] {
  const { where, problem } = failure;
  const { crashes } = where;
  const last = crashes.at(-1);
  const advice = adviceFor(failure);
  const what = { lost: msg`saved data is lost`, damaged: msg`data is damaged`, hangs: msg`the library hangs` }[
    problem.kind
  ];
  return [
    [msg`after ${causeOf(failure)}, ${what}: ${problem.text}`],
    [],
    ...eventLines(failure),
    [],
    ...(last?.state === undefined || where.resumed === true ? [] : remainsLines(failure, last.state)),
    [msg`The library found:`],
    ...shortened(fileLines(failure)),
    [],
    ...(advice === undefined ? [] : [[msg`To fix this, ${advice}`]]),
    [msg`To repeat only this case, add the option only: "${caseCode(where)}".`],
    [msg`(${report.calls} calls, ${report.states} disk states, ${report.checks} of them different)`],
  ];
}

function causeOf({ where: { crashes, fault }, afterFault }: Failure): Translatable {
  if (fault === undefined) {
    return crashes.at(-1)?.state === undefined ? msg`the process was killed` : msg`a power loss`;
  }
  const injected = fault.name === "io-error" ? msg`an I/O error` : msg`the disk was full`;
  if (afterFault === undefined) return injected;
  return afterFault === "kill" ? msg`${injected} and the process was killed` : msg`${injected} and a power loss`;
}

function fileLines({ found }: Failure): Line[] {
  const files = [...filesOf(found())];
  if (files.length === 0) return [["  ", msg`an empty folder`]];
  return files.map(([name, content]) => [`  ${name}  `, content === undefined ? "" : describeContent(content)]);
}

/** Lists the calls up to the crash below the line of the library that makes them. */
function eventLines(failure: Failure): Line[] {
  return eventsOf(failure).map(({ kind, text, call }) => {
    if (kind === "call") return [`  ${String(call ?? "").padStart(3)}  `, ...text];
    if (kind === "saved") return ["       ", ...text];
    return kind === "crash" ? ["    →  ", ...text] : text;
  });
}

/**
 * Lists what a power loss left of the unsynced changes, starting with what is missing, because that explains the
 * failure.
 */
function remainsLines({ before, found }: Failure, state: readonly number[]): Line[] {
  const { lost, kept } = remainsOf(before, found(), state);
  if (lost.length + kept.length === 0) return [];
  const more = kept.length - MAX_KEPT;
  const pieces: Piece[] = [...lost, ...kept.slice(-MAX_KEPT), ...(more > 0 ? [msg`kept: ${more} more`] : [])];
  return [[msg`Of what was not synced, the disk had:`], ...shortened(pieces.map((piece) => ["  ", piece])), []];
}

const MAX_CONTENT = 60;

function describeContent(content: Uint8Array): Translatable {
  if (content.length === 0) return msg`0 bytes`;
  const start = Buffer.from(content.subarray(0, MAX_CONTENT)).toString("utf8");
  const text = JSON.stringify(start).replaceAll("\\u0000", "\\0");
  return msg`${content.length} bytes: ${text + (content.length > MAX_CONTENT ? "…" : "")}`;
}

function shortened(lines: readonly Line[]): Line[] {
  if (lines.length <= MAX_LINES) return [...lines];
  return [...lines.slice(0, MAX_LINES - 1), ["  ", msg`… and ${lines.length - MAX_LINES + 1} more`]];
}
