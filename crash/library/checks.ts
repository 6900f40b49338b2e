import { hashBytes, hashText, mixHashes } from "../states/content-hash.ts";
import type { DirectoryInode } from "../../sim/fs/inode.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { contentOf } from "./folder-content.ts";
import type { CrashTestReport, Settings } from "./options.ts";
import type { Outcome } from "./outcome.ts";
import type { Stage } from "./recording.ts";
import { HangingError } from "./run-program.ts";

/** The number of states between two reports of progress. */
const PROGRESS_EVERY = 100;

/** Opens the library on disks, once for each distinct content. */
export class Checks {
  private readonly stage: Stage;
  private readonly settings: Settings;
  private readonly calls: number;
  private readonly outcomes = new Map<string, Outcome>();
  private states = 0;
  /** Whether the library has not answered once. Waiting for more such answers would take minutes. */
  hangs = false;

  /** @param calls the number of calls that the workload makes, for the report */
  constructor(stage: Stage, settings: Settings, calls: number) {
    this.stage = stage;
    this.settings = settings;
    this.calls = calls;
  }

  get report(): CrashTestReport {
    return { calls: this.calls, states: this.states, checks: this.outcomes.size };
  }

  /** Returns what the library finds after its process was killed. */
  afterKill(volume: Volume): Promise<Outcome> {
    return this.find(`live ${hashOfContent(volume)}`, () => this.stage.copy(volume));
  }

  /** Returns what the library finds after a power loss. @param hash identifies the state of the disk */
  afterPowerLoss(hash: number, volume: () => Volume): Promise<Outcome> {
    return this.find(`cut ${hash}`, volume);
  }

  private async find(key: string, volume: () => Volume): Promise<Outcome> {
    this.settings.signal?.throwIfAborted();
    if (++this.states % PROGRESS_EVERY === 0) this.settings.onProgress?.(this.report);
    const known = this.outcomes.get(key);
    if (known !== undefined) return known;
    const { outcome } = await this.stage.check(volume());
    this.outcomes.set(key, outcome);
    this.hangs ||= "error" in outcome && outcome.error instanceof HangingError;
    return outcome;
  }
}

/** Returns a hash of all paths and contents that the running system sees. */
function hashOfContent(volume: Volume): number {
  const hashOfFolder = (folder: DirectoryInode): number =>
    [...folder.entries]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .reduce((hash, [name, { inode }]) => {
        if (inode.type === "directory") return mixHashes(mixHashes(hash, hashText(name)), hashOfFolder(inode));
        return mixHashes(mixHashes(hash, hashText(name)), hashBytes(contentOf(volume, inode)));
      }, 1);
  return hashOfFolder(volume.root);
}
