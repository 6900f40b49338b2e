/** The calls that copy from one descriptor to another. They read and write as a program would, and sync nothing. */

import { MAX_WRITTEN } from "../../process/limits.ts";
import { fail } from "../abi/errors.ts";
import { O, SEEK } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import type { Description } from "../descriptors/description.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";
import { writeBytes } from "./transfer-calls.ts";

/** What one call sends to a socket or a pipe. */
const STREAM_BYTES = 1 << 16;

export function createCopyCalls(kernel: LinuxKernel): SystemCalls {
  return {
    *sendfile(toFd, fromFd, offsetAt, count) {
      const to = kernel.find(toFd);
      const from = kernel.find(fromFd);
      if (!from.canRead || !to.canWrite) fail("EBADF");
      if (count < 0 || !from.isSeekable || (to.isSeekable && has(to.flags, O.APPEND))) fail("EINVAL");
      const position = yield* readOffset(kernel, from, offsetAt);
      // Linux copies to a file in one call, however long that is.
      const left = to.isSeekable && count > STREAM_BYTES ? ((yield* from.stat()).size ?? 0) - position : 0;
      const bytes = yield* from.read(Math.min(count, Math.max(left, STREAM_BYTES), MAX_WRITTEN), {
        flags: 0,
        position,
      });
      const done = yield* writeBytes(kernel, to, Buffer.from(bytes), { flags: 0 });
      yield* writeOffset(kernel, from, offsetAt, position + done);
      return done;
    },
    *copy_file_range(fromFd, fromOffsetAt, toFd, toOffsetAt, count, flags) {
      const from = kernel.find(fromFd);
      const to = kernel.find(toFd);
      if (int(flags) !== 0 || !(from instanceof TreeFile && to instanceof TreeFile)) return fail("EINVAL");
      const source = yield* from.call("statOpen");
      const target = yield* to.call("statOpen");
      if (source.type === "directory" || target.type === "directory") fail("EISDIR");
      if (!from.canRead || !to.canWrite || has(to.flags, O.APPEND)) fail("EBADF");
      if (kernel.files.isOnDisk(from.path) !== kernel.files.isOnDisk(to.path)) fail("EXDEV");
      const readAt = yield* readOffset(kernel, from, fromOffsetAt);
      const writeAt = yield* readOffset(kernel, to, toOffsetAt);
      // The count has no sign, so SIZE_MAX arrives as -1.
      const length = Math.min(count < 0 ? Infinity : count, source.size - readAt, MAX_WRITTEN);
      if (length <= 0) return 0;
      if (source.inode === target.inode && Math.abs(readAt - writeAt) < length) fail("EINVAL");
      const bytes = yield* from.read(length, { flags: 0, position: readAt });
      const done = yield* to.write(Buffer.from(bytes), { flags: 0, position: writeAt });
      yield* writeOffset(kernel, from, fromOffsetAt, readAt + done);
      yield* writeOffset(kernel, to, toOffsetAt, writeAt + done);
      return done;
    },
  };
}

/** @param at the address of the offset; 0 for the position of the file */
function* readOffset(kernel: LinuxKernel, file: Description, at: number): Task<number> {
  const offset = at === 0 ? yield* file.seek(0, SEEK.CUR) : kernel.memory.readWord(at);
  return offset < 0 ? fail("EINVAL") : offset;
}

function* writeOffset(kernel: LinuxKernel, file: Description, at: number, offset: number): Task {
  if (at === 0) yield* file.seek(offset, SEEK.SET);
  else kernel.memory.writeWords(at, offset);
}
