import { PreparedDatabases } from "../../runs/load/prepared-database.ts";

/** The databases that loads begin with, for all runs of this thread. */
export const databases = new PreparedDatabases();
