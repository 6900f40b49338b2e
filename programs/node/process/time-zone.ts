import process from "node:process";

const { env } = process;

/** The zone that the running program has asked for, and that of the real process. */
let applied: { readonly zone: string; readonly real: string | undefined } | undefined;

/** V8 has one time zone, so it changes with the process that runs. @param zone its variable TZ, if it has one */
export function applyTimeZone(zone: string | undefined): void {
  if (zone === applied?.zone) return;
  const real = applied === undefined ? env["TZ"] : applied.real;
  const wanted = zone ?? real;
  if (wanted === undefined) delete env["TZ"];
  else if (wanted !== env["TZ"]) env["TZ"] = wanted;
  applied = zone === undefined ? undefined : { zone, real };
}
