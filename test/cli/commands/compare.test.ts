import { expect, test } from "vitest";
import { answer } from "../support/faultline.ts";

test("two designs are only called indistinguishable if either may be better", async () => {
  const { code, out } = await answer("compare raft:read-index wal-stream:semi");
  expect(code).toBe(0);
  const factors = [...out.matchAll(/: ([^:\n]+), ([\d.]+)(?: to ([\d.]+))? times as much/g)];
  expect(factors.length).toBeGreaterThan(4);
  for (const [line, verdict, low, high = low] of factors) {
    expect(Number(high), line).toBeGreaterThan(0);
    const either = Number(low) <= 1 && Number(high) >= 1;
    expect(either, line).toBe(verdict === "cannot be told apart");
  }
});

test("a design without figures is told from a name that is no design", async () => {
  const first = async (words: string) => (await answer(words)).err.split("\n").slice(0, 2);
  expect(await first("compare sharded:lease")).toEqual([
    "error: there are no figures of sharded:lease yet",
    "  faultline compare --measure sharded:lease measures it",
  ]);
  expect((await first("compare sharded:leas"))[0]).toBe("error: unknown design 'sharded:leas'");
});
