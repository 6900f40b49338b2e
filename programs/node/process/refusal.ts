import { dirname, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { callersNow } from "../../crash/node-fs/call-site.ts";
import { originalPlaces } from "../loader/source-maps.ts";

/** The folder of this module's files. In the package, they are one bundle. */
const OWN_FOLDER = `${dirname(fileURLToPath(import.meta.url)).replace(/\/process$/, "")}/`;

const SIMULATOR_FOLDER = OWN_FOLDER.replace(/programs\/node\/$/, "sim/");

const DEFAULT_REASON =
  "which is not simulated: turn that off in the test, or replace its module with the option modules";

/** Every refusal ends with this, because Node's own executable has all that the simulated Node lacks. */
export const REAL_NODE =
  "For what the simulated Node lacks, let an adapter run real Node (docs/languages.md#real-node)";

export function isOwnPlace(place: string): boolean {
  return place.startsWith(OWN_FOLDER) || place.startsWith(SIMULATOR_FOLDER);
}

/** Returns the lines that have led to the current call as `FILE:LINE`, innermost first, without Node's and our own. */
export function callers(): string[] {
  return callersNow()().filter((place) => !isOwnPlace(place));
}

/** Returns a path or a place as it is shown to people: from the working directory, if it lies below that. */
export function shownPath(path: string): string {
  const short = relative(process.cwd(), path);
  return short.startsWith("..") ? path : short;
}

/** What the message of a refusal consists of. */
interface RefusalParts {
  readonly node: string;
  readonly userAction: string;
  readonly reason: string;
  readonly places: readonly string[];
}

/** A program did something that the simulation cannot repeat or contain. The message says what, and in which line. */
export class NotSimulatedError extends Error {
  override readonly name = "NotSimulatedError";
  // This field uses `#`, so that a test runner does not print the message twice.
  readonly #parts: RefusalParts;

  constructor(node: string, userAction: string, reason = DEFAULT_REASON) {
    const places = callers();
    // The module that did it, and the line of the user's own code that led there.
    const shown = new Set([places[0], places.find((place) => !place.includes("/node_modules/"))]);
    const lines = [...shown].flatMap((place) => (place === undefined ? [] : shownPath(originalPlaces(place))));
    super(`${[`${node} ${userAction}, ${reason}`, ...lines].join("\n    at ")}\n${REAL_NODE}`);
    this.#parts = { node, userAction, reason, places: lines };
  }

  get parts(): RefusalParts {
    return this.#parts;
  }
}
