import type { DesignFamily } from "../definition/family.ts";
import { sharedDiskAsWritten } from "./as-written.ts";
import { sharedDiskCareful } from "./careful.ts";
import { SHARED_DISK_MARKS } from "./marks.ts";
import { ENGINE_MARKS } from "../../engine/marks.ts";

export const sharedDiskFamily = {
  name: "shared-disk",
  colour: "amber",
  modes: [sharedDiskAsWritten, sharedDiskCareful],
  defaultMode: sharedDiskCareful,
  playground: [sharedDiskCareful, sharedDiskAsWritten],
  flawed: [sharedDiskAsWritten],
  compared: [{ group: "shared-disk", place: 2, modes: [sharedDiskAsWritten, sharedDiskCareful] }],
  // Only a reader of another node's files can meet a manifest that is still being written.
  coveragePoints: () => ({ ...SHARED_DISK_MARKS, incompleteManifest: ENGINE_MARKS.incompleteManifest }),
} as const satisfies DesignFamily;
