/** The limits of a Linux program beyond those of ../process/limits.ts. docs/unsupported.md is generated from them. */

/** shim/traps.c enforces these three, for each process. */
export const MAX_THREADS = 1024;
export const MAX_RESIDENT_GIB = 1;
export const MAX_BUSY_SECONDS = 3;

/** For each node. PostgreSQL starts a process for each connection, and accepts 100 of them by default. */
export const MAX_PROCESSES = 256;
/** For each node. */
export const MAX_MAPPED_FILES = 4096;

/** For one mapping, and for the size of its file. */
export const MAX_MAPPED_TIB = 1;
/** The largest file of ext4. A program can give a file this size, but store data only at its beginning. */
export const MAX_SPARSE_FILE = 2 ** 44 - 4096;

/** What the simulated machine says about itself. shim/local-calls.c has the same size. */
export const MACHINE_MEMORY = 2 ** 32;
export const PROCESSORS = 4;
