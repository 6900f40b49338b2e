/**
 * Follows the promises of the test's function, to answer two questions about something that is still going on: who
 * waits for it, and has the test given up on it, as on the loser of a race? It takes a stack for each promise, so only
 * watched runs have it.
 */
import { inspect } from "node:util";
import { promiseHooks } from "node:v8";
import type { Duration } from "../../../host/time.ts";
import { currentProcess } from "../process/current.ts";
import type { ProgramWorld } from "../world.ts";
import { CallStack } from "./call-stack.ts";

/** Promises that can be decided while something that they have started still goes on. */
const DECIDES_EARLY = /^at (new Promise|(Promise|Function)\.(race|any|all)) /;

/** A promise that was made, or a call that started something. */
export interface AsyncStep {
  readonly stack: CallStack;
  readonly time: Duration;
  readonly promise: Promise<unknown> | undefined;
  /** For `await` and `then`: the promise that is waited for. */
  readonly awaited: Promise<unknown> | undefined;
  /** The steps that wait for this promise. */
  readonly waits: AsyncStep[];
  /** The wait or timer whose callback took this step. */
  readonly cause: AsyncStep | undefined;
  /** The latest earlier step of that callback which may stand for a call around this one. */
  readonly earlier: AsyncStep | undefined;
  /** The wait or timer whose callback has settled this promise. */
  settler?: AsyncStep | undefined;
}

export class PromiseGraph {
  private readonly world: ProgramWorld;
  private readonly steps = new WeakMap<Promise<unknown>, AsyncStep>();
  private readonly unsettled = new Set<AsyncStep>();
  private cause: AsyncStep | undefined;
  private latest: AsyncStep | undefined;
  private collected: AsyncStep[] | undefined;

  constructor(world: ProgramWorld) {
    this.world = world;
    const init = (promise: Promise<unknown>, awaited: Promise<unknown> | undefined): void => {
      if (currentProcess()?.node.isTest !== true || world.isOver) return;
      const step = { ...this.step(new CallStack(init)), promise, awaited };
      this.steps.set(promise, step);
      this.unsettled.add(step);
      if (awaited === undefined) this.latest = step;
      else this.steps.get(awaited)?.waits.push(step);
    };
    const stop = promiseHooks.createHook({
      init,
      before: (promise) => this.enter(this.steps.get(promise)),
      after: () => this.enter(undefined),
      settled: (promise) => {
        const step = this.steps.get(promise);
        if (step !== undefined && this.unsettled.delete(step)) step.settler = this.cause;
      },
    }) as () => void;
    world.cleanUps.push(stop);
  }

  /** Returns a step that is taken now. */
  step(stack: CallStack): AsyncStep {
    const { cause, latest: earlier } = this;
    const time = this.world.simulation.kernel.now;
    const step = { stack, time, cause, earlier, promise: undefined, awaited: undefined, waits: [] };
    this.collected?.push(step);
    return step;
  }

  /** Returns the result of a function, and the steps that it has taken before returning. */
  stepsDuring<T>(run: () => T): [T, AsyncStep[]] {
    const steps: AsyncStep[] = (this.collected = []);
    try {
      return [run(), steps];
    } finally {
      this.collected = undefined;
    }
  }

  stepOf(promise: Promise<unknown>): AsyncStep | undefined {
    return this.steps.get(promise);
  }

  /** Says whose callback runs from now on. */
  enter(cause: AsyncStep | undefined): void {
    this.cause = cause;
    this.latest = undefined;
  }

  /** Returns the places at which code waits now and has not given up, the latest first. */
  openWaits(matters: (step: AsyncStep) => boolean = () => true): AsyncStep[] {
    const isOpen = ({ awaited, stack }: AsyncStep): boolean =>
      awaited === undefined ? stack.frames[0]?.startsWith("at new Promise ") === true : isPending(awaited);
    return [...this.unsettled]
      .filter((step) => matters(step) && isOpen(step) && step.stack.caller !== undefined && !isGivenUp(step))
      .reverse();
  }
}

/**
 * Returns the steps that depend on one: the waits for it, the promises of the calls around it, the wait of which it is
 * the continuation, and so on.
 */
export function* dependentsOf(first: AsyncStep): Generator<AsyncStep> {
  const found = new Set([first]);
  for (const step of found) {
    yield step;
    if (step.promise !== undefined && isPending(step.promise)) for (const wait of step.waits) found.add(wait);
    for (const call of callsAround(step)) found.add(call);
    if (step.cause !== undefined) found.add(step.cause);
  }
}

/** Whether a promise that depends on a step has settled without it, as when the step has lost a race. */
export function isGivenUp(step: AsyncStep): boolean {
  const { cause } = step;
  for (const { promise, stack, settler } of dependentsOf(step)) {
    // What a timer starts while it resolves a promise has lost no race against that promise.
    if (cause !== undefined && cause.promise === undefined && settler === cause) continue;
    if (promise !== undefined && DECIDES_EARLY.test(stack.frames[0] ?? "") && !isPending(promise)) return true;
  }
  return false;
}

/** Returns the promises of the async functions, executors and races during whose calls a step was taken. */
function callsAround(step: AsyncStep): AsyncStep[] {
  const calls: AsyncStep[] = [];
  let depth = step.stack.frames.length + 1;
  for (let call = step.earlier; call !== undefined; call = call.earlier) {
    // Of several calls from one line, only the latest can still be under way.
    if (call.stack.frames.length >= depth || !step.stack.isWithin(call.stack)) continue;
    depth = call.stack.frames.length;
    calls.push(call);
  }
  return calls;
}

/** Reads the state with `inspect`, because attaching a handler would mark a rejection as handled. */
export function isPending(promise: Promise<unknown>): boolean {
  return /^[^{]*\{\s*<pending>/.test(inspect(promise, { depth: 0, customInspect: false, colors: false }));
}
