import type { DiskImageEntry } from "../../host/disk-image.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";
import { hashFolder, listHostFolders, type ListedFolder } from "../files/host-folders.ts";
import { isPath, toRealPath, type FolderOptions } from "./folder-options.ts";

/** Each worker keeps an image in its memory, and each run makes an inode for every entry. */
export const IMAGE_LIMITS = { entries: 10_000, mebibytes: 512 } as const;
const FOR_ALL = "diskImage";

/** The hash of what an image was made from, by its folder, if Faultline has made it. */
export const imageRecipes = new Map<string, string>();

interface Image {
  readonly recipe: string | undefined;
  readonly listed: ListedFolder;
  readonly entries: readonly DiskImageEntry[];
}

/** The content of the new disks of a design. The real folders are read once, so later changes to them reach no run. */
export class DiskImages {
  /** By the options that name them: "diskImage", or "diskImage.n0" and so on. */
  private readonly images = new Map<string, Image>();

  /** @throws MessageError if a folder cannot be an image */
  constructor(given: FolderOptions["diskImage"] = {}) {
    const named = isPath(given)
      ? [[FOR_ALL, given] as const]
      : Object.entries(given).map(([node, folder]) => [`${FOR_ALL}.${node}`, folder] as const);
    const byPath = new Map<string, Image>();
    for (const [option, folder] of named) {
      const path = toRealPath(folder);
      const image = byPath.get(path) ?? readImage(option, path);
      byPath.set(path, image);
      this.images.set(option, image);
    }
  }

  /** @param disk the name of a node, or that of the shared disk */
  find(disk: string): readonly DiskImageEntry[] | undefined {
    return (this.images.get(`${FOR_ALL}.${disk}`) ?? this.images.get(FOR_ALL))?.entries;
  }

  hash(): [option: string, hash: string][] {
    return [...this.images].map(([option, { listed }]) => [option, hashFolder(listed)]);
  }

  listRecipes(): (readonly [option: string, hash: string])[] {
    return [...this.images].flatMap(([option, { recipe }]) =>
      recipe === undefined ? [] : [[option, recipe] as const],
    );
  }
}

function readImage(option: string, path: string): Image {
  const listed = listHostFolders([{ path }], { option, ...IMAGE_LIMITS })[0] as ListedFolder;
  if (listed.entries[0]?.file !== undefined) throw new MessageError(text("image-no-folder", { option, path }));
  // A database that lacks a part, such as a log on another device, would fail in a way that looks like its bug.
  const [link] = listed.hiddenLinks;
  if (link !== undefined) throw new MessageError(text("image-link", { option, path: link }));
  const entries = listed.entries.map(({ relative, mode, file, target }) => ({
    path: `/${relative}`,
    mode,
    content: file?.readAll(),
    target,
  }));
  return { recipe: imageRecipes.get(path), listed, entries };
}
