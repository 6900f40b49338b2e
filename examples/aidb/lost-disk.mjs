// No flaw: the writes since the last backup are lost, and the design says so. Faultline reports an allowed harm.
import { MILLISECOND, SECOND, writer } from "faultline/scenarios";

export default {
  summary: "a primary loses its disk, and restores its last backup",
  expectations: ["./design.mjs"],
  plan: (random) => ({
    // With many keys, few writes are overwritten, so the loss of an old one would show at the end.
    clients: [
      writer("writer", random("writer"), {
        keys: 60,
        steps: 60,
        pause: [0, 100 * MILLISECOND],
        bytes: [8, 32],
        deleteOneIn: 0,
      }),
    ],
    // The disk fails later than the bound after the first writes. Otherwise the design could lose everything.
    faults: [{ fault: "wipe", on: "primary", at: random("wipe").between(1_500 * MILLISECOND, 2.5 * SECOND) }],
  }),
};
