import { isTime } from "./entry-clock.ts";
import { HistoryFormatError } from "./format-error.ts";
import { unexpected } from "./operation-record.ts";
import { plainName, type Fields } from "./common-fields.ts";

/** Matches the time of a day. */
const CLOCK = /^(\d\d?):(\d\d):(\d\d(?:[.,]\d+)?)$/;

/**
 * Returns an entry whose time only gives the order, because tables and logs do not tell its unit.
 *
 * @throws HistoryFormatError if the time is neither a number nor a date nor a clock
 */
export function untimedEntry(entry: Fields, line: number): Fields {
  const name = Object.keys(entry).find((each) => plainName(each) === "time");
  if (name === undefined) return entry;
  const { [name]: time, ...others } = entry;
  if ((time ?? null) === null) return others;
  const [, hours, minutes, seconds = ""] = typeof time === "string" ? (CLOCK.exec(time) ?? []) : [];
  const timestamp =
    hours === undefined ? time : (Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds.replace(",", "."));
  if (!isTime(timestamp)) throw new HistoryFormatError(line, unexpected("time", time));
  return { timestamp, ...others };
}
