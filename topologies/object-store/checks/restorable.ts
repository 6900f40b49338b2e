import { crc32c } from "../../../engine/base/crc32c.ts";
import { parseFileName } from "../../../engine/base/file-names.ts";
import { Codec } from "../../../host/codec.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import type { ObjectChanged } from "../../blocks/services.ts";
import { ofStatements } from "../../checks/statements.ts";
import type { Position } from "../../replication/position.ts";
import type { DurableDirectory, StepInvariant } from "../../definition/step-invariant.ts";
import { endOf, fileNameOf, LOG_PREFIX, logKeyAfter, MANIFEST, NO_MANIFEST, parseLogKey } from "../bucket.ts";
import type { Checkpoint, LogObject, Manifest } from "../bucket.ts";
import type { CheckpointOffered } from "../checkpoints.ts";

/**
 * After each put and deletion, both checkpoints of the manifest can be restored: the store has their files as they were
 * on the disk of the node that made them, and the log from each checkpoint to the last entry that was ever put. Clients
 * would seldom notice a violation, because the next checkpoint hides it.
 */
export const storeIsRestorable: StepInvariant = ofStatements<CheckpointOffered | ObjectChanged>(
  "store-is-restorable",
  () => {
    const check = new RestoreCheck();
    return (statement, speaker) => {
      switch (statement.kind) {
        case "object-changed":
          return check.afterChange(statement);
        case "checkpoint-offered":
          // On a disk that has misled its node, the durable bytes are not those that the node reads.
          if (!speaker.isMisled()) check.remember(statement.checkpoint, speaker.durable("local", statement.directory));
      }
      return undefined;
    };
  },
);

/** Follows the object store through one run. */
class RestoreCheck {
  /** For each checkpoint that a node has offered, the checksums of the files on its disk, by their names. */
  private readonly originals = new Map<string, ReadonlyMap<string, number>>();
  /** The last entry that the log or a checkpoint is known to have reached. */
  private end = 0;
  private readonly codec = new Codec();
  private readonly checksumOf = oncePerObject(checksumOf);
  private readonly endOf = oncePerObject((bytes) => endOf(this.codec.decode(bytes) as LogObject));
  private readonly manifestOf = oncePerObject((bytes) => this.codec.decode(bytes) as Manifest);

  remember(checkpoint: Checkpoint, directory: DurableDirectory): void {
    const checksums = new Map<string, number>();
    for (const name of directory.names()) {
      if (parseFileName(name)?.kind === "lock") continue;
      const bytes = new Uint8Array(directory.sizeOf(name));
      directory.read(name, bytes, 0);
      checksums.set(name, checksumOf(bytes));
    }
    this.originals.set(checkpoint.files.join(), checksums);
  }

  afterChange(change: ObjectChanged): TraceEvent | undefined {
    const { latest, previous } = this.manifestOf(change.read(MANIFEST)) ?? NO_MANIFEST;
    const isOfLog = change.key.startsWith(LOG_PREFIX);
    // Only the object's first entry counts. A late put at a deleted key may have further ones that were lost since.
    this.end = Math.max(this.end, latest.position.lsn, isOfLog ? parseLogKey(change.key).lsn : 0);
    for (const checkpoint of [latest, previous]) {
      const violation =
        (isOfLog ? undefined : this.checkFiles(checkpoint, change)) ?? this.checkLog(checkpoint, change);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  private checkFiles({ position, files }: Checkpoint, { read, caller }: ObjectChanged): TraceEvent | undefined {
    // The checkpoints of a prepared database were made before the run, so only the existence of their files is checked.
    const originals = this.originals.get(files.join());
    const stored = new Map(files.map((key) => [fileNameOf(key), this.checksumOf(read(key))]));
    for (const file of new Set([...stored.keys(), ...(originals?.keys() ?? [])])) {
      const object = files.find((key) => fileNameOf(key) === file) ?? MANIFEST;
      const about = { host: caller, place: position.lsn, file, object };
      if (stored.get(file) === undefined) return { kind: "invariant-published-file-missing", ...about };
      if (originals !== undefined && stored.get(file) !== originals.get(file))
        return { kind: "invariant-published-file-differs", ...about };
    }
    return undefined;
  }

  private checkLog({ position }: Checkpoint, { read, caller }: ObjectChanged): TraceEvent | undefined {
    let reached = position;
    for (let next: Position | undefined; (next = this.endOf(read(logKeyAfter(reached)))) !== undefined;) reached = next;
    if (reached.lsn < this.end)
      return {
        kind: "invariant-published-log-broken",
        host: caller,
        place: reached.lsn,
        end: this.end,
        object: logKeyAfter(reached),
      };
    this.end = reached.lsn;
    return undefined;
  }
}

function checksumOf(bytes: Uint8Array): number {
  return crc32c(bytes, 0, bytes.length);
}

/** Returns a function that examines each stored value once, and that returns undefined for a key without a value. */
function oncePerObject<Result>(examine: (bytes: Uint8Array) => Result): (value: unknown) => Result | undefined {
  const results = new WeakMap<Uint8Array, Result>();
  return (value) => {
    if (!(value instanceof Uint8Array)) return undefined;
    if (!results.has(value)) results.set(value, examine(value));
    return results.get(value);
  };
}
