import { fail, stopAtGap } from "../../abi/errors.ts";
import { PROT } from "../../abi/flags.ts";
import { has } from "../../abi/words.ts";
import { ignoreFailure } from "../../descriptors/descriptor-table.ts";
import type { TreeFile } from "../../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel.ts";
import type { Task } from "../task.ts";
import type { MapRequest } from "./address-space.ts";
import { LAYOUT } from "./layout.ts";
import type { Backing } from "./shared-memory.ts";

/** Returns the memory for a mapping of a file from a position on. As in Linux, it keeps the description open. */
export function* createFileBacking(
  kernel: LinuxKernel,
  file: TreeFile,
  position: number,
  request: MapRequest,
): Task<Backing> {
  const pages = kernel.files.isOnSharedDisk(file.path)
    ? yield* copyRemoteFile(kernel, file, position, request)
    : mapLocalFile(kernel, file, position);
  // Linux treats a shared mapping of a read-only descriptor as private, so msync does nothing there.
  const canStore = request.isShared && file.canWrite;
  file.retain();
  yield* pages.load?.(0, request.length) ?? [];
  return {
    ...pages,
    *sync(from, length) {
      if (canStore) yield* file.call("syncRange", position + from, length);
    },
    *release() {
      yield* pages.release();
      yield* ignoreFailure(file.release());
    },
  };
}

function mapLocalFile({ mappedFiles }: LinuxKernel, file: TreeFile, position: number): Backing {
  const { inode } = file.entry;
  if (inode?.type !== "file") return fail("ENODEV");
  const mapped = mappedFiles.retain(inode);
  return {
    offset: mapped.offset + position,
    users: 0,
    file: mapped,
    load: (from, length) => mapped.load({ from: position + from, to: position + from + length }, file),
    markDirty: (from, length) => mappedFiles.markDirty(mapped, file, position + from, position + from + length),
    punchHole: (from, length) => file.call("allocate", position + from, length, { keepsSize: true, clears: "punch" }),
    *release() {
      mappedFiles.release(mapped);
    },
  };
}

/** The content of a shared disk comes through the cache of its client; see ../../../process/file-mappings.ts. */
function* copyRemoteFile(kernel: LinuxKernel, file: TreeFile, position: number, request: MapRequest): Task<Backing> {
  const { length, protection, isShared } = request;
  const refuseStores = (): never =>
    stopAtGap(`mapped ${file.path} writable on the shared disk`, "configure it to use write calls");
  if (isShared && has(protection, PROT.WRITE)) refuseStores();
  const offset = kernel.guest.memory.reserve(length);
  yield* file.call("map", { address: offset, offset: position, length });
  return {
    offset,
    address: LAYOUT.files + offset,
    users: 0,
    refuseStores,
    release: () => kernel.files.call("unmap", offset),
  };
}
