import type { DesignFamily } from "../definition/family.ts";
import { objectStoreBackup, objectStoreWriter } from "./object-store.ts";
import { BACKUP_MARKS, WRITER_MARKS } from "./marks.ts";

export const objectStoreFamily = {
  name: "object-store",
  colour: "pink",
  modes: [objectStoreBackup, objectStoreWriter],
  playground: [objectStoreWriter, objectStoreBackup],
  compared: [{ group: "object-store", place: 8, modes: [objectStoreBackup, objectStoreWriter] }],
  coveragePoints: (mode) => (mode === objectStoreBackup ? BACKUP_MARKS : WRITER_MARKS),
} as const satisfies DesignFamily;
