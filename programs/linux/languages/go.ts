import type { AnyImage } from "../elf/image.ts";
import { findSection } from "../elf/sections.ts";
import type { Language } from "./language.ts";

const GO: Language = {
  // With several processors, one thread of Go's runtime may spin without a system call while it waits for another.
  adapt: ({ args, env }) => ({ args, env: { GOMAXPROCS: "1", ...env } }),
  probes: ["IPv6", "a socket of the type 1 with the protocol 262", "the system call pidfd_open"],
};

/** Go has written this section since 1.13, and `strip` keeps it. */
export function recogniseGo(executable: AnyImage): Language | undefined {
  return findSection(executable, ".go.buildinfo") === undefined ? undefined : GO;
}
