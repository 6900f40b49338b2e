/**
 * A test that returns before its own work is done has not tested what it says. So the run goes on for a while, and
 * fails if that work still throws, injects a fault, judges or starts a request. Every run notes such things as
 * suspects; if one is new, a watched run of the seed decides whether it was the test's own.
 */
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import { emissionOf } from "../failure/emitters.ts";
import { errorText, placesIn } from "../failure/error-text.ts";
import { TEST } from "../options.ts";
import { outside } from "../process/current.ts";
import type { SimulateProcess } from "../simulated-node.ts";
import { shownPath } from "../process/refusal.ts";
import type { Timeout } from "../process/timers.ts";
import type { ProgramWorld } from "../world.ts";
import { CallStack } from "./call-stack.ts";
import { isOfPackage, MAX_LINES, type Work } from "./own-work.ts";
import { isGivenUp } from "./promise-graph.ts";

/** For how many seconds the run goes on while the test's own work is pending, or an answer to its machine. */
const MAX_SECONDS = 10;

/** The limit if only open connections and libraries are left. After 5 s, Node's HTTP server closes idle connections. */
const IDLE_SECONDS = 3;

/** After MAX_SECONDS, the test's timers fire early. That takes several rounds, because a timer may start the next. */
const EARLY = { rounds: 10, length: 100 * MILLISECOND } as const;

/** A watched run follows the test's loops further, in shorter rounds. */
const LOOPS = { rounds: 200, length: 5 * MILLISECOND } as const;

/** A loop of immediates would take a million events for each second. */
const MAX_EVENTS_PER_ROUND = 3_000;

export class LateWork {
  /** A key for each piece of late work. The same calls give the same key, so keys can be compared between seeds. */
  readonly suspects = new Set<string>();
  private readonly test: SimulateProcess;
  private readonly world: ProgramWorld;
  /** The timer that has begun the current job, and the test's line that has started it, if any has. */
  private firing: { readonly what: string; readonly place: string | undefined } | undefined;
  /** What the test has thrown since an exit was pretended. */
  private reactions: unknown[] | undefined;

  /** Make this at the moment at which the test has returned. */
  constructor(test: SimulateProcess) {
    this.test = test;
    this.world = test.world;
    for (const { stack } of this.world.ownWork.pending()) this.suspects.add(stack.frames.join());
    this.requireFinished("request");
  }

  async run(): Promise<void> {
    const { world, test } = this;
    const own = (): Work[] => world.ownWork.pending().filter((work) => world.ownWork.ownerOf(work) !== undefined);
    world.journal.show("note", TEST, "returns");
    for (let second = 0; second < MAX_SECONDS && !world.isOver; second++) {
      const isBusy = test.busyWith.size > 0 && (second < IDLE_SECONDS || world.traffic.unanswered(TEST).length > 0);
      if (!isBusy && own().length === 0) return;
      await this.advance(SECOND);
    }
    if (!world.isOver && own().some(({ timeout }) => timeout))
      world.journal.show("note", TEST, "fires its remaining timers early");
    await this.fireEarly(own, EARLY);
    this.requireFinished("wait");
    if (!world.isWatched) return;
    await this.fireEarly(() => this.awaited(({ timeout }) => (timeout?._idleTimeout ?? 0) >= 1), LOOPS);
    // An interval has run its callback by now. A one-shot timer that is still pending may lead to code that never ran.
    this.failFor(this.awaited(({ timeout }) => timeout?._repeat === null));
    for (const exit of this.awaited(({ kind, step }) => kind === "guard" && step?.waits.length !== 0)) {
      if (!world.isOver && !(await this.forbids(exit))) this.failFor([exit]);
    }
  }

  /** Called before a timer of the test's machine fires. @returns false if it is to be left out */
  admits(timeout: Timeout): boolean {
    const { ownWork, afterJob } = this.world;
    const work = ownWork.timers.get(timeout);
    const firing = work && { what: work.what, place: ownWork.starterOf(work) };
    // Skip a timer that the test has unref'd. Unref'd timers of libraries still fire, since they may keep connections
    // alive. So do timers below a millisecond, which belong to the simulation.
    const isOfLibrary = firing !== undefined && firing.place === undefined;
    if (!timeout.hasRef() && !isOfLibrary && timeout._idleTimeout >= 1) return false;
    this.firing = firing;
    afterJob.push(() => (this.firing = undefined));
    return true;
  }

  /**
   * Takes a request that begins now. It is the test's if a timer of the test leads to it, through whichever library.
   */
  started(work: Work): Work {
    const { stack } = work;
    const timer = this.firing?.place;
    if (this.isNew(`${timer} ${stack.frames.join()}`)) this.judgeAfterJob();
    if (timer === undefined) return work;
    return { ...work, starter: () => stack.places.find((place) => this.world.ownWork.isOwn(place)) ?? timer };
  }

  /** Called when the test's machine sends. What a library sends may be its way to close, unless the test awaits it. */
  wrote(peer: string): void {
    if (this.firing === undefined) return;
    const stack = new CallStack();
    const writer = stack.callerOf("node:net", "node:internal/streams/writable", "node:internal/stream_base_commons");
    if (this.firing.place !== undefined && this.world.ownWork.isOwn(writer)) this.did(`wrote to ${peer}`, stack);
    else if (this.isNew(`${this.firing.place} ${stack.frames.join()}`)) this.judgeAfterJob();
  }

  /** Called for an error that nobody on the test's machine has caught. */
  threw(error: unknown): void {
    if (this.reactions !== undefined) return void this.reactions.push(error);
    outside(() => {
      const emission = emissionOf(error);
      // A connection that ends after the test has no need of a listener for its error.
      if (emission !== undefined && !emission.some((place) => this.world.ownWork.isOwn(place))) return;
      const isOfTest = (place: string): boolean =>
        this.firing === undefined ? !isOfPackage(place) : this.world.ownWork.isOwn(place);
      if (error instanceof Error && this.firing?.place === undefined && !placesIn(error).some(isOfTest)) return;
      const text = errorText({ kind: "test", node: TEST, error });
      this.suspects.add(text);
      this.fail([`${this.actor()} failed afterwards: ${text}`], error);
    });
  }

  /** Called for what the test must not do so late: "called sim.kill()". */
  did(userAction: string, stack = new CallStack()): void {
    const { ownWork } = this.world;
    const step = this.isNew(`${userAction} ${this.firing?.place} ${stack.frames.join()}`) && ownWork.graph?.step(stack);
    // Excuse code that continues from a promise and has lost a race. A direct call from a timer is never excused.
    if (!step || (step.cause?.promise !== undefined && isGivenUp(step))) return;
    const place = stack.places.find((each) => ownWork.isOwn(each)) ?? stack.places[0];
    outside(() => this.fail([`${this.actor()} ${userAction} afterwards${place ? `, at ${shownPath(place)}` : ""}`]));
  }

  private async fireEarly(pending: () => Work[], { rounds, length }: typeof EARLY | typeof LOOPS): Promise<void> {
    for (let round = 0; round < rounds && !this.world.isOver; round++) {
      const timeouts = pending().flatMap(({ timeout }) => timeout ?? []);
      if (timeouts.length === 0) return;
      this.test.job(() => timeouts.forEach((timeout) => Object.assign(timeout, { _idleTimeout: 1 }).refresh()));
      await this.advance(length);
    }
  }

  /** Returns pending work that the test itself has started, and has not given up. */
  private awaited(matches: (work: Work) => boolean): Work[] {
    const { ownWork } = this.world;
    const started = ownWork.pending().filter((work) => matches(work) && ownWork.starterOf(work) !== undefined);
    return started.filter(({ step }) => step === undefined || !isGivenUp(step));
  }

  /**
   * Returns whether the test waits for an exit only to forbid it: even a clean exit makes it throw, without comparing
   * anything. Any other code that waits for an exit was meant to run.
   */
  private async forbids(exit: Work): Promise<boolean> {
    const reactions: unknown[] = (this.reactions = []);
    exit.pretend?.();
    await this.advance(MILLISECOND);
    this.reactions = undefined;
    return reactions.some((error) => {
      const { actual, expected } = Object(error) as Record<string, unknown>;
      return actual === undefined && expected === undefined;
    });
  }

  private failFor(works: readonly Work[]): void {
    this.fail(works.map((work) => `${work.what}, started at ${shownPath(this.world.ownWork.starterOf(work) ?? "")}`));
  }

  private actor(): string {
    const { what, place } = this.firing ?? {};
    return place === undefined ? "its code" : `${what}, started at ${shownPath(place)},`;
  }

  /** Adds a suspect, and returns whether it is new. Judging is slow, so a loop is judged in its first turn only. */
  private isNew(suspect: string): boolean {
    return this.suspects.size < this.suspects.add(suspect).size;
  }

  /** Who waits for a request is known only when the job that has started it is over. */
  private judgeAfterJob(): void {
    this.test.job(() => outside(() => this.requireFinished("request")));
  }

  private requireFinished(kind: "request" | "wait"): void {
    for (const { peer } of this.world.traffic.unanswered(TEST)) this.suspects.add(peer);
    if (this.world.isWatched) this.fail(this.world.ownWork.unfinished(kind));
  }

  private fail(lines: readonly string[], cause?: unknown): void {
    if (lines.length === 0 || !this.world.isWatched) return;
    const message = [
      "the test has ended, but its own work has not, so whatever was to follow has not been tested:",
      ...lines.slice(0, MAX_LINES).map((line) => `  ${line}`),
      "Await it, or else cancel it. A timer that need not fire can be cleared or unref'd.",
    ].join("\n");
    this.world.fail({
      kind: "unfinished",
      node: TEST,
      error: new Error(message, cause === undefined ? {} : { cause }),
    });
  }

  private async advance(duration: Duration): Promise<void> {
    const { drain, simulation } = this.world;
    const { now, event } = simulation.kernel;
    const until = (): boolean => this.world.isOver;
    await simulation.run({ drain, until, deadline: now + duration, maxEvents: event + MAX_EVENTS_PER_ROUND });
  }
}
