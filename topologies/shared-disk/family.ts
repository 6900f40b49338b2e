import type { DesignFamily } from "../definition/family.ts";
import { sharedDiskAsWritten } from "./as-written.ts";
import { sharedDiskCareful } from "./careful.ts";

export const sharedDiskFamily = {
  name: "shared-disk",
  modes: [sharedDiskAsWritten, sharedDiskCareful],
  defaultMode: sharedDiskCareful,
  playground: [sharedDiskCareful, sharedDiskAsWritten],
  flawed: [sharedDiskAsWritten],
} as const satisfies DesignFamily;
