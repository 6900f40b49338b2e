import type { DiskImageEntry } from "../../host/disk-image.ts";
import { settleEverything } from "./power-loss/crash.ts";
import { FileBytes } from "./file-bytes.ts";
import type { Volume } from "./volume.ts";

/** Gives an empty volume the content of an image. All of it is durable, and none of it is cached. */
export function writeImage(volume: Volume, image: readonly DiskImageEntry[] = []): Volume {
  for (const { path, mode, content, target } of image) {
    const { directory, name } = volume.resolveParent(path);
    if (name === "") directory.mode = mode;
    else if (target !== undefined) volume.create(directory, name, { mode: 0o777, target });
    else if (content === undefined) volume.mkdir(directory, name, mode);
    else volume.createFrom(directory, name, FileBytes.share(content), content.length).mode = mode;
  }
  settleEverything(volume);
  return volume;
}
