/** The limits at which a program is stopped. docs/wasi.md states each of them. */

export const MEBIBYTE = 1 << 20;

/** Real seconds between two calls that reach the simulator. The watchdog of a seed, which says less, waits for 20. */
export const MAX_BUSY_SECONDS = 10;
/** The limit for a program that has exceeded that before, so that a hundred seeds do not wait for a quarter of an hour. */
export const MAX_BUSY_SECONDS_AGAIN = 1;
export const MAX_MEMORY = 512 * MEBIBYTE;

/** These three count from the last time that the program slept or received input. */
export const MAX_CALLS = 500_000;
export const MAX_PRINTED = 16 * MEBIBYTE;
export const MAX_WRITTEN = 256 * MEBIBYTE;

/** Thrown if a program exceeds a limit or breaks the protocol. The message continues the words "the program". */
export class ProgramStopped extends Error {
  override readonly name = "ProgramStopped";
}
