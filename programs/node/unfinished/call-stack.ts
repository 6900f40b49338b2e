import { placesOf } from "../../crash/node-fs/call-site.ts";
import { outside } from "../process/current.ts";
import { isOwnPlace } from "../process/refusal.ts";

/** Stacks are compared from their outermost frame, so they must be complete. */
const MAX_FRAMES = 200;

/** Frames that say nothing about the calls that are under way now. */
const IRRELEVANT = /^at async |\bnode:internal\/promise_hooks/;

/** The calls that were under way at some moment. Capturing is cheap; reading is not, and is done on demand. */
export class CallStack {
  private readonly trace: { stack?: string } = {};
  private known: readonly string[] | undefined;

  /** @param innermost the function from which on frames are left out */
  constructor(innermost?: (...args: never[]) => unknown) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = MAX_FRAMES;
    Error.captureStackTrace(this.trace, innermost);
    Error.stackTraceLimit = stackTraceLimit;
  }

  /** Innermost first, as V8 prints them. */
  get frames(): readonly string[] {
    this.known ??= outside(() => String(this.trace.stack))
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line.startsWith("at ") && !IRRELEVANT.test(line));
    return this.known;
  }

  /** `FILE:LINE` of each frame of a program, a package or a test. */
  get places(): string[] {
    return this.frames.flatMap(placeOfFrame);
  }

  /** The place that made the call itself; undefined if Node made it. */
  get caller(): string | undefined {
    return this.callerOf();
  }

  /** Like {@link caller}, for a call that has come through modules of Node, such as "node:net". */
  callerOf(...modules: string[]): string | undefined {
    const isOfNode = (frame: string): boolean =>
      /\bnode:/.test(frame) && !modules.some((module) => frame.includes(`${module}:`));
    const frame = this.frames.find((each) => isOfNode(each) || placeOfFrame(each).length > 0);
    return placeOfFrame(frame ?? "")[0];
  }

  /** Whether this was captured during the call at whose beginning the other was. */
  isWithin({ frames: other }: CallStack): boolean {
    const shift = this.frames.length - other.length;
    return shift >= 0 && other.every((frame, at) => at === 0 || frame === this.frames[at + shift]);
  }
}

/** Returns `FILE:LINE` of a frame, or nothing if it belongs to Node or to the simulation. */
export function placeOfFrame(frame: string): string[] {
  return placesOf({ stack: frame }).filter((place) => place.startsWith("/") && !isOwnPlace(place));
}
