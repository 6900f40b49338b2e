import { MILLISECOND, type Duration } from "../../host/time.ts";
import { ALL, anyOf, inject, type Schedule } from "./schedule.ts";

const CRASHES = 10;
const BETWEEN: Duration = 150 * MILLISECOND;

/**
 * Disks take each write in parts, and nodes crash between two of them, again and again. The engine flushes all the time, so
 * tables and the manifest are torn about as often as logs.
 */
export const tornWrites: Schedule = (random) => {
  const span = CRASHES * BETWEEN;
  const short = { kind: "short-transfer", perMillion: 700_000 } as const;
  const crashes = Array.from({ length: CRASHES }, (_, crash) => ({
    ...inject(crash * BETWEEN, random.between(1, 30) * MILLISECOND, anyOf(random, "node"), {
      kind: random.pick(["kill", "kill", "power-loss"] as const),
    }),
    moment: { kind: "write-ends", nth: random.between(1, 40) } as const,
  }));
  return {
    span,
    engine: { writeBufferBytes: 128 },
    faults: [
      inject(0, span, { role: "node", choice: 0, count: ALL }, short),
      inject(0, span, { role: "disk", choice: 0 }, short),
      ...crashes,
    ],
  };
};
