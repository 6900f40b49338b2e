import { removeDirectory } from "../../engine/base/file-io.ts";
import type { Host } from "../../host/host.ts";
import { clusterOf } from "../raft/group/members.ts";
import type { RaftParts } from "../raft/group/parts.ts";
import type { RaftSettings } from "../raft/group/settings.ts";
import { DATA as RAFT } from "../raft/group/storage.ts";
import { makeEmptyLog } from "../replication/empty-log.ts";
import { samePosition } from "../replication/position.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { LocalCopy } from "../wal-stream/local-copy.ts";
import type { BootstrapState } from "./bootstrap-state.ts";

/** A node's data does not match the bootstrap state. */
export class ConversionError extends Error {
  override readonly name = "ConversionError";
}

export interface ConversionContext {
  readonly host: Host;
  readonly config: ClusterConfig;
  readonly settings: RaftSettings;
  readonly parts: RaftParts;
}

/** The generation of the first copy of Raft's data. */
const FIRST_GENERATION = 1;

/**
 * Creates Raft's initial data next to the data in use: a copy of the database that shares its files through hard links
 * where possible, an empty log that starts after it, and the state of a voter that has never voted. None of it is used
 * until the protocol file names Raft. Remains of an interrupted attempt are removed first.
 */
export class Conversion {
  protected readonly context: ConversionContext;

  constructor(context: ConversionContext) {
    this.context = context;
  }

  /**
   * @param copy the copy to convert; its log ends at the bootstrap state's last entry and must not change
   * @param promised the highest epoch that may have been used; Raft's terms start after it, because entries of an epoch
   *   and a term with the same number could be confused
   * @throws ConversionError, and any error of reading the copy or writing the new one
   */
  async run(copy: LocalCopy, { last, digest }: BootstrapState, promised: number): Promise<void> {
    const { host, config, parts } = this.context;
    const fs = host.fs("local");
    await RAFT.make(fs);
    await RAFT.removeUnused(fs, 0);
    // Published entries may not be applied yet after a crash, and nothing shows any more which ones were published.
    await copy.applyUpTo(last.lsn);
    const made = await copy.store.checkpoint(RAFT.store(FIRST_GENERATION));
    if (!samePosition(made.applied, last) || made.digest !== digest) {
      throw new ConversionError(
        `the data is that of ${made.applied.epoch}/${made.applied.lsn} (${made.digest}), ` +
          `not of ${last.epoch}/${last.lsn} (${digest}); empty the disk, so that the node joins as a new member`,
      );
    }
    await makeEmptyLog(this.context, RAFT, FIRST_GENERATION, last);
    // The initial members have the names of their hosts. That is safe because each of them has this data, or else no
    // node runs Raft; see Upgrade.
    await new parts.StateFile(fs, RAFT.path).replace({
      cluster: clusterOf(config),
      member: host.name,
      phase: "formed",
      generation: FIRST_GENERATION,
      damaged: 0,
      term: Math.max(promised, last.epoch),
      vote: undefined,
      commit: last.lsn,
    });
  }

  /**
   * Removes Raft's data durably. Otherwise a node that joins as a new member could be mistaken for the voter that an
   * earlier attempt prepared.
   */
  async clear(): Promise<void> {
    const fs = this.context.host.fs("local");
    if (!(await fs.readdir("/")).includes(RAFT.path.slice(1))) return;
    await RAFT.removeUnused(fs, 0);
    await removeDirectory(fs, RAFT.path);
    await fs.syncDirectory("/");
  }
}
