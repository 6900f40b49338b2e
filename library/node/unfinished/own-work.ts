/**
 * A test that ends while its own requests or timers are pending never sees what they would have found. But much else is
 * pending at the end of a good test: the timers of libraries, the losers of races, the timeouts of requests that have
 * been answered. Every run notes cheaply what is pending; if that is anything new, a watched run of the seed judges it.
 */
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { TEST } from "../options.ts";
import { shownPath } from "../process/refusal.ts";
import type { World } from "../world.ts";
import { onlyEndsAfter } from "./awaits.ts";
import { CallStack } from "./call-stack.ts";
import { asserts, onlyEnds, sequelsOf } from "./callbacks.ts";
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
  /** Whether it ends with an answer, and not by the clock. */
  readonly isRequest?: boolean;
  /** Whether it does nothing but let time pass. */
  readonly isSleep?: boolean;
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
  /** The files that the test consists of. */
  private readonly files: Set<string>;
  private started: Work[] = [];
  private capacity = 64;

  constructor(world: World) {
    this.world = world;
    this.graph = world.isWatched ? new PromiseGraph(world) : undefined;
    this.files = new Set(world.settings.testFiles);
  }

  /** Calls the test's function, which may be in another file than the call of `simulate`. */
  callTest(test: () => unknown): unknown {
    if (this.graph === undefined) return test();
    const [result, steps] = this.graph.stepsDuring(test);
    for (const { stack } of steps) this.adopt(stack.places.findLast((place) => !isOfPackage(place)));
    return result;
  }

  add(work: Work): void {
    if (this.started.push(work) < this.capacity) return;
    this.started = this.pending();
    this.capacity = Math.max(this.capacity, 2 * this.started.length);
  }

  /** Adds work that ends with a promise. @returns the promise to use in its place */
  follow<T>(promise: Promise<T>, work: Pick<Work, "what" | "stack" | "isOfSim" | "isRequest" | "isSleep">): Promise<T> {
    let isOver = false;
    const followed = promise.finally(() => (isOver = true));
    // No library knows of `sim`.
    if (this.graph !== undefined && work.isOfSim === true) this.adopt(work.stack.caller);
    const step = this.graph?.stepOf(followed);
    const sequels = sequelsOf(followed);
    const isHarmless = (): boolean => work.isRequest !== true && sequels.length > 0 && sequels.every(onlyEnds);
    this.add({ ...work, isPending: () => !isOver && !isHarmless(), starter: () => work.stack.caller, step });
    return followed;
  }

  /** Adds work that a good test may well leave pending, and that counts only once `then` has got assertions. */
  followAssertions<T>(promise: Promise<T>, what: string): Promise<T> {
    const then = (...args: Parameters<Promise<T>["then"]>): Promise<unknown> => {
      const next: Promise<unknown> = Promise.prototype.then.apply(promise, args);
      if (!asserts(args[0])) return next;
      const stack = new CallStack(then);
      const step = this.graph?.stepOf(next);
      this.add({ what, stack, isPending: () => isPending(promise), starter: () => stack.caller, step });
      return next;
    };
    return Object.defineProperty(promise, "then", { value: then, configurable: true, writable: true });
  }

  /** Whether the test's machine is connecting, or has had no answer to something that it has sent since then. */
  awaitsAnswer(since: Duration): boolean {
    return (
      this.world.traffic.unanswered(TEST).some(({ time }) => time >= since) ||
      this.started.some((work) => work.mayServe === true && work.isPending())
    );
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
    for (const work of pending) if (!onlyDelaysEnd(work)) note(work.what, this.ownerOf(work));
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
    const own = places.filter((place) => !isOfPackage(place));
    return [...new Set(own.length > 0 ? own : places)].slice(0, MAX_LINES).map(shownPath);
  }

  private pending(): Work[] {
    return this.started.filter((work) => work.isPending());
  }

  /** Returns the test's line that has started some work or waits for it; undefined if it is a library's affair. */
  private ownerOf({ starter, isOfSim, isRequest, step }: Work): string | undefined {
    const place = starter();
    if (isOfSim === true) return place ?? this.world.settings.test.file;
    if (this.isOwn(place)) return place;
    for (const each of step === undefined ? [] : dependentsOf(step)) {
      if (this.isOwnWait(each)) return each.stack.caller;
      // A client may well chain its own timers with `then`.
      if ((isRequest === true || each.awaited === undefined) && this.isDropped(each)) return each.stack.places[1];
    }
    return undefined;
  }

  /** Whether this is the promise of a helper that the test has called, and nothing waits for it. */
  private isDropped({ promise, awaited, waits, stack }: Step): boolean {
    // An await makes a promise too, which no code ever sees.
    const isSeen = awaited === undefined || stack.frames[0]?.startsWith("at Promise.then ") === true;
    if (promise === undefined || !isSeen || onlyCatches(stack) || waits.length > 0 || !isPending(promise)) return false;
    const [helper = "", caller] = stack.places;
    return this.isOwn(caller) && !this.isOwn(helper) && !isOfPackage(helper);
  }

  private adopt(place: string | undefined): void {
    if (place !== undefined && !isOfPackage(place)) this.files.add(fileOf(place));
  }

  private isOwnWait({ awaited, stack }: Step): boolean {
    return awaited !== undefined && isPending(awaited) && this.isOwn(stack.caller) && !onlyCatches(stack);
  }

  private isOwn(place: string | undefined): boolean {
    return place !== undefined && this.files.has(fileOf(place));
  }
}

/** Whether this is a sleep after which async functions only end something: `await sim.sleep(900); sim.heal()`. */
function onlyDelaysEnd({ isSleep, step }: Work): boolean {
  if (isSleep !== true || step === undefined) return false;
  const waits = [...dependentsOf(step)].filter(
    ({ promise, awaited, stack }) =>
      promise !== step.promise && promise && awaited && isPending(promise) && !onlyCatches(stack),
  );
  return waits.length > 0 && waits.every(({ stack }) => onlyEndsAfter(stack));
}

/** Code that only catches the errors of something has left it to run in the background. */
function onlyCatches({ frames }: CallStack): boolean {
  return frames.slice(0, 3).some((frame) => frame.startsWith("at Promise.catch "));
}

function fileOf(place: string): string {
  return place.replace(/:\d+$/, "");
}

function isOfPackage(place: string): boolean {
  return place.includes("/node_modules/");
}

/** A loop that takes a library's messages as they come is always waiting. */
function isInLoop({ stack, cause }: Step): boolean {
  const frame = stack.frames.find((each) => each.includes(`${stack.caller}:`)) ?? "";
  for (let left = LOOP_LENGTH, before = cause; left > 0 && before !== undefined; left--, before = before.cause) {
    if (before.stack.frames.includes(frame)) return true;
  }
  return false;
}
