/** The calls for mappings of files and for shared memory. shim/local-calls.c answers those for private memory. */

import { fail, stopAtGap } from "../abi/errors.ts";
import { MAP, PROT } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import { ignoreFailure } from "../descriptors/descriptor-table.ts";
import { HostFile } from "../descriptors/host-file.ts";
import { Device } from "../descriptors/system-file.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { MapRequest } from "../kernel/memory/address-space.ts";
import { PAGE_BYTES, pageUp } from "../kernel/memory/layout.ts";
import { refuseWritableMapping, type Backing } from "../kernel/memory/shared-memory.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";

const MS = { ASYNC: 1, INVALIDATE: 2, SYNC: 4 } as const;
const MADV_NORMAL = 0;

export function createMemoryCalls(kernel: LinuxKernel): SystemCalls {
  return {
    *mmap(address, length, protection, flags, fd, offset) {
      if (length <= 0 || offset < 0 || offset % PAGE_BYTES !== 0 || !has(flags, MAP.SHARED | MAP.PRIVATE))
        fail("EINVAL");
      if (has(flags, MAP.FIXED_NOREPLACE)) stopAtGap("mapped a file or shared memory with MAP_FIXED_NOREPLACE");
      const fixed = has(flags, MAP.FIXED) ? address : undefined;
      const request = { fixed, length, protection: int(protection), isShared: has(flags, MAP.SHARED) };
      const { addressSpace } = kernel.process;
      const file = has(flags, MAP.ANONYMOUS) ? undefined : kernel.find(fd);
      if (file === undefined || (file instanceof Device && file.path === "/dev/zero"))
        return yield* addressSpace.map(kernel.guest.memory.createAnonymous(length), request);
      const isChanging = request.isShared && has(protection, PROT.WRITE);
      if (!file.canRead || (isChanging && !file.canWrite)) fail("EACCES");
      if (file instanceof HostFile) return kernel.loader.mapFile(file, request, offset);
      if (!(file instanceof TreeFile)) fail("ENODEV");
      const isTable = isChanging || (request.isShared && kernel.guest.memory.isLockTable(file.entry));
      const backing = isTable ? shareLockTable(kernel, file, offset) : yield* copyFile(kernel, file, offset, request);
      return yield* addressSpace.map(backing, request);
    },
    munmap: (address, length) => kernel.process.addressSpace.unmap(address, length),
    mprotect(address, length, protection) {
      for (const { backing, isShared } of kernel.process.addressSpace.list(address, address + length))
        if (backing.kind === "copy" && isShared && has(protection, PROT.WRITE)) refuseWritableMapping("a file");
      return kernel.process.sealed.perform("mprotect", address, length, int(protection));
    },
    mremap: () => stopAtGap("called mremap on a file or on shared memory"),
    *msync(address, length, flags) {
      if (has(flags, ~(MS.ASYNC | MS.INVALIDATE | MS.SYNC))) fail("EINVAL");
      if (address % PAGE_BYTES !== 0 || (has(flags, MS.ASYNC) && has(flags, MS.SYNC))) fail("EINVAL");
      const { sealed, addressSpace } = kernel.process;
      // Unwinders call msync to learn whether a range is mapped, which the real madvise answers in the same way.
      const result = sealed.perform("madvise", address, length, MADV_NORMAL);
      if (!has(flags, MS.SYNC)) return result;
      for (const { start, end, offset, backing } of addressSpace.list(address, address + pageUp(length)))
        if (backing.sync !== undefined && backing.users > 0) yield* backing.sync(offset - backing.offset, end - start);
      return result;
    },
    // The simulated machine never swaps.
    ...Object.fromEntries(["mlock", "mlock2", "munlock", "mlockall", "munlockall"].map((name) => [name, () => 0])),
  };
}

function* copyFile(
  kernel: LinuxKernel,
  file: TreeFile,
  position: number,
  { length, isShared }: MapRequest,
): Task<Backing> {
  const offset = kernel.guest.memory.reserve(length);
  yield* file.call("map", { address: offset, offset: position, length });
  const copy: Backing = { kind: "copy", offset, users: 0, release: () => kernel.files.call("unmap", offset) };
  // Linux treats a shared mapping of a read-only descriptor as private, so msync does nothing there.
  if (!isShared || !file.canWrite) return copy;
  file.retain();
  return {
    ...copy,
    sync: (from, count) => file.call("syncRange", position + from, count),
    *release() {
      yield* copy.release();
      yield* ignoreFailure(file.release());
    },
  };
}

/**
 * Stores into a mapping do not reach its file. That suits only memory which is rebuilt after a crash, as LMDB's and
 * SQLite's tables of locks are. Their users lock a byte of the file first, to learn whether anybody else is alive.
 */
function shareLockTable(kernel: LinuxKernel, file: TreeFile, position: number): Backing {
  const shared = kernel.guest.memory;
  if (kernel.files.isOnDisk(file.path)) {
    // The lock may be gone when the table grows, because a daemon's child does not inherit it.
    if (!shared.isLockTable(file.entry) && !kernel.locks.isPartLocked(file)) refuseWritableMapping(file.path);
    kernel.refusals.report("a writable mapping that reaches its file");
  }
  const offset = shared.reserveLockTable(file.entry) + position;
  return { kind: "lock table", offset, users: 0, sync: () => refuseWritableMapping(file.path), *release() {} };
}
