/**
 * Hides the time zone and the locale of the real machine from users' JavaScript. V8 has one zone and one locale for all
 * threads, which a worker cannot change and a test runner must keep. So each function that uses them is replaced.
 */
import { findOffset, formatInZone, fromLocalTime, parseInZone, toLocalDate } from "./local-time.ts";
import { findLocale, findSupportedLocale, findTimeZone, type Variables } from "./region.ts";
import { Replacements, type Complete, type Method } from "./replacements.ts";

type Members = Record<string, Method | undefined>;

const { getTime, setTime } = Date.prototype as unknown as Record<"getTime" | "setTime", Method>;

const FIELDS = ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"];

/**
 * Gives the code of programs the region that their variables name. Other code keeps the real one.
 *
 * @param findVariables returns those of the program that is calling, and undefined for other code
 * @param keepsDateClass whether `new Date()` needs no replacement, because the real zone is the programs'
 * @returns a function that ends this
 */
export function fixRegion(findVariables: () => Variables | undefined, keepsDateClass = false): () => void {
  const replacements = new Replacements(findVariables);
  replaceLocalFields(replacements);
  replaceLocalTexts(replacements);
  if (!keepsDateClass) replaceDateClass(replacements);
  replaceLocales(replacements);
  replaceTemporal(replacements);
  return () => replacements.undo();
}

/** Like {@link fixRegion}, for code that shares the real `process.env`. TZ counts only if that code has set it. */
export function fixSharedRegion(isProgram: () => boolean): () => void {
  const { TZ: realZone } = process.env;
  const findVariables = (): Variables => (process.env["TZ"] === realZone ? {} : { TZ: process.env["TZ"] });
  // A library that was loaded before may know dates by their class, so replace that only if it makes a difference.
  const isUtc = String(new Date(0)).endsWith("(Coordinated Universal Time)");
  return fixRegion(() => (isProgram() ? findVariables() : undefined), isUtc);
}

function timeOf(date: unknown): number {
  return getTime.call(date) as number;
}

/** The getters and setters of local time are those of UTC, on a date that is shifted by the zone's offset. */
function replaceLocalFields(replacements: Replacements): void {
  const { prototype } = Date;
  const get = (field: string, self: unknown, variables: Variables): number => {
    const local = toLocalDate(timeOf(self), findTimeZone(variables));
    return (local as unknown as Members)[`getUTC${field}`]?.() as number;
  };
  const set = (field: string, self: unknown, args: unknown[], variables: Variables): unknown => {
    const zone = findTimeZone(variables);
    const local = (toLocalDate(timeOf(self), zone) as unknown as Members)[`setUTC${field}`]?.(...args) as number;
    return setTime.call(self, fromLocalTime(local, zone));
  };
  for (const field of [...FIELDS, "Day"]) {
    replacements.replace(prototype, `get${field}`, (self, _, variables) => get(field, self, variables));
    replacements.replace(prototype, `set${field}`, (self, args, variables) => set(field, self, args, variables));
  }
  replacements.replace(prototype, "getYear", (self, _, variables) => get("FullYear", self, variables) - 1900);
  replacements.replace(prototype, "setYear", (self, [year], variables) =>
    set("FullYear", self, [Number(year) >= 0 && Number(year) < 100 ? 1900 + Number(year) : year], variables),
  );
  replacements.replace(prototype, "getTimezoneOffset", (self, _, variables) => {
    const time = timeOf(self);
    // Subtracting from 0 avoids the result -0.
    return Number.isNaN(time) ? NaN : 0 - Math.trunc(findOffset(time, findTimeZone(variables)) / 60_000);
  });
}

/** Replaces what writes local time as text, and what reads it from a text. */
function replaceLocalTexts(replacements: Replacements): void {
  const texts = { toString: ["date", "time"], toDateString: ["date"], toTimeString: ["time"] } as const;
  for (const [name, parts] of Object.entries(texts)) {
    replacements.replace(Date.prototype, name, (self, _, variables) => {
      if (Number.isNaN(timeOf(self))) return "Invalid Date";
      const text = formatInZone(timeOf(self), findTimeZone(variables), findLocale(variables));
      return parts.map((part) => text[part]).join(" ");
    });
  }
  replacements.replace(Date, "parse", (_, [text], variables) => parseInZone(String(text), findTimeZone(variables)));
}

function replaceDateClass(replacements: Replacements): void {
  replacements.complete(globalThis, "Date", (args, variables) => {
    if (args.length > 1) return [fromLocalTime(Date.UTC(...(args as [number])), findTimeZone(variables))];
    const isText = typeof args[0] === "string" || args[0] instanceof String;
    return isText ? [parseInZone(String(args[0]), findTimeZone(variables))] : args;
  });
  // Without `new`, the class returns the present time as text.
  replacements.replace(globalThis, "Date", () => String(new Date()));
}

const withLocale: Complete = ([locales, ...rest], variables) => {
  if (locales === undefined) return [findLocale(variables), ...rest];
  // V8 reuses its formats only for a single tag, so make no list of one that `Intl` knows.
  if (typeof locales === "string" && findSupportedLocale(locales) !== undefined) return [locales, ...rest];
  // If `Intl` knew none of the given locales, it would fall back on the real one.
  return [[...Intl.getCanonicalLocales(locales as string[]), findLocale(variables)], ...rest];
};

const withLocaleAndZone: Complete = ([locales, options = {}], variables) => {
  const isComplete = options === null || (options as Intl.DateTimeFormatOptions).timeZone !== undefined;
  const zone = { timeZone: { value: findTimeZone(variables), enumerable: true } };
  return withLocale([locales, isComplete ? options : Object.create(Object(options) as object, zone)], variables);
};

function replaceLocales(replacements: Replacements): void {
  for (const name of Object.getOwnPropertyNames(Intl)) {
    if (!("supportedLocalesOf" in (Object(Reflect.get(Intl, name)) as object))) continue;
    replacements.complete(Intl, name, name === "DateTimeFormat" ? withLocaleAndZone : withLocale);
  }
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"]) {
    replacements.complete(Date.prototype, name, withLocaleAndZone);
  }
  // Arrays leave this to their elements.
  for (const { prototype } of [Number, BigInt]) replacements.complete(prototype, "toLocaleString", withLocale);
  for (const name of ["toLocaleLowerCase", "toLocaleUpperCase"]) {
    replacements.complete(String.prototype, name, withLocale);
  }
  replacements.complete(String.prototype, "localeCompare", ([other, ...rest], variables) => [
    other,
    ...withLocale(rest, variables),
  ]);
}

/** Since Node 26. */
function replaceTemporal(replacements: Replacements): void {
  const { Temporal } = globalThis as { readonly Temporal?: Record<string, Method> & { readonly Now: object } };
  if (Temporal === undefined) return;
  replacements.replace(Temporal.Now, "timeZoneId", (_, __, variables) => findTimeZone(variables));
  for (const name of ["zonedDateTimeISO", "plainDateTimeISO", "plainDateISO", "plainTimeISO"]) {
    replacements.complete(Temporal.Now, name, ([zone], variables) => [zone ?? findTimeZone(variables)]);
  }
  for (const name of Object.getOwnPropertyNames(Temporal)) {
    const prototype = Temporal[name]?.prototype as object | undefined;
    if (prototype === undefined) continue;
    replacements.complete(prototype, "toLocaleString", name === "Instant" ? withLocaleAndZone : withLocale);
  }
}
