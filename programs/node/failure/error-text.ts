import { inspect } from "node:util";
import { placesOf } from "../../crash/node-fs/call-site.ts";
import { originalPlaces } from "../loader/source-maps.ts";
import { isOwnPlace, shownPath } from "../process/refusal.ts";
import type { Failure } from "../world.ts";
import { plainText } from "./plain-text.ts";

const MAX_PLACES = 4;

/** The characters that are shown at each end of a very long text. */
const KEPT_LENGTH = 10_000;

/** Returns the lines of programs and tests in the stack of an error, as `FILE:LINE`. */
export function placesIn({ stack = "" }: Error): string[] {
  // The message may name places too.
  const frames = stack.split("\n").filter((line) => /^\s+at /.test(line));
  return placesOf({ stack: frames.join("\n") }).filter((place) => place.startsWith("/") && !isOwnPlace(place));
}

/** Returns the line that an error is blamed on: the innermost of the user's own, or else of a package. */
export function errorPlace(error: Error): string | undefined {
  return blamed(placesIn(error));
}

function blamed(places: readonly string[]): string | undefined {
  return places.find((place) => !place.includes("/node_modules/")) ?? places[0];
}

/** Returns the line to show for a stack of a program, if it has any. */
export function blamedPlaces(places: readonly string[]): string[] {
  return [blamed(places) ?? []].flat().map((place) => shownPath(originalPlaces(place)));
}

/** Says why a run has failed: a sentence, and the lines of code below it. */
export function failureText(failure: Failure): string {
  return plainText([shortened(errorText(failure)), ...(failure.details ?? [])].join("\n"));
}

/** Leaves out the middle of a very long text. Its end has the lines of code. */
export function shortened(text: string): string {
  const omitted = text.length - 2 * KEPT_LENGTH;
  if (omitted <= 0) return text;
  return `${text.slice(0, KEPT_LENGTH)} … (${omitted} more characters) … ${text.slice(-KEPT_LENGTH)}`;
}

/** Like {@link failureText}, at full length and without the details. */
export function errorText({ kind, node, error }: Failure): string {
  if (!(error instanceof Error)) return `${node} threw ${inspect(error)}`;
  if (kind !== "test" && kind !== "crash") return error.message;
  const name = /^(Assertion|Check|)Error$/.test(error.name) ? "" : `${error.name}: `;
  // A message such as "fetch failed" says nothing without its cause.
  const cause = error.cause instanceof Error ? ` (${error.cause.message})` : "";
  const sentence = `${kind === "crash" ? `${node} crashed: ` : ""}${name}${error.message.trimEnd()}${cause}`;
  // The test runner has mapped the test's own lines already.
  const places =
    kind === "crash" ? placesIn(error).slice(0, MAX_PLACES).map(originalPlaces) : [errorPlace(error) ?? []].flat();
  return [sentence, ...places.map(shownPath)].join("\n    at ");
}
