/** The calls for mappings of files and for shared memory. shim/local-calls.c answers those for private memory. */

import { fail, stopAtGap } from "../abi/errors.ts";
import { MAP, PROT } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import { Device, ImageFile } from "../descriptors/system-file.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { MapRequest } from "../kernel/memory/address-space.ts";
import { PAGE_BYTES, pageUp } from "../kernel/memory/layout.ts";
import type { Backing } from "../kernel/memory/shared-memory.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";

/**
 * LMDB and SQLite map these files only to share memory among their processes, and rebuild them after a crash. What a
 * power loss leaves of any other writable mapping is not modelled.
 */
const LOCK_FILES = /(\/lock\.mdb|-lock|-shm)$/;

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
      if (file instanceof ImageFile) return kernel.loader.mapImage(file.image, fixed, length, int(protection), offset);
      if (!(file instanceof TreeFile)) fail("ENODEV");
      const backing = yield* isChanging
        ? shareLockTable(kernel, file, offset)
        : copyFile(kernel, file, offset, request);
      return yield* addressSpace.map(backing, request);
    },
    *munmap(address, length) {
      const { sealed, addressSpace } = kernel.process;
      const result = sealed.perform("munmap", address, length);
      if (result === 0) yield* addressSpace.forget(address, address + pageUp(length));
      return result;
    },
    mprotect(address, length, protection) {
      for (const { backing, isShared } of kernel.process.addressSpace.list(address, address + length))
        if (backing.kind === "copy" && isShared && has(protection, PROT.WRITE)) refuseWritableMapping("a file");
      return kernel.process.sealed.perform("mprotect", address, length, int(protection));
    },
    mremap: () => stopAtGap("called mremap on a file or on shared memory"),
    // No mapping has changes that belong in a file, and the simulated machine never swaps. Unwinders call msync to
    // learn whether a range is mapped, which the real madvise answers in the same way.
    msync: (address, length) => kernel.process.sealed.perform("madvise", address, length, MADV_NORMAL),
    ...Object.fromEntries(["mlock", "mlock2", "munlock", "mlockall", "munlockall"].map((name) => [name, () => 0])),
  };
}

function* copyFile(kernel: LinuxKernel, file: TreeFile, position: number, { length }: MapRequest): Task<Backing> {
  const offset = kernel.guest.memory.reserve(length);
  yield* file.call("map", { address: offset, offset: position, length });
  return { kind: "copy", offset, users: 0, release: () => kernel.files.call("unmap", offset) };
}

function* shareLockTable(kernel: LinuxKernel, file: TreeFile, position: number): Task<Backing> {
  if (!LOCK_FILES.test(file.path)) refuseWritableMapping(file.path);
  const offset = kernel.guest.memory.reserveLockFile(yield* file.findInode()) + position;
  return { kind: "lock table", offset, users: 0, *release() {} };
}

function refuseWritableMapping(name: string): never {
  return stopAtGap(`mapped ${name} shared and writable`, "configure it to use write calls");
}
