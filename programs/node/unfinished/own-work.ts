/**
 * Knows what is pending on the test's machine, and which of it is the test's own. Much else is pending at the end of a
 * good test: the work of libraries, and the losers of races. Only a watched run can tell them apart. Any other run
 * takes all that the project's files have started for the test's own.
 */
import { MILLISECOND } from "../../../host/time.ts";
import { TEST } from "../options.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { shownPath } from "../process/refusal.ts";
import type { Timeout } from "../process/timers.ts";
import type { ProgramWorld } from "../world.ts";
import { placeOfFrame, type CallStack } from "./call-stack.ts";
import { dependentsOf, isGivenUp, isPending, PromiseGraph, type AsyncStep } from "./promise-graph.ts";

/** Something that was started on the test's machine. */
export interface Work {
  /** "a request to http://db/" */
  readonly what: string;
  /** A request must be over when the test returns, and a wait soon after. A guard may wait for what never happens. */
  readonly kind: "request" | "wait" | "guard" | "timer";
  readonly stack: CallStack;
  readonly isPending: () => boolean;
  /** The place that started it, if that is not the stack's caller. Undefined stands for Node. */
  readonly starter?: () => string | undefined;
  /** Whether it is the test's own, whichever file has started it. */
  readonly isOfSim?: boolean;
  /** Whether a client library may be doing this for a request of the test. */
  readonly mayServe?: boolean;
  readonly timeout?: Timeout;
  /** Ends a guard as if the program had exited with 0. */
  readonly pretend?: () => void;
  /** Its place among the promises, in a watched run. */
  readonly step: AsyncStep | undefined;
}

type Start = Pick<Work, "what" | "stack" | "isOfSim">;

/** A client library sends a request at once, or collects requests for a turn of the event loop. */
const SEND_DELAY = MILLISECOND;

/** A wait belongs to a loop if its stack frame also occurs in one of this many steps that led to it. */
const LOOP_LENGTH = 8;

export const MAX_LINES = 8;

export class OwnWork {
  readonly graph: PromiseGraph | undefined;
  readonly timers = new WeakMap<Timeout, Work>();
  private readonly world: ProgramWorld;
  /** The files that the test consists of. */
  private readonly files: Set<string>;
  private started: Work[] = [];
  private capacity = 64;

  constructor(world: ProgramWorld) {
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
    // Only the test's own code calls `sim`, so the caller's file belongs to the test.
    if (this.graph !== undefined && work.isOfSim === true) this.adopt(work.stack.caller);
    const late = work.kind === "request" ? this.world.lateWork?.started(work) : undefined;
    if (this.started.push(late ?? work) < this.capacity) return;
    this.started = this.pending();
    this.capacity = Math.max(this.capacity, 2 * this.started.length);
  }

  addTimer({ timers }: NodeProcess, timeout: Timeout, start: Start & Pick<Work, "step">): void {
    const work: Work = { ...start, kind: "timer", timeout, isPending: () => timers.has(timeout) && timeout.hasRef() };
    this.timers.set(timeout, work);
    this.add(work);
  }

  /** Adds the timer that a function starts for the promise which it returns. */
  followSleep<T>(test: NodeProcess, sleep: () => Promise<T>, start: Start): Promise<T> {
    const before = test.timers.latest;
    const promise = sleep();
    const { latest } = test.timers;
    if (latest && latest !== before) this.addTimer(test, latest, { ...start, step: this.graph?.stepOf(promise) });
    return promise;
  }

  /** Adds work that ends with a promise. @returns the promise to use in its place */
  follow<T>(promise: Promise<T>, start: Start & Pick<Work, "kind" | "pretend">): Promise<T> {
    let isOver = false;
    const followed = promise.finally(() => (isOver = true));
    this.add({ ...start, isPending: () => !isOver, step: this.graph?.stepOf(followed) });
    return followed;
  }

  /** In a watched run, names the test's own pending work of one kind by its lines, unless the test has given it up. */
  unfinished(kind: "request" | "wait"): string[] {
    const found = new Map<string, string>();
    const note = (what: string, place: string | undefined): void => {
      // An outer call is noted after the calls that it makes. It describes the line better, so it replaces them.
      if (place !== undefined) found.set(place, what);
    };
    const pending = this.pending().filter((work) => work.kind === kind && !(work.step && isGivenUp(work.step)));
    for (const work of pending) note(work.what, this.ownerOf(work));
    // A request through a client library shows only as bytes that left when the test began to wait.
    const sendings = [
      ...this.world.traffic.unanswered(TEST).map(({ peer, time }) => ({ what: `a request to ${peer}`, time })),
      ...pending.flatMap(({ what, step, mayServe }) => (mayServe === true && step ? { what, time: step.time } : [])),
    ];
    const sendingOf = (wait: AsyncStep) =>
      sendings.find(({ time }) => time >= wait.time && time <= wait.time + SEND_DELAY);
    if (kind === "request" && found.size === 0 && sendings.length > 0) {
      // The wait for a timer or for `sim` is no request, even if something else was sent at that moment.
      const steps = this.pending().flatMap((work) => (work.step && this.starterOf(work) ? work.step : []));
      const lines = new Set(steps.map(({ stack }) => stack.caller));
      const waiting = new Set(steps.flatMap((step) => [...dependentsOf(step)]));
      const isSuspect = (wait: AsyncStep): boolean =>
        !!sendingOf(wait) && !waiting.has(wait) && !lines.has(wait.stack.caller) && this.isOwnWait(wait);
      for (const wait of this.graph?.openWaits(isSuspect) ?? []) {
        if (!isInLoop(wait)) note(sendingOf(wait)?.what ?? "", wait.stack.caller);
      }
    }
    return [...found].map(([place, what]) => `${what}, started at ${shownPath(place)}`);
  }

  /** In a watched run, returns the lines at which the test waits, the innermost first. */
  waitingPlaces(): string[] {
    const places = (this.graph?.openWaits() ?? []).flatMap(({ stack }) => stack.caller ?? []);
    const own = places.filter((place) => !isOfPackage(place));
    return [...new Set(own.length > 0 ? own : places)].slice(0, MAX_LINES).map(shownPath);
  }

  pending(): Work[] {
    return this.started.filter((work) => work.isPending());
  }

  /** Returns the test's line that has started some work; undefined if it has not. */
  starterOf({ stack, starter = () => stack.caller, isOfSim }: Work): string | undefined {
    const place = starter();
    if (isOfSim === true) return place ?? this.world.settings.test.file;
    return this.isOwn(place) ? place : undefined;
  }

  /** Returns the test's line that has started some work or waits for it; undefined if only a library does. */
  ownerOf(work: Work): string | undefined {
    const { kind, step } = work;
    const place = this.starterOf(work);
    if (place !== undefined || step === undefined) return place;
    for (const each of dependentsOf(step)) {
      if (this.isOwnWait(each)) return each.stack.caller;
      // A client may well chain its own timers with `then`.
      if ((kind === "request" || each.awaited === undefined) && this.isDropped(each)) return each.stack.places[1];
    }
    return undefined;
  }

  isOwn(place: string | undefined): boolean {
    return place !== undefined && (this.graph === undefined ? !isOfPackage(place) : this.files.has(fileOf(place)));
  }

  /** Whether this is the promise of a helper that the test has called, and nothing waits for it. */
  private isDropped({ promise, awaited, waits, stack }: AsyncStep): boolean {
    // An await makes a promise too, which no code ever sees.
    const isSeen = awaited === undefined || stack.frames[0]?.startsWith("at Promise.then ") === true;
    if (promise === undefined || !isSeen || onlyCatches(stack) || waits.length > 0 || !isPending(promise)) return false;
    const [helper = "", caller] = stack.places;
    return this.isOwn(caller) && !this.isOwn(helper) && !isOfPackage(helper);
  }

  private adopt(place: string | undefined): void {
    if (place !== undefined && !isOfPackage(place)) this.files.add(fileOf(place));
  }

  private isOwnWait({ awaited, stack }: AsyncStep): boolean {
    return awaited !== undefined && isPending(awaited) && this.isOwn(stack.caller) && !onlyCatches(stack);
  }
}

/** Code that only catches the errors of something has left it to run in the background. */
function onlyCatches({ frames }: CallStack): boolean {
  return frames.slice(0, 3).some((frame) => frame.startsWith("at Promise.catch "));
}

function fileOf(place: string): string {
  return place.replace(/:\d+$/, "");
}

export function isOfPackage(place: string): boolean {
  return place.includes("/node_modules/");
}

/** Whether a wait is part of a loop. A loop over a library's messages always waits, so it is not unfinished work. */
function isInLoop({ stack, cause }: AsyncStep): boolean {
  const frame = stack.frames.find((each) => placeOfFrame(each).length > 0) ?? "";
  for (let left = LOOP_LENGTH, before = cause; left > 0 && before !== undefined; left--, before = before.cause) {
    if (before.stack.frames.includes(frame)) return true;
  }
  return false;
}
