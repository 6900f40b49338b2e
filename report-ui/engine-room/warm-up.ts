import type { Drain } from "../../host/drain.ts";
import { carryOut } from "./carry-out.ts";

/** Short runs that use the simulator, the engine, the recorders and the code of most rows of the table. */
const SUBJECTS = ["raft:read-index", "wal-stream:semi"].map((topology) => ({
  scenario: "hazard-compaction",
  topology,
  seed: 1,
}));

/**
 * Records runs and discards them, so that the browser has compiled their code before the first request. The first run
 * of a worker otherwise takes twice as long as later ones.
 *
 * @param isAsked whether a request is waiting, which ends the warm-up at the next step
 */
export async function warmUp(drain: Drain, isAsked: () => boolean): Promise<void> {
  const interruptible: Drain = {
    run: (step, options) =>
      drain.run(() => {
        if (isAsked()) throw new Error("a request has ended the warm-up");
        return step();
      }, options),
  };
  const around = { drain: interruptible, build: "", now: () => 0, onProgress: () => undefined };
  try {
    for (const subject of SUBJECTS) await carryOut({ subject, wanted: "recording" }, around);
  } catch (error) {
    if (!isAsked()) throw error;
  }
}
