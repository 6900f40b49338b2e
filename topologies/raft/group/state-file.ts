import { MalformedBytesError } from "../../../engine/index.ts";
import { beginSealed, finishSealed, openSealed, type Seal, SealedFile } from "../../replication/sealed-file.ts";
import { encodeUtf8, decodeUtf8 } from "../../../host/utf8.ts";
import type { HardState } from "../core/core-settings.ts";

/**
 * A node's progress from an empty disk to a member. "founding": it is one of the founders and has never voted.
 * "formed": all founders have stored that phase, so it may vote. "joining": it had an empty disk when a cluster already
 * existed.
 */
export type Phase = "founding" | "formed" | "joining";

/** What a node must know before it opens its data, and must not forget. */
export interface NodeFile extends HardState {
  readonly cluster: string;
  /** The member id under which the node votes. */
  readonly member: string;
  readonly phase: Phase;
  /** The generation of the directories with its log and data. */
  readonly generation: number;
  /**
   * The generation of the damaged data that it gave up, or 0. It is kept until the node is a voter again, because the
   * other nodes may turn out to lack part of it.
   */
  readonly damaged: number;
}

const SEAL: Seal = {
  magic: 0x53464c52,
  version: 2,
  what: "the state",
  name: "STATE",
  maxBytes: 1 << 16,
  remedy: "empty the disk, so that the node joins as a new member",
};
const PHASES: readonly Phase[] = ["founding", "formed", "joining"];

export function encodeNodeFile({
  cluster,
  member,
  phase,
  generation,
  damaged,
  term,
  vote,
  commit,
}: NodeFile): Uint8Array {
  const writer = beginSealed(SEAL);
  writer.bytes(encodeUtf8(cluster));
  writer.bytes(encodeUtf8(member));
  writer.byte(PHASES.indexOf(phase));
  writer.varint(generation);
  writer.varint(damaged);
  writer.varint(term);
  writer.bytes(encodeUtf8(vote ?? ""));
  writer.varint(commit);
  return finishSealed(writer);
}

/** @throws MalformedBytesError */
export function decodeNodeFile(bytes: Uint8Array): NodeFile {
  const reader = openSealed(bytes, SEAL);
  const cluster = decodeUtf8(reader.bytes());
  const member = decodeUtf8(reader.bytes());
  const phase = PHASES[reader.byte()];
  if (phase === undefined) throw new MalformedBytesError("its phase is unknown");
  const generation = reader.varint();
  const damaged = reader.varint();
  const term = reader.varint();
  const vote = decodeUtf8(reader.bytes());
  const commit = reader.varint();
  return { cluster, member, phase, generation, damaged, term, vote: vote === "" ? undefined : vote, commit };
}

/** The file with a node's term, vote and identity. */
export class StateFile extends SealedFile<NodeFile> {
  protected readonly seal = SEAL;

  /**
   * Replaces the state, which is durable when this resolves. Only one call may run at a time.
   *
   * @throws FileSystemError, after which the file may hold the old or the new state
   */
  replace(next: NodeFile): Promise<void> {
    return this.write(next);
  }

  protected encode(content: NodeFile): Uint8Array {
    return encodeNodeFile(content);
  }

  protected decode(bytes: Uint8Array): NodeFile {
    return decodeNodeFile(bytes);
  }
}
