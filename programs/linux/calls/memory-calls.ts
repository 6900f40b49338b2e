/** The calls for mappings of files and for shared memory. shim/local-calls.c answers those for private memory. */

import { fail, stopAtGap } from "../abi/errors.ts";
import { MAP, PROT } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import { Device, ImageFile } from "../descriptors/system-file.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { PAGE_BYTES, pageUp } from "../kernel/memory/layout.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";

/**
 * LMDB and SQLite map these files only to share memory among their processes, and rebuild them after a crash. What a
 * power loss leaves of any other writable mapping is not modelled.
 */
const LOCK_FILES = /(\/lock\.mdb|-lock|-shm)$/;

const MADV_NORMAL = 0;

interface MapRequest {
  /** Undefined if the kernel may choose the address. */
  readonly fixed: number | undefined;
  readonly length: number;
  readonly protection: number;
  readonly isShared: boolean;
  readonly offset: number;
}

export function createMemoryCalls(kernel: LinuxKernel): SystemCalls {
  const shared = kernel.guest.memory;
  return {
    *mmap(address, length, given, flags, fd, offset) {
      if (length <= 0 || offset < 0 || offset % PAGE_BYTES !== 0 || !has(flags, MAP.SHARED | MAP.PRIVATE))
        fail("EINVAL");
      if (has(flags, MAP.FIXED_NOREPLACE)) stopAtGap("mapped a file or shared memory with MAP_FIXED_NOREPLACE");
      const [fixed, protection, isShared] = [
        has(flags, MAP.FIXED) ? address : undefined,
        int(given),
        has(flags, MAP.SHARED),
      ];
      const file = has(flags, MAP.ANONYMOUS) ? undefined : kernel.find(fd);
      if (file === undefined || (file instanceof Device && file.path === "/dev/zero"))
        return shared.map(
          kernel.process,
          { kind: "anonymous", length, offset: shared.reserve(length), isShared },
          protection,
          fixed,
        );
      if (!file.canRead || (isShared && has(protection, PROT.WRITE) && !file.canWrite)) fail("EACCES");
      if (file instanceof ImageFile) return kernel.loader.mapImage(file.image, fixed, length, protection, offset);
      return file instanceof TreeFile
        ? yield* mapFile(kernel, file, { fixed, length, protection, isShared, offset })
        : fail("ENODEV");
    },
    *munmap(address, length) {
      const { process, files } = kernel;
      const result = process.sealed.perform("munmap", address, length);
      if (result === 0)
        for (const offset of shared.release(process, address, address + pageUp(length)))
          yield* files.call("unmap", offset);
      return result;
    },
    mprotect(address, length, protection) {
      const mapping = shared.find(address);
      if (mapping?.kind === "copy" && mapping.isShared && has(protection, PROT.WRITE)) refuseWritableMapping("a file");
      return kernel.process.sealed.perform("mprotect", address, length, int(protection));
    },
    mremap: () => stopAtGap("called mremap on a file or on shared memory"),
    // No mapping has changes that belong in a file, and the simulated machine never swaps. Unwinders call msync to
    // learn whether a range is mapped, which the real madvise answers in the same way.
    msync: (address, length) => kernel.process.sealed.perform("madvise", address, length, MADV_NORMAL),
    ...Object.fromEntries(["mlock", "mlock2", "munlock", "mlockall", "munlockall"].map((name) => [name, () => 0])),
  };
}

function* mapFile(
  kernel: LinuxKernel,
  file: TreeFile,
  { fixed, length, protection, isShared, offset }: MapRequest,
): Task<number> {
  const shared = kernel.guest.memory;
  if (isShared && has(protection, PROT.WRITE)) {
    if (!LOCK_FILES.test(file.path)) refuseWritableMapping(file.path);
    const start = shared.reserveLockFile(yield* file.findInode());
    return shared.map(
      kernel.process,
      { kind: "lock file", length, offset: start + offset, isShared },
      protection,
      fixed,
    );
  }
  const address = shared.reserve(length);
  yield* file.call("map", { address, offset, length });
  return shared.map(kernel.process, { kind: "copy", length, offset: address, isShared }, protection, fixed);
}

function refuseWritableMapping(name: string): never {
  return stopAtGap(`mapped ${name} shared and writable`, "configure it to use write calls");
}
