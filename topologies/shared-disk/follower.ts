import { DatabaseExistenceError, ManifestUnavailableError, openReadOnlyDatabase } from "../../engine/index.ts";
import { manifestName } from "../../engine/base/file-names.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { OpenFlag } from "../../host/file-system.ts";
import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { engineOptions } from "./engine-options.ts";
import type { EpochClaim } from "./epoch-claims.ts";
import { trace } from "./events.ts";
import { JoinedRuns } from "./joined-runs.ts";
import type { NodeContext } from "./node-context.ts";
import type { TableLinks } from "./table-links.ts";
import { View } from "./view.ts";

/** How often a replica checks whether the primary has created the database. */
const OPEN_RETRY = 50 * MILLISECOND;

/** The epoch that a replica follows has ended. */
class EpochEndedError extends Error {
  override readonly name = "EpochEndedError";
}

/** Follows the primary's database from epoch to epoch. */
export class Follower {
  protected readonly context: NodeContext;
  private readonly links: TableLinks | undefined;
  private readonly refreshes = new JoinedRuns(() => this.refreshOnce());
  private view_: View | undefined;
  private verified: MonotonicTime = -Infinity;
  private opened: MonotonicTime = -Infinity;

  constructor(context: NodeContext, links: TableLinks | undefined) {
    this.context = context;
    this.links = links;
  }

  /** The database that it reads from; undefined before {@link open}. */
  get view(): View | undefined {
    return this.view_;
  }

  /** When the view was last known to be the newest, by this node's clock; undefined if it never was. */
  get asOf(): MonotonicTime | undefined {
    return this.verified < 0 ? undefined : this.verified;
  }

  /** How long ago, by this node's clock, the view's epoch was known to be open. */
  get claimAge(): Duration {
    return Math.min(this.age, this.context.host.clock.monotonic() - this.opened);
  }

  /** How long ago, by this node's clock, the view was known to be the newest. */
  get age(): Duration {
    return this.context.host.clock.monotonic() - this.verified;
  }

  /** Waits until there is a database, or until `closed`. */
  async open(closed: () => boolean): Promise<void> {
    const { host } = this.context;
    while (!closed()) {
      const view = await this.tryOpen();
      if (view !== undefined) {
        this.view_ = view;
        return;
      }
      await host.clock.sleep(OPEN_RETRY);
    }
  }

  /**
   * Updates the view to a state of the database that is no older than this call. After an error the view is unchanged.
   *
   * @throws DatabaseError, FileSystemError, ClaimError
   */
  refresh(): Promise<void> {
    return this.refreshes.run();
  }

  /**
   * Like {@link refresh}, but shared with no other caller: every read loads the manifest itself, as the document
   * describes.
   */
  refreshAlone(): Promise<void> {
    return this.refreshOnce();
  }

  async close(): Promise<void> {
    const view = this.view_;
    this.view_ = undefined;
    await view?.retire();
  }

  /** Opens the database of the current epoch, or the only one; undefined while there is none. */
  private async tryOpen(): Promise<View | undefined> {
    const { context } = this;
    const since = context.host.clock.monotonic();
    let claim: EpochClaim | undefined;
    if (context.switches.epochs) {
      claim = await context.claims.current();
      if (claim === undefined) return undefined;
    }
    try {
      const view = await this.openView(claim);
      this.opened = since;
      if (claim === undefined) this.verified = since;
      return view;
    } catch (error) {
      if (error instanceof DatabaseExistenceError || error instanceof ManifestUnavailableError) return undefined;
      // The epoch ended meanwhile, and its files were deleted.
      if (claim !== undefined && isFileSystemError(error)) return undefined;
      throw error;
    }
  }

  private async openView(claim: EpochClaim | undefined): Promise<View> {
    const { context, links } = this;
    const { host, fs, config, switches } = context;
    const directory = claim === undefined ? context.directory : context.claims.directory(claim.epoch);
    const options = engineOptions(config, switches);
    const tablePath = (file: string): string | undefined => links?.pathOf(claim?.epoch ?? 0, file);
    return new View(await openReadOnlyDatabase({ host, fs, directory, options, tablePath }), directory, claim);
  }

  private async refreshOnce(): Promise<void> {
    const view = this.view_;
    if (view === undefined) return;
    const since = this.context.host.clock.monotonic();
    try {
      await this.load(view);
    } catch (error) {
      if (await this.moveOn(view)) return;
      throw error;
    }
    this.verified = since;
    const { host } = this.context;
    host.recorder?.decided("view", "current", {
      version: view.database.version.number,
      visible: view.database.lastSequence,
      epoch: view.claim?.epoch,
      ageNs: host.clock.monotonic() - since,
    });
  }

  /**
   * Reads what is new in the files of a view's database.
   *
   * @throws EpochEndedError the epoch has ended, so what is new may be writes that its successor does not have
   */
  protected async load(view: View): Promise<void> {
    const { switches } = this.context;
    if (switches["cache-invalidation"]) await revalidate(this.context, view);
    // Check the epoch after everything was read. If it is still open, it was open all the time, and no newer write was
    // acknowledged elsewhere.
    await view.database.refresh(view.claim === undefined ? undefined : () => this.assertOpen(view));
    if (switches["pinned-descriptors"]) await openTables(view);
    await this.links?.cover(view);
  }

  private async assertOpen(view: View): Promise<void> {
    if ((await this.endedClaim(view)) !== undefined) throw new EpochEndedError(`epoch ${view.epoch} has ended`);
  }

  /** Returns the claim of a view's epoch if another epoch has ended it. */
  protected async endedClaim({ claim }: View): Promise<EpochClaim | undefined> {
    if (claim === undefined) return undefined;
    const now = await this.context.claims.read(claim.epoch);
    return now.sealedBy === undefined ? undefined : now;
  }

  /** Switches to the epoch that replaced this one. @returns whether this one has ended */
  private async moveOn(view: View): Promise<boolean> {
    const { context } = this;
    const ended = await this.endedClaim(view);
    if (ended === undefined) return false;
    const next = await context.claims.successor(ended);
    if (next === undefined || this.view_ !== view) return true;
    const fresh = await this.openView(next);
    if ((await this.endedClaim(fresh)) !== undefined) {
      // The new epoch has already ended too. The next refresh looks for its successor.
      await fresh.retire();
      return true;
    }
    this.view_ = fresh;
    trace(context.host, { kind: "epoch-followed", epoch: next.epoch });
    await view.retire();
    await this.refreshOnce();
    return true;
  }
}

/** Opens every table of the current version, so that no read has to look for one. */
async function openTables({ database }: View): Promise<void> {
  const version = database.version.acquire();
  try {
    for (const file of version.files()) (await version.openTable(file)).unpin();
  } finally {
    version.release();
  }
}

/**
 * Makes the mount check what it has cached about the files that a replica follows, with calls that any client of a
 * network file system can make. Opening a file revalidates it (close-to-open). The answer to a change in a directory
 * tells what others have changed there (weak cache consistency). So this creates and deletes a file in the directory,
 * which costs the disk two changes, and opens CURRENT, the manifest and the logs again.
 */
async function revalidate({ host, fs }: NodeContext, { database, directory }: View): Promise<void> {
  const marker = `${directory}/.seen-by-${host.name}`;
  try {
    const handle = await fs.open(marker, OpenFlag.WRITE | OpenFlag.CREATE);
    await handle.close();
    await fs.unlink(marker);
  } catch (error) {
    if (!isFileSystemError(error)) throw error;
  }
  const names = await fs.readdir(directory);
  const manifest = database.manifestName ?? manifestName(0);
  for (const name of names) {
    if (name !== "CURRENT" && name !== manifest && !name.endsWith(".log")) continue;
    try {
      const handle = await fs.open(`${directory}/${name}`, OpenFlag.READ);
      await handle.close();
    } catch (error) {
      // The file was deleted meanwhile. A read that needs it reports that.
      if (!isFileSystemError(error, "ENOENT") && !isFileSystemError(error, "ESTALE")) throw error;
    }
  }
}
