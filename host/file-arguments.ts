/** Checks the arguments of file calls, so that simulated and real file systems refuse the same ones. */
import { OpenFlag } from "./file-system.ts";

const ALL_FLAGS = Object.values(OpenFlag).reduce((all, flag) => all | flag, 0);

/** O_DIRECT requires offsets, lengths and positions to be multiples of this. */
export const DIRECT_ALIGNMENT = 512;

/** Whether the flags are known, include read or write access, and include the access that the others need. */
export function areConsistentFlags(flags: number): boolean {
  if (!Number.isInteger(flags) || (flags & ~ALL_FLAGS) !== 0 || (flags & OpenFlag.READ_WRITE) === 0) return false;
  if ((flags & OpenFlag.EXCLUSIVE) !== 0 && (flags & OpenFlag.CREATE) === 0) return false;
  return (flags & OpenFlag.WRITE) !== 0 || (flags & (OpenFlag.TRUNCATE | OpenFlag.APPEND)) === 0;
}

/** Whether offset, length and position are valid for the buffer and, for direct transfers, aligned. */
export function isTransfer(
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number,
  direct: boolean,
): boolean {
  return (
    Number.isSafeInteger(offset) &&
    Number.isSafeInteger(length) &&
    Number.isSafeInteger(position) &&
    offset >= 0 &&
    length >= 0 &&
    position >= 0 &&
    offset + length <= buffer.length &&
    (!direct ||
      (offset % DIRECT_ALIGNMENT === 0 && length % DIRECT_ALIGNMENT === 0 && position % DIRECT_ALIGNMENT === 0))
  );
}
