import { MalformedBytesError } from "../../../engine/index.ts";
import { FormatTooNewError } from "../../../engine/version/version-edit.ts";
import { CodecError } from "../../../host/codec.ts";
import { MalformedCommandError } from "../../../topologies/raft/group/command.ts";
import { FrameError } from "../../../topologies/wal-stream/frames.ts";

const REFUSALS = [MalformedBytesError, CodecError, FrameError, FormatTooNewError, MalformedCommandError, SyntaxError];

/** Runs a decoder. Returns undefined if the bytes are in another format, or damaged. */
export function attempt<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch (error) {
    if (REFUSALS.some((refusal) => error instanceof refusal)) return undefined;
    throw error;
  }
}
