import { FIRST_EPHEMERAL } from "../../../sim/network/ephemeral-ports.ts";
import { fail } from "../abi/errors.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";

/** Linux's range begins here. Ours ends where that of the simulated network's connections begins. */
const FIRST_PORT = 32_768;
const COUNT = FIRST_EPHEMERAL - FIRST_PORT;

/** Chooses the port of a socket at random, as Linux does. A new socket thus seldom gets what was meant for an earlier one. */
export function drawFreePort({ random }: LinuxKernel, isFree: (port: number) => boolean): number {
  const start = random.ports.below(COUNT);
  for (let offset = 0; offset < COUNT; offset++) {
    const port = FIRST_PORT + ((start + offset) % COUNT);
    if (isFree(port)) return port;
  }
  return fail("EADDRINUSE");
}
