import { type FileHandle, type FileSystem, OpenFlag } from "../../host/file-system.ts";
import type { LocalHost } from "../../host/host.ts";
import type { Mark } from "../../host/mark.ts";
import type { TraceValue } from "../../host/trace.ts";
import { Counters } from "./counters.ts";
import type { EngineEvent } from "./events.ts";
import type { EngineExhibit } from "./exhibits.ts";
import { joinPath } from "./file-names.ts";
import { Health } from "./health.ts";
import { HeldFiles } from "./held-files.ts";
import type { EngineHooks } from "./hooks.ts";
import type { Pending } from "./maybe-promise.ts";
import type { EngineOptions } from "./options.ts";
import { RESERVE_NAME, SpaceReserve, type SpaceUse } from "./space-reserve.ts";

/** What all parts of one open database share. */
export class EngineContext {
  readonly host: LocalHost;
  readonly fs: FileSystem;
  readonly directory: string;
  readonly options: EngineOptions;
  readonly hooks: EngineHooks;
  readonly cpu: CpuMeter;
  readonly health: Health;
  readonly held: HeldFiles;
  /** See {@link LocalHost.standalone}. */
  readonly standalone: boolean;
  /** Only on a standalone host. It is empty until a writer opens it. */
  readonly reserve: SpaceReserve | undefined;
  readonly counters = new Counters();
  /** Defined only in a recorded run. Call it with `?.`, so that other runs do not even build the exhibit. */
  readonly show: ((exhibit: EngineExhibit) => void) | undefined;

  constructor(host: LocalHost, fs: FileSystem, directory: string, options: EngineOptions, hooks: EngineHooks = {}) {
    this.host = host;
    this.fs = fs;
    this.directory = directory;
    this.options = options;
    this.hooks = hooks;
    this.cpu = new CpuMeter(host);
    this.health = new Health(directory);
    this.held = new HeldFiles(host, fs, directory, this.health);
    const { recorder } = host;
    this.show = recorder && ((exhibit) => recorder.show({ ...exhibit, owner: this, directory }));
    this.standalone = host.standalone === true;
    if (this.standalone && options.reserveSpace) {
      const onFull = (error: unknown): void => this.trace({ kind: "disk-full", reason: reasonOf(error) });
      this.reserve = new SpaceReserve(fs, this.path(RESERVE_NAME), onFull);
    }
  }

  /** Creates a file of this database and opens it for writing. It never replaces another, and never enters another database. */
  create(path: string, use: SpaceUse): Promise<FileHandle> {
    const flags = OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE;
    const open = (): Promise<FileHandle> => this.reserve?.openFile(path, flags, use) ?? this.fs.open(path, flags);
    return this.standalone ? this.held.assertInPlace().then(open) : open();
  }

  /** Draws a number that identifies a database, or one opening of it. */
  newIdentity(): number {
    return this.host.random("database-identity").below(Number.MAX_SAFE_INTEGER);
  }

  /** The path of a file of this database. */
  path(name: string): string {
    return joinPath(this.directory, name);
  }

  trace(event: EngineEvent): void {
    // Events have many shapes. For those, a literal that also adds the field takes four times as long.
    const traced: { kind: string; [field: string]: TraceValue } = { ...event };
    traced["database"] = this.directory;
    this.host.trace(traced);
  }

  /** Reports a situation that tests must reach. */
  reached({ event }: Mark): void {
    this.host.trace(event);
  }
}

/** An error as one field of a trace event. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * The least CPU time charged at once, in nanoseconds. Awaiting every operation would cost more than the
 * operation.
 */
const MIN_CHARGE = 50_000;

/** Adds up the CPU time of the engine's work and charges it to the host. */
export class CpuMeter {
  private readonly host: LocalHost;
  private owed = 0;

  constructor(host: LocalHost) {
    this.host = host;
  }

  /** Adds work that was done, in nanoseconds. */
  charge(nanoseconds: number): void {
    this.owed += nanoseconds;
  }

  /** Whether it is time to {@link pay}. */
  get due(): boolean {
    return this.owed >= MIN_CHARGE;
  }

  /** Charges the host once enough work has been added up. Returns undefined when there is nothing to wait for. */
  pay(): Pending {
    if (this.owed < MIN_CHARGE) return undefined;
    const whole = Math.floor(this.owed);
    this.owed -= whole;
    return this.host.cpu(whole);
  }
}
