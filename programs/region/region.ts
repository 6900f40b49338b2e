/** A region is a time zone and a locale. A program has those that its variables name, and by default UTC and en-US. */

/** The variables of a program's environment. */
export type Variables = Readonly<Record<string, string | undefined>>;

export const UTC = "UTC";
export const DEFAULT_LOCALE = "en-US";

// Keep the real class, because `fixRegion` and fake timers replace it.
const { DateTimeFormat } = Intl;

const OF_REGION = /^(TZ|LANG|LANGUAGE|LC_\w+)$/;
/** A zone of POSIX without summer time, such as "JST-9". */
const FIXED_OFFSET = /^[a-z]{3,}([+-]?)0?(\d{1,2})$/i;

const zones = new Map<string, string>();
const locales = new Map<string, string>();

/** Returns the variables that do not choose a region. */
export function withoutRegion(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !OF_REGION.test(name)));
}

/** Returns the name that `Intl` has for a program's time zone. As in Node, an unknown zone is UTC. */
export function findTimeZone({ TZ = UTC }: Variables): string {
  if (TZ === UTC) return UTC;
  return remember(zones, TZ, UTC, () => {
    const [, sign, hours] = FIXED_OFFSET.exec(TZ) ?? [];
    const timeZone = hours === undefined ? TZ.replace(/^:/, "") : `Etc/GMT${sign === "-" ? "-" : "+"}${hours}`;
    return new DateTimeFormat(DEFAULT_LOCALE, { timeZone }).resolvedOptions().timeZone;
  });
}

/** Returns a program's locale, such as "de-DE" for LANG=de_DE.UTF-8. */
export function findLocale({ LC_ALL, LC_MESSAGES, LANG }: Variables): string {
  const name = [LC_ALL, LC_MESSAGES, LANG].find(Boolean);
  if (name === undefined) return DEFAULT_LOCALE;
  return findSupportedLocale(name.replace(/[.@].*/, "").replaceAll("_", "-")) ?? DEFAULT_LOCALE;
}

/** Returns the usual form of a locale's tag; undefined if `Intl` does not know that locale. */
export function findSupportedLocale(tag: string): string | undefined {
  const found = remember(locales, tag, "", () => DateTimeFormat.supportedLocalesOf(tag)[0] ?? "");
  return found === "" ? undefined : found;
}

/** Asks `Intl` once for each name, because that is slow. @param invalid the answer if `Intl` refuses the name */
function remember(answers: Map<string, string>, name: string, invalid: string, ask: () => string): string {
  let answer = answers.get(name);
  try {
    answer ??= ask();
  } catch {
    answer = invalid;
  }
  answers.set(name, answer);
  return answer;
}
