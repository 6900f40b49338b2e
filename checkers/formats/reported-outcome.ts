import { msg } from "../../host/text/translatable.ts";
import { HistoryFormatError } from "./format-error.ts";
import { isMap, plainName, roleOf, fieldFor, withCommonFields, type Fields } from "./common-fields.ts";
import { ASKING } from "./common-names.ts";

/** How an operation ended. A read that missed found nothing. */
type Reported = "ok" | "missed" | "info";

/** What recorders write in the place of an error if there was none. */
const NO_ERROR = /^(|ok|none|nil|null|success)$/i;

/** Errors of a read that say that there was no value, rather than no leader, for example. */
const NOT_FOUND =
  /(?<!(?:leader|host|node|server|peer|replica|region|shard|group|session)[^:]*)(?:no ?key|not[ _]?found|not[ _]?exist|missing)|^(?:(?:queue|stack)(?: is)? )?empty$/i;

/** Matches a reply that tells of a failure. The operation may have taken effect all the same. */
const FAILURE =
  /fail|error|\berr|time.{0,2}out|abort|cancel|reject|refuse|unknown|unavail|exceed|exhaust|exception|denied|invalid|internal|conflict|reset|closed|crash|lost|pending|^e[a-z]*pipe$|^(?:info|false|no)$/i;

/** Matches a status such as "not leader" or "no_quorum". */
const NEGATIVE = /^not?[ _-]/i;

const SUCCESS =
  /^(?:ok|okay|success|successful|succeeded|done|completed?|committed|applied|ack|acked|acknowledged|true|yes|found|returned|finished|created|updated|deleted|stored|none|nil|null)?$/i;

/** Matches status words, which are unlikely to be a value that was read. */
const WORD =
  /^(?:ok(?:ay)?|success(?:ful)?|succeeded|done|fail(?:ed|ure)?|error|time[ _-]?out|timed[ _-]?out|unknown|not[ _-]?found|missing)$/i;

/** Returns whether an answer only tells whether the operation worked. */
export function isStatusWord(answer: unknown): boolean {
  return typeof answer === "boolean" || (typeof answer === "string" && WORD.test(answer));
}

/**
 * Returns what an operation returned. If the value has a field of its own, the result may only tell whether it worked.
 *
 * @returns undefined if there is no result
 */
export function answerIn(entry: object): unknown {
  const answer = fieldFor(entry, "answer");
  const value = isMap(answer) ? fieldFor(answer, "value") : undefined;
  if (value !== undefined) return isMap(answer) && isAbsent(withCommonFields(answer)) ? null : value;
  const hasValue =
    (isStatusWord(answer) || isMap(answer)) && Object.keys(entry).some((name) => roleOf(name) === "value");
  return hasValue ? undefined : answer;
}

/**
 * HTTP status codes. If an entry has a separate field for the value, a reply with such a number is probably a status.
 */
const CODES: ReadonlySet<unknown> = new Set([
  200, 201, 202, 204, 400, 401, 403, 404, 408, 409, 412, 429, 500, 502, 503, 504,
]);

const REPLY = /^(?:res|resp|response|reply)$/;

/**
 * Writing functions whose reply is not a computed number, as that of an increment is, so it can be taken for a status.
 */
const REPLACING: ReadonlySet<unknown> = new Set(["write", "put", "append", "delete", "cas"]);

/**
 * Renames the reply field to `status` if it holds an HTTP status code and the entry has a separate field for the value.
 *
 * @throws HistoryFormatError for a read that may have found this number, or nothing
 */
export function withReplyAsStatus(fields: Fields, f: unknown, line: number): Fields {
  const code = fieldFor(fields, "answer");
  const asks = typeof f === "string" && ASKING.has(f);
  if (!CODES.has(code) || !(asks || REPLACING.has(f))) return fields;
  const name = Object.keys(fields).find((each) => fields[each] === code && REPLY.test(plainName(each)));
  if (name === undefined || !Object.keys(fields).some((each) => roleOf(each) === "value")) return fields;
  if (asks && Number(code) < 400 && (fieldFor(fields, "value") ?? null) === null) {
    throw new HistoryFormatError(
      line,
      msg`the read has no value, but ${name} ${String(code)}: call this field result if the read found it, and otherwise status`,
    );
  }
  const { [name]: _, ...others } = fields;
  return { status: code, ...others };
}

/** Returns whether a response has a flag for a missing value. Go writes the missing value itself as a zero value. */
function isAbsent({ found, exists }: Fields): boolean {
  return found === false || exists === false;
}

/** Returns whether the field for an error names one. Without an error, it may also be null, false or 0. */
export function isError(error: unknown): boolean {
  return typeof error === "string" ? !NO_ERROR.test(error) : Boolean(error);
}

/** Returns whether an error says that there was no value to read. */
export function isMiss(error: unknown): boolean {
  return typeof error === "string" && NOT_FOUND.test(error);
}

/** Returns whether the reply to a write tells of a failure. */
export function isFailure(reply: unknown): boolean {
  return typeof reply === "string" && FAILURE.test(reply);
}

/**
 * Returns how an operation ended by the fields for errors, success and status.
 *
 * @throws HistoryFormatError for a status that is neither known as a success nor as a failure
 */
export function reportedOutcome(fields: Fields, line: number): Reported {
  const error = fieldFor(fields, "error");
  if (isError(error)) return isMiss(error) ? "missed" : "info";
  const success = fieldFor(fields, "success");
  if (success === false || success === 0 || isFailure(success)) return "info";
  if (Object.entries(fields).some(([name, value]) => value === true && roleOf(name) === "failed")) return "info";
  const given = fieldFor(fields, "code");
  const status = fieldFor(fields, "status") ?? (typeof given === "number" ? given : "ok");
  if (typeof status === "number") return status === 404 ? "missed" : isSuccessCode(status) ? "ok" : "info";
  if (status === false) return "info";
  if (typeof status !== "string") return "ok";
  const [, code] = /^(\d{3})\b/.exec(status) ?? [];
  if (code !== undefined) return reportedOutcome({ status: Number(code) }, line);
  if (isMiss(status)) return "missed";
  if (isFailure(status) || NEGATIVE.test(status)) return "info";
  if (SUCCESS.test(status)) return "ok";
  throw new HistoryFormatError(line, msg`status is ${JSON.stringify(status)}; expected ok, or the reason of a failure`);
}

/** Returns whether a number means success, as a status of HTTP or as the exit code of a program. */
function isSuccessCode(code: number): boolean {
  return code === 0 || (code >= 200 && code < 300);
}
