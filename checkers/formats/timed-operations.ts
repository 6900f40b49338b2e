import { dateMoment } from "../text/date-text.ts";
import { COUNTING } from "../history.ts";
import { msg } from "../../host/text/translatable.ts";
import { isAnswerTime, isTime } from "./entry-clock.ts";
import { HistoryFormatError } from "./format-error.ts";
import { plainTime } from "./plain-time.ts";
import type { WholeOperation } from "./porcupine.ts";
import { isInvocation } from "./recorder-events.ts";
import { answerIn, isFailure, reportedOutcome, withReplyAsStatus } from "./reported-outcome.ts";
import { isMap, isOperation, plainName, fieldFor, roleOf, withCommonFields, type Fields } from "./common-fields.ts";
import { ASKING, CONDITIONAL, commonFunction } from "./common-names.ts";

/** The names of the times at which an operation began and ended, without what {@link SUFFIX} matches. */
const SPANS =
  `start end, start finish, start stop, start complete, begin end, begin finish, started finished, started ended,
  started completed, invoke complete, invoke response, invoke return, invoke ok, invoked completed, invoked returned,
  invocation response, invocation completion, invocation return, call return, called returned, call response,
  request response, req resp, sent received, send receive, send recv, submitted completed, issued completed, began ended,
  t0 t1, t1 t2`
    .split(",")
    .map((pair) => pair.trim().split(" ") as [begin: string, end: string]);

/** Names that can only mean a start time, so they are recognized even if the record has no end time. */
const BEGINNINGS = ["start", "begin", "started", "invoke", "invoked", "invocation"];

/**
 * A number of at least this size is taken for a Unix timestamp. A timestamp and a duration often have different units,
 * such as seconds and milliseconds in Python.
 */
const SINCE_1970 = 1e9;

/** Names of the time that an operation took. */
const DURATIONS = ["duration", "latency", "elapsed", "took"];

const SUFFIX = /(?:timestamp|time|ts|at|nanos|micros|millis|ns|us|ms)+$/;

/** Matches what stands before such a name, as in ts_start. */
const PREFIX = /^(?:timestamp|time|ts|t)(?=start|stop|end|begin|finish|invo|call|return|response|complete)/;

/** Matches the unit at the end of a name as written. */
const UNIT = /(?:[_\s([-](ns|us|ms|s)|[a-z](Ns|Us|Ms|Nanos|Micros|Millis))[)\]]?$/;

const UNITS: ReadonlyMap<string, string> = new Map([
  ["nanos", "ns"],
  ["micros", "us"],
  ["millis", "ms"],
]);

const OUTCOMES: ReadonlySet<unknown> = new Set(["ok", "fail", "info"]);

/** The fields of a record that tell when its operation ran. */
interface Span {
  readonly begin: string;
  /** The field with the end time; undefined until a record has such a field. */
  readonly end: string | undefined;
  /** The field with the duration, if there is no end. */
  readonly duration?: string;
  /** The unit of durations after a date, if they are numbers. */
  readonly unit?: string;
}

/**
 * Splits records of operations that hold the times of both the invocation and the completion. Many recorders write
 * these, each with names of its own. The first operation of a history decides whether it has such times.
 */
export class TimedOperations {
  private span: Span | undefined;
  private started = false;

  /**
   * @returns undefined if the data is no such record
   * @throws HistoryFormatError if it is unclear when or how the operation ended
   */
  operationOf(data: unknown, line: number): WholeOperation | undefined {
    if (this.started && this.span === undefined) return undefined;
    if (typeof data !== "object" || data === null || !isOperation(data)) return undefined;
    if (!this.started) this.span = "type" in data && data.type === "invoke" ? undefined : spanOf(data, line);
    else if (this.span?.end === undefined && this.span?.duration === undefined) this.span = spanOf(data, line);
    this.started = true;
    if (this.span === undefined) return undefined;
    const { begin: from, end: to = "", duration = "" } = this.span;
    const { [from]: since, [to]: until, [duration]: lasted, ...fields } = withCommonFields(data);
    const begin = plainTime(since);
    if ((begin ?? null) === null) {
      if (fields["type"] === "invoke" || OUTCOMES.has(fields["type"]) || isInvocation(data)) return undefined;
      const name = Object.keys(data).find((each) => plainName(each) === from) ?? from;
      throw new HistoryFormatError(
        line,
        msg`${name} is empty: write the time at which the operation began, or any earlier time`,
      );
    }
    const end = endAfter(begin, lasted, this.span.unit) ?? plainTime(until);
    // Porcupine's times are in nanoseconds. The unit of others is unknown, so they only give the order.
    const clock = from === "call" ? "time" : "timestamp";
    return split(fields, begin as Time, (end ?? undefined) as Time | undefined, clock, line);
  }
}

/** Returns the name of a field without what marks it as a time. */
function stemOf(name: string): string {
  return plainName(name).replace(SUFFIX, "").replace(PREFIX, "");
}

/** Returns the fields that may hold times or durations. A name such as response is a time only beside its beginning. */
export function listTimeFields(names: readonly string[]): string[] {
  const stems = new Set(names.map(stemOf));
  const known = new Set([
    ...BEGINNINGS,
    ...DURATIONS,
    ...SPANS.filter((pair) => pair.every((stem) => stems.has(stem))).flat(),
  ]);
  return names.filter((name) => known.has(stemOf(name)) || plainName(name) === "time" || roleOf(name) === "time");
}

/** Not validated yet. */
type Time = number | string;

// oxlint-disable-next-line complexity
function split(given: Fields, begin: Time, end: Time | undefined, clock: string, line: number): WholeOperation {
  // The function may stand among the arguments.
  const { input } = given;
  const hasInside = isMap(input) && fieldFor(given, "function") === undefined;
  const all: Fields = hasInside ? { ...given, ...withCommonFields(input) } : given;
  const { type } = all;
  const named = fieldFor(all, "function") ?? (OUTCOMES.has(type) ? undefined : type);
  const f = typeof named === "string" ? commonFunction(named) : named;
  const fields = withReplyAsStatus(all, f, line);
  const { value } = fields;
  const asks = typeof f === "string" && ASKING.has(f);
  const answer = answerIn(fields) ?? null;
  const answered = isAnswerTime(end, begin);
  const isConditional = typeof f === "string" && CONDITIONAL.has(f);
  const counted = typeof f === "string" && COUNTING.has(f) && typeof answer === "number" ? answer : value;
  // If a conditional operation has the type "ok", a false `success` or `ok` means that the condition failed. Without
  // that type, the flag could also mean an error.
  const replied = type === "ok" && isConditional;
  const reported = reportedOutcome(replied ? { ...fields, success: undefined, ok: undefined } : fields, line);
  const missed = reported === "missed" && asks;
  const reply = fieldFor(fields, "answer");
  const refused = isFailure(reply) || (reply === false && !isConditional);
  const ok = missed || (reported === "ok" && ((asks && answer !== null) || !refused));
  // Only a type of "fail" says for certain that nothing happened. An error beside it is the reason.
  const outcome = answered && type === "fail" ? type : !answered || !ok || type === "info" ? "info" : "ok";
  const found = asks ? (answer ?? (value === undefined ? fieldFor(fields, "value") : value) ?? null) : null;
  // Go writes 0 or "" as the result of an unanswered call, so only a truthy result is a contradiction.
  if (!answered && ok && type !== "fail" && type !== "info" && Boolean(found)) {
    throw new HistoryFormatError(
      line,
      msg`the operation has a result, but no end after its start: correct the time, or remove the result`,
    );
  }
  const common = { ...fields, f, time: undefined };
  return [
    // The `value` of a read is normally its result. If the result has its own field, keep `value`, which may be the
    // key.
    { ...common, type: "invoke", value: asks && answer === null ? null : value, [clock]: begin },
    {
      ...common,
      type: outcome,
      value: missed ? null : asks ? found : counted,
      [clock]: answered ? end : begin,
    },
  ];
}

/**
 * Returns the time at which an operation ended.
 *
 * @param unit that of a duration after a date
 * @returns undefined if the units of the times are unknown
 */
function endAfter(begin: unknown, lasted: unknown, unit = ""): number | string | undefined {
  if (typeof begin === "number" && typeof lasted === "number") return unit === "" ? begin + lasted : undefined;
  const date = typeof begin === "string" ? dateMoment(begin) : undefined;
  const nanoseconds = plainTime(typeof lasted === "number" ? `${lasted}${unit}` : lasted);
  if (date === undefined || typeof nanoseconds !== "number") return undefined;
  return String(BigInt(date.seconds) * 1_000_000_000n + BigInt(date.nanoseconds + nanoseconds));
}

/** @throws HistoryFormatError if the record has a duration that may have another unit than the time before it */
function spanOf(data: object, line: number): Span | undefined {
  const names = new Map(Object.keys(data).map((name) => [stemOf(name), name]));
  const valueOf = (name: string): unknown => plainTime((data as Fields)[names.get(name) ?? ""]);
  const unitOf = (name: string): string => {
    const [, separate, joined = separate ?? ""] = UNIT.exec(names.get(name) ?? "") ?? [];
    return UNITS.get(joined.toLowerCase()) ?? joined.toLowerCase();
  };
  const has = ([begin, end]: readonly [string, string]): boolean => names.has(begin) && names.has(end);
  const span =
    SPANS.find((pair) => has(pair) && isTime(valueOf(pair[0])) && isTime(valueOf(pair[1]) ?? 0)) ??
    SPANS.find((pair) => has(pair) && (valueOf(pair[0]) ?? null) === null && isTime(valueOf(pair[1])));
  const plain = (name: string): string => plainName(names.get(name) ?? name);
  if (span !== undefined) {
    const [since, until] = span.map(unitOf);
    if (since === until || since === "" || until === "") return { begin: plain(span[0]), end: plain(span[1]) };
    const [from = "", to = ""] = span.map((name) => names.get(name));
    throw new HistoryFormatError(line, msg`${from} and ${to} have different units: write both times in the same one`);
  }
  const begin = BEGINNINGS.find((name) => names.has(name));
  if (begin === undefined || isInvocation(data)) return undefined;
  const end = SPANS.find((pair) => pair[0] === begin && has(pair))?.[1];
  if (end === undefined && !isTime(valueOf(begin))) return undefined;
  const duration = DURATIONS.find((name) => names.has(name));
  if (duration === undefined) return { begin: plain(begin), end: end === undefined ? undefined : plain(end) };
  const [since, lasted] = [begin, duration].map((name) => (data as Fields)[names.get(name) ?? ""]);
  const unit = unitOf(duration);
  const isSame =
    typeof since === "number" &&
    typeof lasted === "number" &&
    unitOf(begin) === unit &&
    (unit !== "" || since < SINCE_1970);
  if (isSame || (typeof since === "string" && endAfter(since, lasted, unit) !== undefined)) {
    return { begin: plain(begin), end: undefined, duration: plain(duration), unit: isSame ? "" : unit };
  }
  throw new HistoryFormatError(
    line,
    msg`${names.get(begin) ?? ""} and ${names.get(duration) ?? ""} may have different units: write the time at which the operation ended, too, or name its field with --columns end=NAME`,
  );
}
