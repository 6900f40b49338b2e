/** The limits at which a program is stopped. docs/unsupported.md is generated from them. */

export const MEBIBYTE = 1 << 20;

/**
 * The maximum CPU time between two calls that reach the simulator. It is below the limits of the watchdog for
 * seeds, whose error message is less specific.
 */
export const MAX_BUSY_SECONDS = 10;
/** The shorter timeout for a program that has hung before, so that a hundred seeds do not take a quarter of an hour. */
export const MAX_BUSY_SECONDS_AGAIN = 1;
export const MAX_MEMORY = 512 * MEBIBYTE;
/** How much of a file one mapping can show. The mapping itself may be longer. */
export const MAX_MAPPED = 64 * MEBIBYTE;

/** The counters for the next three limits are reset whenever the program sleeps or receives input. */
export const MAX_CALLS = 500_000;
export const MAX_PRINTED = 16 * MEBIBYTE;
export const MAX_WRITTEN = 256 * MEBIBYTE;
