// @module-tag slow
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { solutionOf, type SolutionStep } from "../../../report-ui/challenges/prospects.ts";
import { judgeSession } from "../../../report-ui/playground/judge-session.ts";
import { judged, played } from "../challenges/attempts.ts";

const write = { kind: "write", key: "x" } as const;
const wait = { kind: "wait", seconds: 4 } as const;

/** Returns whether free play shows a loss, and whether the challenge is won. */
async function judgeBoth(design: string, steps: readonly SolutionStep[]): Promise<boolean[]> {
  const session = played(design, steps);
  const { data } = await judgeSession(session, new NodeDrain(), "test");
  return [data.harms.some(({ harm }) => harm === "lost-writes"), (await judged("lose-write", session)).isWon];
}

test.for(["wal-stream:async", "wal-stream:semi", "sharded:as-written"])(
  "on %s, a loss stays a loss and a win when every key is written again",
  async (design) => {
    const again = ["x", "y", "z", "x"].map((key) => ({ ...write, key }));
    const steps = [...solutionOf("lose-write", design).steps, wait, ...again, { kind: "repair" } as const];
    expect(await judgeBoth(design, steps)).toEqual([true, true]);
  },
);

test("so does the loss of a disk", async () => {
  const steps: SolutionStep[] = [write, { kind: "wipe", host: "primary" }, { kind: "on", host: "primary" }, write];
  expect(await judgeBoth("single", steps)).toEqual([true, true]);
});

test.for(["off", "wipe"] as const)(
  "a write that survives a failover after '%s' is not lost by the next",
  async (kind) => {
    const failover = { kind: "operate", host: "node-2", action: "promote" } as const;
    const steps = [write, { kind, host: "node-1" }, write, failover, wait, write];
    expect(await judgeBoth("wal-stream:semi", steps)).toEqual([false, false]);
  },
);
