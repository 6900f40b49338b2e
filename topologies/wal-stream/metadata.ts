import { Mutex } from "../../engine/index.ts";
import { beginSealed, finishSealed, openSealed, type Seal, SealedFile } from "../replication/sealed-file.ts";
import { encodeUtf8, decodeUtf8 } from "../../host/utf8.ts";
import { EpochHistory } from "./epoch-history.ts";

/** What a node must know before it opens its data. */
export interface Metadata {
  /** A random id from the founding of the cluster; never 0. */
  readonly cluster: number;
  /** The generation of the directories with its log and data. */
  readonly generation: number;
  /** The id of its copy of the data. It changes when all data is copied again or the disk is replaced. */
  readonly copy: number;
  readonly role: "primary" | "replica";
  /** The epochs that its data consists of. The last one is the epoch that it leads or follows. */
  readonly history: EpochHistory;
  /** The node has promised to follow no primary of an earlier epoch, and not to be one. */
  readonly promised: number;
  /** The operator who asked for the promise and may therefore promote the node; "" for nobody. */
  readonly promisedTo: string;
  /** The epoch of the primary for which the node last truncated its log, or is about to; 0 if it never did. */
  readonly branch: number;
  /** Whether its data must not be used and has to be copied again. */
  readonly suspect: boolean;
  /** Whether an operator has asked for a new copy of all data. The node keeps and uses its own until it has that. */
  readonly renewing: boolean;
}

const SEAL: Seal = {
  magic: 0x444d5357,
  version: 1,
  what: "the metadata",
  name: "METADATA",
  maxBytes: 1 << 20,
  remedy: "empty the disk, so that the node copies all data anew",
};

/** The bits of the byte that describes the state of the copy. */
const SUSPECT = 1;
const RENEWING = 2;

export function encodeMetadata(metadata: Metadata): Uint8Array {
  const writer = beginSealed(SEAL);
  writer.varint(metadata.cluster);
  writer.varint(metadata.generation);
  writer.varint(metadata.copy);
  writer.byte(metadata.role === "primary" ? 1 : 0);
  writer.varint(metadata.promised);
  writer.bytes(encodeUtf8(metadata.promisedTo));
  writer.varint(metadata.branch);
  writer.byte((metadata.suspect ? SUSPECT : 0) | (metadata.renewing ? RENEWING : 0));
  writer.varint(metadata.history.starts.length);
  for (const { epoch, after } of metadata.history.starts) {
    writer.varint(epoch);
    writer.varint(after);
  }
  return finishSealed(writer);
}

/** @throws MalformedBytesError */
export function decodeMetadata(bytes: Uint8Array): Metadata {
  const reader = openSealed(bytes, SEAL);
  const [cluster, generation, copy] = [reader.varint(), reader.varint(), reader.varint()];
  const role = reader.byte() === 1 ? "primary" : "replica";
  const promised = reader.varint();
  const promisedTo = decodeUtf8(reader.bytes());
  const branch = reader.varint();
  const state = reader.byte();
  const starts = Array.from({ length: reader.varint() }, () => ({ epoch: reader.varint(), after: reader.varint() }));
  return {
    cluster,
    generation,
    copy,
    role,
    history: new EpochHistory(starts),
    promised,
    promisedTo,
    branch,
    suspect: (state & SUSPECT) !== 0,
    renewing: (state & RENEWING) !== 0,
  };
}

/** The file with a node's metadata. */
export class MetadataFile extends SealedFile<Metadata> {
  protected readonly seal = SEAL;
  private readonly writes = new Mutex();

  /**
   * Replaces the metadata, which is durable when this resolves.
   *
   * @param change derives the new metadata from the current one, so that concurrent updates do not overwrite each other
   * @throws FileSystemError, after which the file may have the old or the new content
   */
  update(change: (current: Metadata | undefined) => Metadata): Promise<Metadata> {
    return this.writes.run(async () => {
      const next = change(this.current);
      await this.write(next);
      return next;
    });
  }

  protected encode(metadata: Metadata): Uint8Array {
    return encodeMetadata(metadata);
  }

  protected decode(bytes: Uint8Array): Metadata {
    return decodeMetadata(bytes);
  }
}
