import { contentOf } from "../../crash/folder-content.ts";
import type { DirectoryInode } from "../../../sim/fs/inode.ts";
import type { Volume } from "../../../sim/fs/volume.ts";

const MAX_LINES = 8;

/** Files up to this size are quoted, if they are text. */
const MAX_QUOTED = 24;

/** Returns a sentence for each file or folder that a power loss has changed. */
export function describeLoss(before: Volume, after: Volume): string[] {
  const [had, has] = [contentsOf(before), contentsOf(after)];
  const lines = [...new Set([...had.keys(), ...has.keys()])].sort().flatMap((path) => {
    const change = changeOf(had.get(path), has.get(path));
    return change === undefined ? [] : `${path} ${change}`;
  });
  if (lines.length === 0) return ["all files are as they were"];
  return lines.length <= MAX_LINES
    ? lines
    : [...lines.slice(0, MAX_LINES), `${lines.length - MAX_LINES} more have changed`];
}

type Content = Buffer | "folder";

function changeOf(had: Content | undefined, has: Content | undefined): string | undefined {
  if (has === undefined)
    return had === undefined ? undefined : `is gone; it ${had === "folder" ? "was" : "had"} ${shown(had)}`;
  if (had === undefined) return `is back, ${has === "folder" ? "as" : "with"} ${shown(has)}`;
  if (had === "folder" || has === "folder") return had === has ? undefined : `is ${shown(has)} again`;
  if (had.equals(has)) return undefined;
  if (has.length === 0) return `is empty; it had ${shown(had)}`;
  if (quoted(had) !== undefined && quoted(has) !== undefined) return `has ${shown(has)}; it had ${shown(had)}`;
  const first = has.findIndex((byte, at) => byte !== had[at]);
  if (first === -1) return `has only the first ${has.length} of its ${had.length} bytes`;
  return `differs from byte ${first} on, and has ${has.length === had.length ? "as many" : `${has.length} instead of ${had.length}`} bytes`;
}

function shown(content: Content): string {
  if (content === "folder") return "a folder";
  return quoted(content) ?? (content.length === 1 ? "1 byte" : `${content.length} bytes`);
}

function quoted(bytes: Buffer): string | undefined {
  return bytes.length > 0 && bytes.length <= MAX_QUOTED && bytes.every((byte) => byte < 0x80)
    ? JSON.stringify(bytes.toString())
    : undefined;
}

function contentsOf(volume: Volume): ReadonlyMap<string, Content> {
  const contents = new Map<string, Content>();
  const walk = (folder: DirectoryInode, prefix: string): void => {
    for (const [name, { inode }] of folder.entries) {
      const path = `${prefix}/${name}`;
      contents.set(path, inode.type === "file" ? Buffer.from(contentOf(volume, inode)) : "folder");
      if (inode.type === "directory") walk(inode, path);
    }
  };
  walk(volume.root, "");
  return contents;
}
