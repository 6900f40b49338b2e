// @module-tag slow
import fc from "fast-check";
import { expect, test } from "vitest";
import { asyncToRaft, semiToRaft } from "../../../topologies/upgrade/wal-stream-to-raft.ts";
import { UpgradeStory } from "./support/upgrade-story.ts";

/** Late enough for every node to have switched to Raft if nothing fails. */
const LONGEST = 90;

const crash = fc.record({
  node: fc.constantFrom("node-1", "node-2", "node-3"),
  /** The time after the first step, in eighths of a millisecond. */
  at: fc.integer({ min: 0, max: 8 * LONGEST }),
  how: fc.constantFrom("kill" as const, "powerLoss" as const),
  /** The duration in milliseconds. */
  away: fc.integer({ min: 0, max: 400 }),
});

test("an upgrade that is interrupted by a crash at any moment can be run again and loses no acknowledged write", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom(asyncToRaft, semiToRaft),
      fc.array(crash, { minLength: 1, maxLength: 3 }),
      async (topology, crashes) => {
        await new UpgradeStory(topology).run(async (story) => {
          for (const key of ["a", "b", "c"]) expect(await story.write(key, `${key}1`)).toMatch(/^ok/);
          await story.level();
          const first = story.operate("upgrade-to-raft", "node-1");
          await Promise.all(
            crashes.map(async ({ node, at, how, away }) => {
              await story.sleep(at / 8);
              if (story.state(node) === undefined) return;
              story.machine(node)[how]();
              await story.sleep(away);
              story.machine(node).restart();
            }),
          );
          await first;
          for (let again = 0; (await story.operate("upgrade-to-raft", "node-1")) !== "done"; again++) {
            expect(again).toBeLessThan(20);
            await story.sleep(200);
          }
          await story.agree();
          for (const key of ["a", "b", "c"]) {
            const { value } = (await story.request("node-2", { op: "read", key }, {})) as { value?: unknown };
            expect(value).toBe(`${key}1`);
          }
          // Any node that runs long enough removes the data of WAL streaming.
          const removed = (): Set<string> =>
            new Set(
              story
                .events("directory-removed")
                .flatMap(({ host, data }) => (data["path"] === "/wal-stream" ? [host] : [])),
            );
          await story.until(() => removed().size === 3);
        });
      },
    ),
    { numRuns: 20 },
  );
});
