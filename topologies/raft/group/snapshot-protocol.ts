import { type Codec, CodecError } from "../../../host/codec.ts";
import { SnapshotError } from "../../replication/copy-receiver.ts";
import type { CopiedFile } from "../../replication/copy-sender.ts";
import { type Configuration, configurationFrom } from "../core/configuration.ts";
import { isNatural } from "../../serving/protocol.ts";

/** The port on which nodes accept snapshots. */
export const SNAPSHOT_PORT = 7201;

/** The messages of a snapshot transfer: "begin", pieces of files, "end", and the receiver's answer. */
export type SnapshotPart =
  | {
      readonly kind: "begin";
      readonly from: string;
      readonly to: string;
      /** The leader's term. */
      readonly term: number;
      readonly index: number;
      /** The term of the entry at `index`. */
      readonly indexTerm: number;
      readonly configuration: Configuration;
      readonly digest: string;
      readonly files: readonly CopiedFile[];
    }
  | { readonly kind: "piece"; readonly file: number; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: "end"; readonly checksums: readonly number[] }
  /** The receiver's answer: whether it will install the snapshot, and whether the snapshot was damaged. */
  | { readonly kind: "received"; readonly taken: boolean; readonly damaged: boolean };

export type SnapshotBegin = Extract<SnapshotPart, { readonly kind: "begin" }>;

/** Increase when the meaning of a message changes. */
const VERSION = 2;

/** The bytes are not part of a snapshot for this cluster. */
export class SnapshotProtocolError extends SnapshotError {
  override readonly name = "SnapshotProtocolError";
}

export function encodePart(codec: Codec, cluster: string, part: SnapshotPart): Uint8Array {
  return codec.encode([VERSION, cluster, part]);
}

/**
 * @returns a part whose bytes are views of `bytes`
 * @throws SnapshotProtocolError
 */
export function decodePart(codec: Codec, cluster: string, bytes: Uint8Array): SnapshotPart {
  let list: unknown;
  try {
    list = codec.decode(bytes);
  } catch (error) {
    if (error instanceof CodecError) throw new SnapshotProtocolError(error.message);
    throw error;
  }
  const [version, of, fields] = Array.isArray(list) ? (list as unknown[]) : [];
  if (version !== VERSION) throw new SnapshotProtocolError(`version ${String(version)}, this is ${VERSION}`);
  if (of !== cluster) throw new SnapshotProtocolError("it belongs to another cluster");
  const part = partOf(fields);
  if (part === undefined) throw new SnapshotProtocolError("its fields are invalid");
  return part;
}

function partOf(fields: unknown): SnapshotPart | undefined {
  if (typeof fields !== "object" || fields === null) return undefined;
  const { kind, ...rest } = fields as Readonly<Record<string, unknown>>;
  switch (kind) {
    case "begin": {
      const { from, to, term, index, indexTerm, digest, files } = rest;
      const { voters, learners, removed } = (rest["configuration"] ?? {}) as Readonly<Record<string, unknown>>;
      const configuration = configurationFrom([voters, learners, removed]);
      const healthy =
        typeof from === "string" &&
        typeof to === "string" &&
        isNatural(term) &&
        isNatural(index) &&
        isNatural(indexTerm) &&
        typeof digest === "string" &&
        Array.isArray(files) &&
        files.every(isFile);
      if (!healthy || configuration === undefined) return undefined;
      return { kind, from, to, term, index, indexTerm, configuration, digest, files };
    }
    case "piece": {
      const { file, offset, bytes } = rest;
      return isNatural(file) && isNatural(offset) && bytes instanceof Uint8Array
        ? { kind, file, offset, bytes }
        : undefined;
    }
    case "end": {
      const { checksums } = rest;
      return Array.isArray(checksums) && checksums.every(isNatural) ? { kind, checksums } : undefined;
    }
    case "received": {
      const { taken, damaged } = rest;
      return typeof taken === "boolean" && typeof damaged === "boolean" ? { kind, taken, damaged } : undefined;
    }
    default:
      return undefined;
  }
}

function isFile(value: unknown): value is CopiedFile {
  const { name, bytes } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return typeof name === "string" && isNatural(bytes);
}
