import { formatMessage, type Translatable } from "../../host/text/translatable.ts";
import type { CrashState } from "../../runs/crash/states/crash-states.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { modesAfterPowerLoss } from "./disk/attributes.ts";
import { isNumbered } from "./disk/disk-call.ts";
import { afterPowerLoss } from "./disk/power-loss.ts";
import { hashOfContent } from "./folder-content.ts";
import type { CrashTestReport, CrashTestSettings } from "./options.ts";
import type { ProgramOutcome } from "./outcome.ts";
import { HangingError } from "./run-program.ts";
import type { Stage } from "./stage.ts";

/** The number of states between two reports of progress. */
const PROGRESS_EVERY = 100;

/** What the library did when it was opened. */
export interface Opening {
  readonly outcome: ProgramOutcome;
  /** The kinds of calls by which it changed its files, in order; empty if it only read. */
  readonly repairs: string;
}

/** Runs the user's `check` once for each distinct disk content, and counts the cases that the test has tried. */
export class Checks {
  /** The runs in which a fault hit. */
  faults = 0;
  /** Whether `check` has timed out on some disk. Waiting for the timeout on further disks would take minutes. */
  hangs = false;
  /** Says which harm the test has caught when it was done on purpose. */
  control: Translatable | undefined;
  private readonly stage: Stage;
  private readonly settings: CrashTestSettings;
  private readonly calls: number;
  private readonly openings = new Map<string, Opening>();
  private readonly judged = new Set<string>();
  private readonly hashes = new WeakMap<Volume, string>();
  private readonly noted = new Map<string, Translatable>();
  private states = 0;

  /** @param calls the number of calls that the workload makes, for the report */
  constructor(stage: Stage, settings: CrashTestSettings, calls: number) {
    this.stage = stage;
    this.settings = settings;
    this.calls = calls;
  }

  get notes(): readonly Translatable[] {
    return [...this.noted.values()];
  }

  get report(): CrashTestReport {
    const { calls, states, faults } = this;
    const [notes, escapes] = [[...this.noted.keys()], [...this.stage.escapes.keys()]];
    const control = this.control === undefined ? "" : formatMessage(this.control);
    return {
      fileSystem: this.settings.fileSystem,
      calls,
      states,
      checks: this.judged.size,
      faults,
      control,
      notes,
      escapes,
    };
  }

  /** Records that something was sampled or left out. */
  note(text: Translatable): void {
    this.noted.set(formatMessage(text), text);
  }

  /** Returns the result of `check` on a disk without a crash. The report does not count this as a tried state. */
  async peek(volume: Volume): Promise<ProgramOutcome> {
    return (await this.open(this.hashOf(volume), () => this.stage.copy(volume))).outcome;
  }

  /** Opens the library after its process was killed. */
  afterKill(volume: Volume): Promise<Opening> {
    return this.count(this.hashOf(volume), () => this.stage.copy(volume));
  }

  /** Opens the library after a power loss. */
  afterPowerLoss(volume: Volume, { hash, outcome }: CrashState): Promise<Opening> {
    // The hash covers only names and contents, so add the file permissions to the cache key. Leave out default
    // permissions, because their inode numbers would make equal states look different.
    const usual = (type: string): number => (type === "file" ? 0o644 : 0o755);
    const modes = [...modesAfterPowerLoss(volume, outcome)].flatMap(([{ number, type }, mode]) =>
      mode === usual(type) ? [] : [`${number}:${mode}`],
    );
    return this.count(`${hash} ${modes.join()}`, () => afterPowerLoss(this.stage.copy(volume), outcome));
  }

  /** @param volume must not change any more */
  private hashOf(volume: Volume): string {
    const hash = this.hashes.get(volume) ?? hashOfContent(volume);
    this.hashes.set(volume, hash);
    return hash;
  }

  private count(key: string, volume: () => Volume): Promise<Opening> {
    this.settings.signal?.throwIfAborted();
    this.judged.add(key);
    if (++this.states % PROGRESS_EVERY === 0) this.settings.onProgress?.(this.report);
    return this.open(key, volume);
  }

  private async open(key: string, volume: () => Volume): Promise<Opening> {
    const known = this.openings.get(key);
    if (known !== undefined) return known;
    const { outcome, calls } = await this.stage.check(volume());
    const kinds = calls.filter(({ call }) => isNumbered(call)).map(({ call }) => call.kind);
    const opening = { outcome, repairs: kinds.filter((kind, at) => kind !== kinds[at - 1]).join() };
    this.openings.set(key, opening);
    this.hangs ||= "error" in outcome && outcome.error instanceof HangingError;
    return opening;
  }
}
