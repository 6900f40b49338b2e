/** The limits of a Linux program beyond those of ../process/limits.ts. docs/servers.md states each of them. */

/** shim/traps.c enforces these three, for each process. */
export const MAX_THREADS = 1024;
export const MAX_RESIDENT_GIB = 1;
export const MAX_BUSY_SECONDS = 3;

/** For each node. */
export const MAX_PROCESSES = 32;

/** What the simulated machine says about itself. shim/local-calls.c has the same size. */
export const MACHINE_MEMORY = 2 ** 32;
export const PROCESSORS = 4;
