// @module-tag slow
import { expect, test } from "vitest";
import { hunt } from "./hunt.ts";
import { LEASE, lockDesign, logDesign, queueDesign } from "./stores.ts";
import { ignoring, intercept } from "./support.ts";

test("a short hunt finds a queue whose ack never has an effect", async () => {
  expect(await hunt(ignoring(queueDesign(undefined, { redelivery: LEASE }), "ack", () => true))).toBe("ack-ignored");
});

test("a short hunt finds a lock whose release never has an effect, although its lease frees it", async () => {
  expect(await hunt(ignoring(lockDesign(LEASE), "release", () => true))).toBe("release-ignored");
});

test("a short hunt finds a log that stops for ever at a lost record", { tags: ["long"] }, async () => {
  expect(await hunt(logDesign("stops-at-hole"))).toBe("no-recovery");
});

test("a short hunt finds a log that can only be read from its beginning after a restart", async () => {
  const design = intercept(logDesign(), "poll", (handle, { incarnation }) => {
    // The polls that read on from the beginning keep working.
    const resumable = new Set([0]);
    return async (operation, terms) => {
      const { from } = operation as unknown as { from: number };
      if (incarnation > 1 && !resumable.has(from)) return { ok: true, value: [] };
      const reply = await handle(operation, terms);
      for (const [offset] of (reply as unknown as { value: [number][] }).value.slice(-1)) resumable.add(offset + 1);
      return reply;
    };
  });
  expect(await hunt(design)).toBe("no-recovery");
});
