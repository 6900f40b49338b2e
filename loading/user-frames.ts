import type { CallLocator } from "../explain/contents/call-places.ts";
import type { CallPlace } from "../explain/contents/contents.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { ownerOfCode, pathOfScript } from "./code-owner.ts";
import { framesBelow } from "./call-sites.ts";
import { shortenPath } from "./thrown-at.ts";

/** Between a user's call and its trace record lie up to about 25 frames of the simulator. */
const SEARCHED_FRAMES = 48;
const MAX_PLACES = 3;

/** Whether each script is the user's. A recorded run asks for every frame of every event. */
const isUsers = new Map<string, boolean>();

/**
 * Returns the frames of the user's code on the stack, the innermost first.
 *
 * @param which "running" leaves out the functions that only await the current one
 */
export function findUserFrames(which: "all" | "running"): CallPlace[] {
  return framesBelow(findUserFrames, SEARCHED_FRAMES).flatMap((site) => {
    const script = site.getFileName() ?? "";
    if (!isUsers.has(script)) isUsers.set(script, ownerOfCode(script) === "user");
    if (isUsers.get(script) !== true || (which === "running" && site.isAsync())) return [];
    return { file: shortenPath(pathOfScript(script)), line: site.getLineNumber() ?? 0 };
  });
}

/** Returns the function with which a recorder finds the lines of a user's design; undefined for a built-in design. */
export function callLocatorOf(design: string): CallLocator | undefined {
  if (!isOwnDesign(design)) return undefined;
  return () => {
    const places = findUserFrames("all");
    return places.length === 0 ? undefined : places.slice(0, MAX_PLACES);
  };
}
