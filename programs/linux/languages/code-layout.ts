import { join, relative } from "node:path";
import type { HostFolder } from "../../files/host-folders.ts";
import { isWithin } from "../../files/resolve-path.ts";
import { OWN_FOLDER } from "../elf/program-files.ts";

/** Chooses the paths under which a program sees its code. The real ones would make a run depend on the project's location. */
export class CodeLayout {
  readonly folders: HostFolder[] = [];
  private readonly named: readonly HostFolder[];
  private readonly places = new Map<string, string>();

  /** @param named the adapter's `hostFolders` */
  constructor(named: readonly HostFolder[]) {
    this.named = named;
  }

  /** Returns where the program sees a real folder with code. That shows none of the code yet. */
  place(root: string): string {
    // Code in a folder that the adapter names stays among its neighbours, which it may reach by relative paths.
    const around = this.named.findLast(({ path }) => isWithin(root, path));
    if (around !== undefined) return join(around.at ?? around.path, relative(around.path, root));
    const known = this.places.get(root);
    if (known !== undefined) return known;
    const place = `${OWN_FOLDER}/app${this.places.size === 0 ? "" : this.places.size + 1}`;
    this.places.set(root, place);
    for (const folder of this.named.filter(({ path, at = path }) => at === path && isWithin(path, root)))
      this.folders.push({ ...folder, at: join(place, relative(root, folder.path)) });
    return place;
  }

  /** Shows a file or folder that lies within `root`, and returns where the program sees it. */
  show(root: string, folder: HostFolder): string {
    const at = join(this.place(root), relative(root, folder.path));
    if (!this.folders.some((shown) => shown.at === at)) this.folders.push({ ...folder, at });
    return at;
  }
}
