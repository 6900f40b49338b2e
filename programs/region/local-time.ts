/** Converts between real time and the local time of any zone. Both are in milliseconds, as in `Date`. */
import { DEFAULT_LOCALE, UTC } from "./region.ts";

// Keep the real functions, because `fixRegion` and fake timers replace them.
const RealDate = Date;
const { parse } = Date;
const { DateTimeFormat } = Intl;

const DAY = 86_400_000;
const MAX_TIME = 8.64e15;

/** A date of ISO 8601 without a time, which `Date` reads as UTC. */
const UNIVERSAL_DATE = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
/** The names of zones that `Date` knows, after the first number, or an offset after a time. */
const ZONE = /\d.*(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:\d+(\.\d+)?\s*([ap]m\s*)?[+-]\d/is;
const COMMENT = /\([^)]*\)?/g;

const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns by how much the clocks of a zone are ahead of UTC at a time. */
export function findOffset(time: number, timeZone: string): number {
  if (timeZone === UTC || !(Math.abs(time) <= MAX_TIME)) return 0;
  const offset = /([+-])(\d\d):(\d\d)(?::(\d\d))?/.exec(nameZone(time, timeZone, DEFAULT_LOCALE, "longOffset"));
  const [, sign, hours = 0, minutes = 0, seconds = 0] = offset ?? [];
  return (sign === "-" ? -1_000 : 1_000) * (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
}

/** Returns a date whose fields in UTC are those of a time in a zone. */
export function toLocalDate(time: number, timeZone: string): Date {
  return new RealDate(time + findOffset(time, timeZone));
}

/** A local time that a change of the clocks skips or repeats has the offset from before that change, as in `Date`. */
export function fromLocalTime(local: number, timeZone: string): number {
  const [before, after] = [findOffset(local - DAY, timeZone), findOffset(local + DAY, timeZone)];
  const fits = (offset: number): boolean => findOffset(local - offset, timeZone) === offset;
  return local - (before === after || fits(before) || !fits(after) ? before : after);
}

/** Does what `Date.parse` does in a zone. */
export function parseInZone(text: string, timeZone: string): number {
  const time = parse(text);
  const bare = text.replaceAll(COMMENT, " ");
  if (Number.isNaN(time) || UNIVERSAL_DATE.test(text) || ZONE.test(bare)) return time;
  return fromLocalTime(parse(/\dT\d/i.test(bare) ? `${bare}Z` : `${bare} Z`), timeZone);
}

/** Returns the results of `toDateString` and `toTimeString` for a valid time. */
export function formatInZone(time: number, timeZone: string, locale: string): { date: string; time: string } {
  const [weekday = "", day, month, year, clock] = toLocalDate(time, timeZone).toUTCString().split(/,? /);
  const minutes = Math.trunc(findOffset(time, timeZone) / 60_000);
  const digits = String(Math.trunc(Math.abs(minutes) / 60) * 100 + (Math.abs(minutes) % 60)).padStart(4, "0");
  const zone = `GMT${minutes < 0 ? "-" : "+"}${digits} (${nameZone(time, timeZone, locale, "long")})`;
  return { date: [weekday, month, day, year].join(" "), time: [clock, zone].join(" ") };
}

function nameZone(time: number, timeZone: string, locale: string, timeZoneName: "long" | "longOffset"): string {
  const key = `${timeZone} ${locale} ${timeZoneName}`;
  const format = formats.get(key) ?? new DateTimeFormat(locale, { timeZone, timeZoneName });
  formats.set(key, format);
  return format.formatToParts(time).find(({ type }) => type === "timeZoneName")?.value ?? "";
}
