import { type ByteReader, type ByteWriter, MalformedBytesError } from "../../engine/index.ts";
import { DataDirectory } from "../replication/data-directory.ts";
import { beginSealed, finishSealed, openSealed, type Seal, SealedFile } from "../replication/sealed-file.ts";
import { encodeUtf8, decodeUtf8 } from "../../host/utf8.ts";
import type { BootstrapState } from "./bootstrap-state.ts";

/** The directory of the protocol file. */
export const UPGRADE_DIRECTORY = new DataDirectory("/upgrade");

/** The protocol that a node runs, and its progress towards switching. */
export type NodeProtocol =
  | {
      readonly protocol: "wal-stream";
      /** Whether the node refuses all changes, even as the primary. */
      readonly frozen: boolean;
      /**
       * The bootstrap state with which the node has committed to start Raft. Its log no longer changes, and it neither
       * leads nor follows. Undefined before that.
       */
      readonly sealed: BootstrapState | undefined;
    }
  | { readonly protocol: "raft"; readonly begunWith: BootstrapState };

const SEAL: Seal = {
  magic: 0x44475055,
  version: 1,
  what: "the file that says which protocol the node runs",
  name: "PROTOCOL",
  maxBytes: 1 << 16,
  remedy: "empty the disk, so that the node begins as whatever the others are",
};

export function encodeProtocol(content: NodeProtocol): Uint8Array {
  const writer = beginSealed(SEAL);
  if (content.protocol === "raft") {
    writer.byte(1);
    putBootstrapState(writer, content.begunWith);
  } else {
    writer.byte(0);
    writer.byte(content.frozen ? 1 : 0);
    writer.byte(content.sealed === undefined ? 0 : 1);
    if (content.sealed !== undefined) putBootstrapState(writer, content.sealed);
  }
  return finishSealed(writer);
}

/** @throws MalformedBytesError */
export function decodeProtocol(bytes: Uint8Array): NodeProtocol {
  const reader = openSealed(bytes, SEAL);
  const protocol = reader.byte();
  if (protocol === 1) return { protocol: "raft", begunWith: takeBootstrapState(reader) };
  if (protocol !== 0) throw new MalformedBytesError("it names no known protocol");
  const frozen = reader.byte() === 1;
  return { protocol: "wal-stream", frozen, sealed: reader.byte() === 1 ? takeBootstrapState(reader) : undefined };
}

/** The file that names a node's protocol, and thereby the data that is in use if there are two sets. */
export class ProtocolFile extends SealedFile<NodeProtocol> {
  protected readonly seal = SEAL;

  /**
   * Replaces the file, which is durable when this resolves. Only one call may run at a time.
   *
   * @throws FileSystemError, after which the file may have the old or the new content
   */
  replace(next: NodeProtocol): Promise<void> {
    return this.write(next);
  }

  protected encode(content: NodeProtocol): Uint8Array {
    return encodeProtocol(content);
  }

  protected decode(bytes: Uint8Array): NodeProtocol {
    return decodeProtocol(bytes);
  }
}

function putBootstrapState(writer: ByteWriter, { last, digest, copies, epochs }: BootstrapState): void {
  writer.varint(last.epoch);
  writer.varint(last.lsn);
  writer.bytes(encodeUtf8(digest));
  writer.varint(copies.length);
  for (const copy of copies) writer.varint(copy);
  writer.varint(epochs.length);
  for (const { epoch, after } of epochs) {
    writer.varint(epoch);
    writer.varint(after);
  }
}

function takeBootstrapState(reader: ByteReader): BootstrapState {
  const last = { epoch: reader.varint(), lsn: reader.varint() };
  const digest = decodeUtf8(reader.bytes());
  const copies = Array.from({ length: reader.varint() }, () => reader.varint());
  const epochs = Array.from({ length: reader.varint() }, () => ({ epoch: reader.varint(), after: reader.varint() }));
  return { last, digest, copies, epochs };
}
