/**
 * A test that ends while its own requests or timers are pending never sees what they would have found. But much else is
 * pending at the end of a good test: the timers of libraries, the losers of races, the timeouts of requests that have
 * been answered. Every run notes cheaply what is pending; if that is anything new, a watched run of the seed judges it.
 */
import { MILLISECOND } from "../../../host/time.ts";
import { TEST } from "../options.ts";
import { shownPath } from "../process/refusal.ts";
import type { World } from "../world.ts";
import type { CallStack } from "./call-stack.ts";
import { dependentsOf, isGivenUp, isPending, PromiseGraph, type Step } from "./promise-graph.ts";

/** Something that was started on the test's machine. */
export interface Work {
  /** "a request to http://db/" */
  readonly what: string;
  readonly stack: CallStack;
  readonly isPending: () => boolean;
  /** The place that started it. Undefined stands for Node. */
  readonly starter: () => string | undefined;
  /** Whether it is the test's own, whichever file has started it. */
  readonly isOfSim?: boolean;
  /** Whether a client library may be doing this for a request of the test. */
  readonly mayServe?: boolean;
  /** Its place among the promises, in a watched run. */
  readonly step: Step | undefined;
}

/** A client library sends a request at once, or collects requests for a turn of the event loop. */
const SEND_DELAY = MILLISECOND;

/** A wait that recurs within this many is that of a loop. */
const LOOP_LENGTH = 8;

const MAX_LINES = 8;

export class OwnWork {
  readonly graph: PromiseGraph | undefined;
  private readonly world: World;
  private started: Work[] = [];
  private capacity = 64;

  constructor(world: World) {
    this.world = world;
    this.graph = world.isWatched ? new PromiseGraph(world) : undefined;
  }

  add(work: Work): void {
    if (this.started.push(work) < this.capacity) return;
    this.started = this.pending();
    this.capacity = Math.max(this.capacity, 2 * this.started.length);
  }

  /** Adds work that ends with a promise. @returns the promise to use in its place */
  follow<T>(promise: Promise<T>, work: Pick<Work, "what" | "stack" | "isOfSim">): Promise<T> {
    let isOver = false;
    const followed = promise.finally(() => (isOver = true));
    const step = this.graph?.stepOf(followed);
    this.add({ ...work, isPending: () => !isOver, starter: () => work.stack.caller, step });
    return followed;
  }

  /** Names all that is pending, in words that are the same whenever the same calls have led to it. */
  suspects(): string[] {
    return [
      ...this.pending().map(({ stack }) => stack.frames.join()),
      ...this.world.traffic.unanswered(TEST).map(({ peer }) => peer),
    ];
  }

  /** In a watched run, says what the test has left unfinished; undefined if nothing. */
  unfinished(): string | undefined {
    const { graph } = this;
    if (graph === undefined) return undefined;
    const found = new Map<string, string>();
    const note = (what: string, place: string | undefined): void => {
      // A call is noted after those that it has made itself, and says more than they do.
      if (place !== undefined) found.set(place, what);
    };
    const pending = this.pending().filter(({ step }) => step === undefined || !isGivenUp(step));
    for (const work of pending) note(work.what, this.ownerOf(work));
    // A request through a client library shows only as bytes that left when the test began to wait.
    const sendings = [
      ...this.world.traffic.unanswered(TEST).map(({ peer, time }) => ({ what: `a request to ${peer}`, time })),
      ...pending.flatMap(({ what, step, mayServe }) => (mayServe === true && step ? { what, time: step.time } : [])),
    ];
    for (const wait of found.size === 0 && sendings.length > 0 ? graph.openWaits() : []) {
      const sending = sendings.find(({ time }) => time >= wait.time && time <= wait.time + SEND_DELAY);
      if (sending !== undefined && this.isOwnWait(wait) && !isInLoop(wait)) note(sending.what, wait.stack.caller);
    }
    if (found.size === 0) return undefined;
    return [
      "the test has ended, but its own work has not, so whatever was to follow has not been tested:",
      ...[...found].slice(0, MAX_LINES).map(([place, what]) => `  ${what}, started at ${shownPath(place)}`),
      "Await it, or else cancel it. A timer that need not fire can be cleared or unref'd.",
    ].join("\n");
  }

  /** In a watched run, returns the lines at which the test waits, the innermost first. */
  waitingPlaces(): string[] {
    const places = (this.graph?.openWaits() ?? []).flatMap(({ stack }) => stack.caller ?? []);
    const own = places.filter((place) => !place.includes("/node_modules/"));
    return [...new Set(own.length > 0 ? own : places)].slice(0, MAX_LINES).map(shownPath);
  }

  private pending(): Work[] {
    return this.started.filter((work) => work.isPending());
  }

  /** Returns the test's line that has started some work or waits for it; undefined if it is a library's affair. */
  private ownerOf({ starter, isOfSim, step }: Work): string | undefined {
    const place = starter();
    if (isOfSim === true) return place ?? this.world.settings.test.file;
    if (this.isOwn(place)) return place;
    for (const each of step === undefined ? [] : dependentsOf(step)) {
      if (this.isOwnWait(each)) return each.stack.caller;
    }
    return undefined;
  }

  /** A test that only catches the errors of something has left it to run in the background. */
  private isOwnWait({ awaited, stack }: Step): boolean {
    const onlyCatches = stack.frames.slice(0, 2).some((frame) => frame.startsWith("at Promise.catch "));
    return awaited !== undefined && isPending(awaited) && this.isOwn(stack.caller) && !onlyCatches;
  }

  private isOwn(place: string | undefined): boolean {
    return place !== undefined && this.world.settings.testFiles.has(place.replace(/:\d+$/, ""));
  }
}

/** A loop that takes a library's messages as they come is always waiting. */
function isInLoop({ stack, cause }: Step): boolean {
  const frame = stack.frames.find((each) => each.includes(`${stack.caller}:`)) ?? "";
  for (let left = LOOP_LENGTH, before = cause; left > 0 && before !== undefined; left--, before = before.cause) {
    if (before.stack.frames.includes(frame)) return true;
  }
  return false;
}
