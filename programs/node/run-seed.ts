import promised from "node:timers/promises";
import { nameIfStopped } from "../../host/nodejs/name-if-stopped.ts";
import type { RunningTest } from "../../host/nodejs/running-test.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { DeadlockFailure } from "../../sim/failure.ts";
import type { Sim } from "./api.ts";
import { errorText } from "./failure/error-text.ts";
import { describeOpenThings } from "./failure/open-things.ts";
import { Faults, type TriggeredFault } from "./faults/faults.ts";
import { History, type OwedRow } from "./history.ts";
import type { JournalEntry, Observation } from "./journal.ts";
import { TEST, type SimulateSettings } from "./options.ts";
import { restoreBuiltIns } from "./patches/built-ins.ts";
import { outside, setYielding } from "./process/current.ts";
import { endJob } from "./process/surroundings.ts";
import { createSim, whenReady } from "./sim.ts";
import { SimulatedNode, type SimulateProcess } from "./simulated-node.ts";
import { LateWork } from "./unfinished/late-work.ts";
import { ProgramWorld, type Failure, type Watching } from "./world.ts";

const { setTimeout: realSleep } = promised;

/** How many real milliseconds a test that hangs gets to show that it was waiting for something real. */
const GRACE = 250;

export type TestFunction = (sim: Sim) => unknown;

/** One run of one seed. */
export interface Run {
  readonly seed: number;
  readonly failure: Failure | undefined;
  readonly fingerprint: string;
  /** When it ended. */
  readonly time: Duration;
  readonly entries: readonly JournalEntry[];
  readonly observations: readonly Observation[];
  readonly faults: readonly TriggeredFault[];
  readonly ledger: readonly OwedRow[];
  readonly variant: Variant;
  readonly crashes: number;
  /**
   * What was pending on the test's machine at the end, or happened there later. Only a watched run says whether that
   * matters.
   */
  readonly suspects: readonly string[];
}

type Summary = Pick<Run, "fingerprint" | "observations" | "ledger" | "crashes">;

/** How a run differs from the one of its seed. */
export interface Variant {
  /** The ids of the faults that are left out. */
  readonly omitted: ReadonlySet<string>;
  /** A salt other than 0 changes the delays and the programs' random numbers, but not what `sim` draws. */
  readonly salt: number;
}

export const AS_DRAWN: Variant = { omitted: new Set(), salt: 0 };

/** Starts the nodes, and runs the test on a machine beside them. The patches must be in place. */
export function runSeed(
  settings: SimulateSettings,
  test: TestFunction,
  seed: number,
  variant = AS_DRAWN,
  watching: Watching = {},
): Promise<Run> {
  const name = `seed ${seed} of simulate in ${settings.test.file}; FAULTLINE_SEED=${seed} repeats it`;
  return nameIfStopped(name, () => runVariant(settings, test, seed, variant, watching));
}

async function runVariant(
  settings: SimulateSettings,
  test: TestFunction,
  seed: number,
  variant: Variant,
  watching: Watching,
): Promise<Run> {
  settings.signal?.throwIfAborted();
  const world = new ProgramWorld(
    settings,
    variant.salt === 0 ? String(seed) : `${seed}/salt ${variant.salt}`,
    watching,
  );
  const faults = new Faults(world, variant.omitted);
  const history = new History(world, faults);
  const { journal, simulation } = world;
  // Runs are compared and counted up to the moment at which the test returns.
  const summarize = (): Summary => ({
    fingerprint: journal.fingerprint(),
    observations: [...journal.observations],
    ledger: history.ledger,
    crashes: world.crashes,
  });
  let summary: Summary | undefined;
  const takeSoftErrors = followSoftErrors(settings.runningTest);
  const finish = (process: SimulateProcess): void => {
    const [error, ...others] = takeSoftErrors();
    if (error !== undefined) return world.fail({ kind: "test", node: TEST, error, details: others.map(softLine) });
    summary = summarize();
    world.lateWork = new LateWork(process);
  };
  const runTest = async (process: SimulateProcess): Promise<void> => {
    try {
      await whenReady(process, [...settings.programs.keys()]);
      await world.ownWork.callTest(() => test(createSim(process, faults, history, seed)));
      for (const failure of world.failedStarts.values()) world.fail(failure);
      if (faults.schedules > 0) throw new Error("the test has ended before its faults: await sim.randomFaults()");
      history.requireJudged();
      // Let the job end: what the last lines have started may still be refused, or be rejected without a handler.
      process.job(() => outside(() => finish(process)));
    } catch (error) {
      // An error of the test may follow from something real that it has used.
      endJob(world);
      world.fail({ kind: "test", node: TEST, error });
    }
  };
  for (const [name, program] of settings.programs) {
    world.nodes.set(name, new SimulatedNode(world, name, program, ({ loader }) => loader.runMain()));
  }
  world.nodes.set(TEST, new SimulatedNode(world, TEST, settings.test, runTest));

  const abort = (): void => void (world.isOver = true);
  settings.signal?.addEventListener("abort", abort);
  try {
    await runToEnd(world, faults);
    if (watching.goesOn === true) await world.lateWork?.run();
    const { failure } = world;
    const soft = takeSoftErrors();
    if (failure === undefined) for (const error of soft) world.lateWork?.threw(error);
    else world.failure = { ...failure, details: [...(failure.details ?? []), ...soft.map(softLine)] };
    if (world.failure?.kind === "stuck" && variant === AS_DRAWN && !world.isWatched)
      await world.drain.catching(() => realSleep(GRACE));
  } finally {
    world.isOver = true;
    settings.signal?.removeEventListener("abort", abort);
    setYielding(false);
    endJob(world);
    for (const cleanUp of world.cleanUps) cleanUp();
    restoreBuiltIns();
  }
  settings.signal?.throwIfAborted();
  const { failedAssertion } = simulation;
  if (failedAssertion !== undefined) throw failedAssertion;
  return {
    ...(summary ?? summarize()),
    seed,
    failure: world.failure,
    time: simulation.kernel.now,
    entries: journal.entries,
    faults: faults.injected,
    variant,
    suspects: [...(world.lateWork?.suspects ?? [])],
  };
}

function softLine(error: Error): string {
  return `A soft assertion fails too: ${errorText({ kind: "test", node: TEST, error })}`;
}

async function runToEnd(world: ProgramWorld, faults: Faults): Promise<void> {
  const { drain, settings, simulation } = world;
  const until = (): boolean => world.isOver || world.lateWork !== undefined;
  const { failure } = await simulation.run({ drain, until, deadline: settings.timeLimit * MILLISECOND });
  if (until()) return;
  const reason =
    failure instanceof DeadlockFailure
      ? "the test waits for something that will never happen: no timer is set, and no message is under way"
      : (failure?.message ??
        `the test has not ended after ${settings.timeLimit} simulated ms; see the option timeLimit`);
  const places = world.ownWork.waitingPlaces();
  const error = new Error(places.length === 0 ? reason : `${reason}\nIt waits at ${places.join(", and at ")}.`);
  const open = describeOpenThings(world, faults).map((line) => `  ${line}`);
  world.fail({ kind: "stuck", node: TEST, error, details: open.length === 0 ? [] : ["At the end:", ...open] });
}

/**
 * `expect.soft` does not throw, but adds its error to the test's result, where it would stand without a seed and once
 * for each run. @returns a function that takes the errors from there which have been added since now
 */
function followSoftErrors(test: RunningTest | undefined): () => Error[] {
  // Of concurrent tests, the running one may be another than the caller.
  const result = test?.concurrent === true ? undefined : test?.result;
  if (result === undefined) return () => [];
  const { state, errors: { length } = [] } = result;
  return () => {
    const added = result.errors?.splice(length) ?? [];
    if (added.length > 0) result.state = state;
    return added.map((fields) => Object.assign(new Error("of a soft assertion"), fields));
  };
}
