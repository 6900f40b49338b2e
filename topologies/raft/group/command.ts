import { type Codec, CodecError } from "../../../host/codec.ts";
import type { KeyedOperation } from "../../operations/effect.ts";
import { isNatural } from "../../serving/protocol.ts";
import { decodeOperation } from "../../operations/operation.ts";

/** Identifies a command by its client session and its number in that session (dissertation 6.3). */
export interface CommandOrigin {
  /** The id that the {@link Command} "open-session" returned. */
  readonly session: number;
  /** The number of the command in its session, starting at 1. */
  readonly sequence: number;
  /** The client has received the answers to all commands with lower numbers. */
  readonly received: number;
}

/** Identifies a command by its client session and its number in it. */
export type CommandId = Pick<CommandOrigin, "session" | "sequence">;

/** A command as it is replicated: the operation, not its result. The result follows when the command is applied. */
export type Command =
  | { readonly kind: "open-session" }
  /** Without an origin, a repeated command is applied each time. */
  | { readonly kind: "operation"; readonly operation: KeyedOperation; readonly origin: CommandOrigin | undefined };

/**
 * The payload of an entry is not a valid command: a newer build wrote it, or it is corrupt in a way that no checksum
 * detected.
 */
export class MalformedCommandError extends Error {
  override readonly name = "MalformedCommandError";

  constructor(index: number, detail: string) {
    super(
      `entry ${index} cannot be applied: ${detail}; start a build that knows it, or copy the data from another node`,
    );
  }
}

const OPEN = 0;
const OPERATION = 1;

export function encodeCommand(codec: Codec, command: Command): Uint8Array {
  if (command.kind === "open-session") return codec.encode([OPEN]);
  const { operation, origin } = command;
  return codec.encode(
    origin === undefined
      ? [OPERATION, operation]
      : [OPERATION, operation, origin.session, origin.sequence, origin.received],
  );
}

/**
 * @param index the index of the entry, for error messages
 * @throws MalformedCommandError
 */
export function decodeCommand(codec: Codec, index: number, payload: Uint8Array): Command {
  let list: unknown;
  try {
    list = codec.decode(payload);
  } catch (error) {
    if (error instanceof CodecError) throw new MalformedCommandError(index, error.message);
    throw error;
  }
  if (!Array.isArray(list)) throw new MalformedCommandError(index, "it is not a command");
  const [kind, fields, session, sequence, received] = list as unknown[];
  if (kind === OPEN) return { kind: "open-session" };
  if (kind !== OPERATION || typeof fields !== "object" || fields === null) {
    throw new MalformedCommandError(index, `a command of kind ${String(kind)}`);
  }
  const operation = decodeOperation(fields);
  if (operation === undefined || operation.op === "scan")
    throw new MalformedCommandError(index, "the operation is unknown");
  if (session === undefined) return { kind: "operation", operation, origin: undefined };
  if (!isNatural(session) || !isNatural(sequence) || !isNatural(received)) {
    throw new MalformedCommandError(index, "its session is invalid");
  }
  return { kind: "operation", operation, origin: { session, sequence, received } };
}
