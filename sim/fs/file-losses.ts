import { touchedPages } from "./crash-choice.ts";
import type { FileLoss } from "./disk-events.ts";
import type { FileInode } from "./inode.ts";
import { PAGE_BYTES } from "./page.ts";
import { filesByPath } from "./path-of.ts";
import type { Volume } from "./volume.ts";

/** Remembers the files of a disk just before a power loss. The returned function lists what each has lost since. */
export function watchLosses(volume: Volume): () => FileLoss[] {
  const before = filesByPath(volume);
  const states = [...before].map(([path, file]) => ({
    path,
    file,
    size: file.size,
    hadDurableData: file.unsynced.durableSize > 0,
    pages: new Map([...touchedPages(file)].map(([page]) => [page, readPage(file, page)])),
  }));
  return () => {
    const after = filesByPath(volume);
    const returned = [...after].filter(([path, file]) => before.get(path) !== file);
    const losses: FileLoss[] = [];
    for (const { path, file, size, hadDurableData, pages } of states) {
      if (after.get(path) !== file) {
        const [former] = returned.find(([, other]) => other === file) ?? [];
        if (former !== undefined) losses.push({ kind: "disk-undid-rename", path, former });
        else {
          const withDurableData = hadDurableData && file.removed;
          losses.push({
            kind: "disk-lost-name",
            path,
            size,
            withDurableData,
            ...(after.has(path) && { olderIsBack: true }),
          });
        }
      }
      if (file.removed) continue;
      const bytes = Math.max(0, size - file.size) + countChangedBytes(file, pages);
      if (bytes > 0) losses.push({ kind: "disk-lost-bytes", path, bytes, size });
      if (file.size > size) losses.push({ kind: "disk-undid-truncation", path, size: file.size });
    }
    const named = new Set(before.values());
    for (const [path, file] of returned) if (!named.has(file)) losses.push({ kind: "disk-undid-removal", path });
    return losses;
  };
}

/** Returns the part of a page that lies within the file. */
function readPage(file: FileInode, page: number): Uint8Array {
  const content = new Uint8Array(Math.max(0, Math.min(PAGE_BYTES, file.size - page * PAGE_BYTES)));
  if (content.length > 0) file.unsynced.read(content, 0, content.length, page * PAGE_BYTES);
  return content;
}

/** A file can keep its size and still lose its data, which then reads as zeros, garbage or older content. */
function countChangedBytes(file: FileInode, pages: ReadonlyMap<number, Uint8Array>): number {
  let changed = 0;
  for (const [page, old] of pages)
    changed += readPage(file, page).filter((byte, at) => at < old.length && byte !== old[at]).length;
  return changed;
}
