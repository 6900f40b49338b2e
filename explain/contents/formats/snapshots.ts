import { fieldsOf } from "../../../host/message-name.ts";
import type { ObservedMessage } from "../../../sim/data-observer.ts";
import { readFilePart } from "./files.ts";

/**
 * Decodes the full copies that Raft and WAL streaming send. Their first message lists the files, and each chunk names
 * its file only by the position in that list.
 */
export class SnapshotReader {
  private readonly filesByLink = new Map<string, readonly unknown[]>();

  /** Returns a chunk with its file's name and its decoded data, and any other message as it is. */
  read({ from, to, port }: ObservedMessage, message: unknown): unknown {
    const link = `${from} ${to} ${port}`;
    // Raft sends a list of a version, the cluster's name and the part.
    const { kind, files, file, offset, bytes } = fieldsOf(Array.isArray(message) ? message[2] : message);
    if (Array.isArray(files)) this.filesByLink.set(link, files);
    if (typeof file !== "number" || typeof offset !== "number" || !(bytes instanceof Uint8Array)) return message;
    const { name } = fieldsOf(this.filesByLink.get(link)?.[file]);
    if (typeof name !== "string" || (kind !== "chunk" && kind !== "piece")) return message;
    return { kind, file: name, offset, data: readFilePart(name, offset, bytes) };
  }
}
