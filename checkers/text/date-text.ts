/** A moment in two parts, because nanoseconds since 1970 exceed the exact range of a double. */
export interface DateMoment {
  /** Seconds since 1970. */
  readonly seconds: number;
  /** From 0 up to, but not including, a billion. */
  readonly nanoseconds: number;
}

/**
 * Matches a date with a time, as in ISO 8601, with a space in between, or with slashes as in Go's logs. PostgreSQL
 * writes an offset without minutes. Go also prints the name of the time zone after the offset, and then its monotonic
 * clock.
 */
const DATE =
  /^(\d{4})[-/](0[1-9]|1[0-2])[-/](0[1-9]|[12]\d|3[01])[Tt ]([01]\d|2[0-4]):([0-5]\d):([0-5]\d|60)(?:[.,](\d+))? ?([Zz]|UTC|([+-])(\d\d)(?::?(\d\d))?(?: (?:[A-Z]{2,5}|[+-]\d{2,4}))?)?(?: m=[+-][\d.]+)?$/;

/**
 * Matches the date and the hour as spreadsheets write them: without leading zeros, or with dots and the year last,
 * where the day always comes first. With slashes and the year last, the day and the month cannot be told apart.
 */
const LOCAL = /^(?:(\d{4})[-/.](\d\d?)[-/.](\d\d?)|(\d\d?)\.(\d\d?)\.(\d{4})),? +(\d\d?)(?=:)/;

function inCommonForm(text: string): string {
  const [local, y, m, d, day = d, month = m, year = y, hour] = LOCAL.exec(text) ?? [];
  const two = (part = ""): string => part.padStart(2, "0");
  return local === undefined ? "" : `${year ?? ""}-${two(month)}-${two(day)} ${two(hour)}${text.slice(local.length)}`;
}

/**
 * Parses a date with a time, such as 2024-05-06T07:08:09.123456Z. Without an offset, it counts as UTC. JavaScript's
 * Date would use the time zone of the machine, and drop microseconds.
 *
 * @returns undefined if the text is no such date
 */
export function dateMoment(text: string): DateMoment | undefined {
  const parts = DATE.exec(text) ?? DATE.exec(inCommonForm(text));
  if (parts === null) return undefined;
  const [year, month, day, hour, minute, second] = parts.slice(1, 7).map(Number) as [
    number,
    number,
    number,
    number,
    number,
    number,
  ];
  const [, , , , , , , fraction = "", , sign, offsetHours = "0", offsetMinutes = "0"] = parts;
  const offset = (sign === "-" ? -1 : 1) * (Number(offsetHours) * 60 + Number(offsetMinutes));
  return {
    seconds: ((daysSince1970(year, month, day) * 24 + hour) * 60 + minute - offset) * 60 + second,
    nanoseconds: Number(fraction.slice(0, 9).padEnd(9, "0")),
  };
}

/** Counts days in the Gregorian calendar, with years that begin in March, so that leap days come last. */
function daysSince1970(year: number, month: number, day: number): number {
  const [y, m] = month < 3 ? [year - 1, month + 9] : [year, month - 3];
  const leapDays = Math.floor(y / 4) - Math.floor(y / 100) + Math.floor(y / 400);
  return 365 * y + leapDays + Math.floor((153 * m + 2) / 5) + day - 719_469;
}
