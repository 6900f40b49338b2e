import promised from "node:timers/promises";
import type { HistoryEntry } from "../../checkers/history.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { DeadlockFailure } from "../../sim/failure.ts";
import type { Sim } from "./api.ts";
import { describeOpenThings } from "./failure/open-things.ts";
import { Faults, type StruckFault } from "./faults/faults.ts";
import { History } from "./history.ts";
import type { JournalEntry, Observation } from "./journal.ts";
import { TEST, type Settings } from "./options.ts";
import { restoreBuiltIns } from "./patches/built-ins.ts";
import { outside, setYielding } from "./process/current.ts";
import type { NodeProcess } from "./process/node-process.ts";
import { createSim, whenReady } from "./sim.ts";
import { SimulatedNode } from "./simulated-node.ts";
import { World, type Failure, type Watching } from "./world.ts";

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
  readonly faults: readonly StruckFault[];
  readonly history: readonly HistoryEntry[];
  readonly variant: Variant;
  readonly crashes: number;
  /** What was pending on the test's machine at the end. Only a watched run says whether that matters. */
  readonly suspects: readonly string[];
}

/** How a run differs from the one of its seed. */
export interface Variant {
  /** The ids of the faults that are left out. */
  readonly omitted: ReadonlySet<string>;
  /** Another than 0 gives other delays and other random numbers to programs. What the test draws from `sim` stays. */
  readonly salt: number;
}

export const AS_DRAWN: Variant = { omitted: new Set(), salt: 0 };

/** Starts the nodes, and runs the test on a machine beside them. The patches must be in place. */
export async function runSeed(
  settings: Settings,
  test: TestFunction,
  seed: number,
  variant = AS_DRAWN,
  watching: Watching = {},
): Promise<Run> {
  settings.signal?.throwIfAborted();
  const world = new World(settings, variant.salt === 0 ? String(seed) : `${seed}/salt ${variant.salt}`, watching);
  const faults = new Faults(world, variant.omitted);
  const history = new History(world);
  let suspects: string[] = [];
  const finish = (): void => {
    suspects = world.ownWork.suspects();
    const unfinished = world.ownWork.unfinished();
    if (unfinished !== undefined) world.fail({ kind: "unfinished", node: TEST, error: new Error(unfinished) });
    world.isOver = true;
  };
  const runTest = async (process: NodeProcess): Promise<void> => {
    try {
      await whenReady(process, [...settings.programs.keys()]);
      await world.ownWork.callTest(() => test(createSim(process, faults, history, seed)));
      for (const failure of world.failedStarts.values()) world.fail(failure);
      if (faults.schedules > 0) throw new Error("the test has ended before its faults: await sim.randomFaults()");
      history.requireJudged();
      // Let the job end: what the last lines have started may still be refused, or be rejected without a handler.
      process.job(() => outside(finish));
    } catch (error) {
      // An error of the test may follow from something real that it has used.
      world.endJob();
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
    if (world.failure?.kind === "stuck" && variant === AS_DRAWN && !world.isWatched)
      await world.drain.catching(() => realSleep(GRACE));
  } finally {
    settings.signal?.removeEventListener("abort", abort);
    setYielding(false);
    world.endJob();
    for (const cleanUp of world.cleanUps) cleanUp();
    restoreBuiltIns();
  }
  settings.signal?.throwIfAborted();
  const { failure, journal, crashes, simulation } = world;
  const { entries, observations } = journal;
  const fingerprint = journal.fingerprint();
  return {
    seed,
    failure,
    fingerprint,
    time: simulation.kernel.now,
    entries,
    observations,
    faults: faults.struck,
    history: history.entries,
    variant,
    crashes,
    suspects,
  };
}

async function runToEnd(world: World, faults: Faults): Promise<void> {
  const { drain, settings, simulation } = world;
  const { failure } = await simulation.run({
    drain,
    until: () => world.isOver,
    deadline: settings.timeLimit * MILLISECOND,
  });
  if (world.isOver) return;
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
