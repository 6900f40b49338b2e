/**
 * All simulated nodes run in one JavaScript heap, so a variable outside `serve` survives crashes and is common to all
 * of them. That is harmless for a constant, a cache of a pure function or a test's counter, and hides lost writes
 * otherwise. An experiment tells these apart: a run that has changed such state is repeated with a separate copy of
 * the state for each start of a node. If the repetition goes differently, the first run was not one of real machines.
 *
 * Loading the user's modules again for each start would not work for a design that a test passes as an object, and
 * would hide the counters from the test.
 */
import type { SimulatedRun, SimulatePlanOptions, SimulateWith } from "../../runs/simulate-plan.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { ThreadInspector } from "../inspector.ts";
import { describeSharedState } from "./describe-state.ts";
import { repeatOptions } from "./repeat-options.ts";
import { CellConnector, readCells, SeparateState, writeCells, type CellContents } from "./separate-state.ts";
import { HiddenCell, isSameContent, type CellContent, type StateCell } from "./state-cells.ts";
import { StateInventory } from "./state-inventory.ts";

/** A repetition ends when it has copied this many values, and only the part until then is compared. */
const MAX_COPIED = 2_000_000;
const EVENTS_PER_CHECKPOINT = 64;
/** Each suspect costs a run. */
const MAX_SUSPECTS = 12;

/** A run's fingerprint at regular points, and at its end if it got there. */
type Checkpoints = number[];

interface SharingRun {
  /** What the shared cells held at the start. */
  readonly began: CellContents;
  readonly checkpoints: Checkpoints;
}

interface RepeatedRun extends SharingRun {
  /** What the shared cells held at the end. */
  readonly left: CellContents;
}

/** Repeats a run, in which the nodes share the given cells with the given contents, and no other changed cell. */
type RepeatSharing = (shared?: CellContents) => Promise<RepeatedRun>;

/** Finds the state outside the nodes of one design that changes what they do. */
export class SharedStateCheck {
  private readonly inspector: ThreadInspector;
  private readonly inventory: StateInventory;
  /** What each cell held when it was last read. */
  private readonly latest: Map<StateCell, CellContent>;
  /** The cells that runs have changed, each with what it held before the first of them. */
  private readonly initial = new Map<StateCell, CellContent>();
  /** The cells of the latest run's configuration, which all its nodes share like a variable. */
  private configCells: readonly StateCell[] = [];

  constructor(inspector: ThreadInspector, design: object) {
    this.inspector = inspector;
    this.inventory = new StateInventory(inspector);
    this.latest = readCells(this.inventory.explore([design], { variable: "this", path: "" }));
  }

  /** Carries out a run, which fails if the design depends on shared state. Calls must not overlap. */
  async run(simulate: SimulateWith, options: SimulatePlanOptions, config: object): Promise<SimulatedRun> {
    this.watchConfig(config);
    this.adoptChanges();
    const checkpoints: Checkpoints = [];
    const run = await simulate({
      ...options,
      observe: (kernel) => () => {
        addCheckpoint(checkpoints, kernel);
        return false;
      },
    });
    checkpoints.push(run.world.simulation.kernel.fingerprint.lane);
    const before = this.recordRunChanges();
    if (this.initial.size === 0 || run.result.events === options.maxEvents) return run;
    const repeat: RepeatSharing = (shared = new Map()) => this.repeat(simulate, options, run, shared);
    const culprits = await this.findCulprits(repeat, { began: before, checkpoints });
    if (culprits.size === 0) return run;
    const message = describeSharedState(culprits, [...this.inventory.files]);
    // Another design of the same module would take what is left in the cells for constants, and might pass.
    writeCells(culprits);
    for (const cell of culprits.keys()) if (cell instanceof HiddenCell) cell.dropPending();
    this.takeChanges();
    const place = { host: "", task: "", time: run.result.time, event: run.result.events, lastEvents: [] };
    return { ...run, failure: { message, reason: message, place, exact: true } };
  }

  /** Repeats a run, and undoes its changes of the state. So a test's counters do not count the repetition. */
  async runAndRestore<Result>(repeat: () => Promise<Result>): Promise<Result> {
    const connector = new CellConnector(this.inspector, [...this.initial.keys()]);
    try {
      return await repeat();
    } finally {
      writeCells(this.latest);
      connector.close();
      this.takeChanges();
    }
  }

  /** Accepts what a test has changed between two runs, such as a switch or a counter, as the new initial state. */
  adoptChanges(): void {
    for (const cell of this.takeChanges().keys()) {
      if (this.initial.has(cell)) this.initial.set(cell, cell.read());
      for (const added of this.inventory.explore(cell.read(), cell.name)) this.latest.set(added, added.read());
    }
  }

  /** Call this after simulated code has run. Returns the cells that it changed, with what they held before. */
  recordRunChanges(): CellContents {
    const before = this.takeChanges();
    for (const [cell, content] of before) if (!this.initial.has(cell)) this.initial.set(cell, content);
    return before;
  }

  private watchConfig(config: object): void {
    for (const cell of this.configCells) {
      this.latest.delete(cell);
      this.initial.delete(cell);
    }
    this.configCells = this.inventory.explore([config], { variable: "config", path: "" });
    for (const cell of this.configCells) this.latest.set(cell, cell.read());
  }

  /** Returns the cells that have changed since the last call, with what they held then. */
  private takeChanges(): CellContents {
    this.inventory.refresh();
    const changes = new Map<StateCell, CellContent>();
    for (const [cell, before] of this.latest) {
      const content = cell.read();
      if (isSameContent(content, before)) continue;
      changes.set(cell, before);
      this.latest.set(cell, content);
    }
    return changes;
  }

  /**
   * Returns the cells whose sharing changes the run, with their initial contents. The real run began with what earlier
   * runs of this thread had left, which a replay or another worker does not have. So the run is also repeated as the
   * first of a thread, and as the one after that.
   */
  private async findCulprits(repeat: RepeatSharing, real: SharingRun): Promise<CellContents> {
    const separate = await repeat();
    const first = await repeat(this.initial);
    const second = await repeat(first.left);
    for (const sharing of [first, second, real]) {
      if (agree(separate.checkpoints, sharing.checkpoints)) continue;
      const culprits = await this.explainDifference(repeat, sharing);
      if (culprits.size > 0) return culprits;
    }
    return new Map();
  }

  /** Returns the cells that made a run differ from the one with separate state, with their initial contents. */
  private async explainDifference(repeat: RepeatSharing, { began, checkpoints }: SharingRun): Promise<CellContents> {
    const culprits = new Map<StateCell, CellContent>();
    // The first repetition may have used a variable before it could be assigned. If the next two differ as well, the
    // cause is not in the cells, and the comparison of fingerprints in hunts and replays reports it.
    const separate = (await repeat()).checkpoints;
    if (agree(separate, checkpoints) || !agree(separate, (await repeat()).checkpoints)) return culprits;
    const all = new Map([...readCells(this.initial.keys()), ...began]);
    // Nor is it in the cells if sharing them makes no difference, as with a test's mock that fails only once.
    if (agree(separate, (await repeat(all)).checkpoints)) return culprits;
    if (this.initial.size === 1) return this.initial;
    for (const [cell, initial] of [...this.initial].slice(0, MAX_SUSPECTS)) {
      const shared = new Map([[cell, all.get(cell) ?? initial]]);
      if (!agree(separate, (await repeat(shared)).checkpoints)) culprits.set(cell, initial);
    }
    return culprits.size > 0 ? culprits : this.initial;
  }

  private repeat(
    simulate: SimulateWith,
    options: SimulatePlanOptions,
    { result }: SimulatedRun,
    shared: CellContents,
  ): Promise<RepeatedRun> {
    const checkpoints: Checkpoints = [];
    return this.runAndRestore(async () => {
      writeCells(this.initial);
      writeCells(shared);
      let state: SeparateState | undefined;
      const isTooSlow = (): boolean => (state?.copied ?? 0) > MAX_COPIED;
      const { world } = await simulate({
        ...repeatOptions(options),
        observe: (kernel) => {
          state = new SeparateState([...this.initial.keys()].filter((cell) => !shared.has(cell)));
          kernel.onEnter = state.enter.bind(state);
          return () => {
            addCheckpoint(checkpoints, kernel);
            return kernel.event >= result.events || isTooSlow();
          };
        },
      });
      if (!isTooSlow()) checkpoints.push(world.simulation.kernel.fingerprint.lane);
      return { began: shared, checkpoints, left: readCells(shared.keys()) };
    });
  }
}

function addCheckpoint(checkpoints: Checkpoints, { event, fingerprint }: Kernel): void {
  if (event % EVENTS_PER_CHECKPOINT === 0) checkpoints.push(fingerprint.lane);
}

function agree(one: Checkpoints, other: Checkpoints): boolean {
  return one.every((fingerprint, at) => fingerprint === (other[at] ?? fingerprint));
}
