import type { DesignFamily } from "../definition/family.ts";
import { objectStoreBackup, objectStoreWriter } from "./object-store.ts";

export const objectStoreFamily = {
  name: "object-store",
  modes: [objectStoreBackup, objectStoreWriter],
  playground: [objectStoreWriter, objectStoreBackup],
} as const satisfies DesignFamily;
