import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import type { Recording } from "../../../report/recording/run-outcome.ts";
import type { Case } from "../../../runs/case.ts";
import { keptCases } from "../../../scenarios/kept-cases.ts";
import { pairingsOf, type Pairing } from "../../../report-ui/pair/pairing.ts";
import { textOfLine } from "../../../report/twin/describe-acts.ts";
import { recorded } from "../../report/support/recorded.ts";

async function pairingsOfCase(name: string, remedy: string): Promise<Pairing[]> {
  const { plan } = keptCases().get(`scenarios/cases/${name}.json`) as Case;
  const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
  const on = async (topology: string): Promise<Recording> =>
    (await carryOut({ subject: { plan: { ...plan, topology } }, wanted: "recording" }, around)).recording as Recording;
  return pairingsOf([await on(plan.topology), await on(remedy)], true);
}

test("a failed read is shown next to the same read with the remedy, which succeeds", { tags: ["slow"] }, async () => {
  const broken = await recorded("compaction-race", "shared-disk:as-written", 3);
  const repaired = await recorded("compaction-race", broken.story?.remedy?.topology ?? "", 3);
  const [difference, harm] = pairingsOf([broken, repaired], true);
  expect(difference?.sides.map(({ step }) => step?.host)).toEqual(["replica-1", "replica-1"]);
  const { by, sides = [] } = harm ?? {};
  const [left, right] = sides.map(
    ({ film, moment, operation }) => film.at(moment).clients.find(({ host }) => host === operation?.host)?.operation,
  );
  expect(by).toBe("operation");
  expect(left).toMatchObject({ op: "read", outcome: "failed" });
  expect(right).toMatchObject({ host: left?.host, op: "read", key: left?.key, outcome: "ok" });
});

test("a run does not differ from itself", async () => {
  const run = await recorded("register", "single", 2);
  expect(pairingsOf([run, run], true).map(({ by }) => by)).toEqual(["nothing"]);
});

test("an early acknowledgement opens at that step, on whichever side it is", { tags: ["slow"] }, async () => {
  const broken = await recorded("hazard-partition", "raft:as-written", 2);
  const repaired = await recorded("hazard-partition", "raft:read-index", 2);
  const [first] = pairingsOf([repaired, broken], true);
  const step = first?.sides[1]?.step;
  expect(step).toMatchObject({ host: "node-1", isHarmed: true });
  expect(step?.lines.map((line) => textOfLine(line, "en"))).toContain("sends write k01 ok to writer");
});

test(
  "the promotion of another replica is found, although the modes differ earlier in something else",
  { tags: ["slow"] },
  async () => {
    const broken = await recorded("failover", "wal-stream:semi:as-written", 71);
    const repaired = await recorded("failover", "wal-stream:semi", 71);
    const decision = pairingsOf([broken, repaired], true).find(({ by }) => by === "decision");
    expect(decision?.sides.map(({ step }) => step?.lines.map((line) => textOfLine(line, "en"))[0])).toEqual([
      expect.stringContaining("chooses node-2"),
      expect.stringContaining("chooses node-3"),
    ]);
  },
);

test("a twin that reads before its compaction has ended is said to lack that step", { tags: ["slow"] }, async () => {
  const early = await pairingsOfCase("vanishing-table", "shared-disk:careful");
  expect(early.map(({ unreached }) => unreached && textOfLine(unreached, "en"))).toEqual([
    expect.stringContaining("removed=4,6"),
    expect.stringContaining("removed=4,6"),
  ]);
  const renumbered = await pairingsOfCase("stale-shard-read", "sharded:read-index");
  expect(renumbered.map(({ unreached }) => unreached)).toEqual([undefined, undefined]);
});

test(
  "a replica that misses a write is shown beside the one that fetches it, and a run that is over is called so",
  { tags: ["slow"] },
  async () => {
    const pairings = await pairingsOfCase("missed-entry", "wal-stream:async");
    expect(pairings).toMatchObject([{ difference: { host: "node-2", basis: "same-change" } }, { by: "end" }]);
  },
);

test("replicas that join in another order do not hide the promotion that differs", { tags: ["slow"] }, async () => {
  const broken = await recorded("failover", "wal-stream:semi:as-written", 229);
  const repaired = await recorded("failover", "wal-stream:semi", 229);
  const decision = pairingsOf([broken, repaired], true).find(({ by }) => by === "decision");
  expect(decision?.sides[1]?.step?.lines.map((line) => textOfLine(line, "en"))[0]).toContain("chooses node-3");
});

test("decisions of two designs that share only their name are not compared", { tags: ["slow"] }, async () => {
  const pairings = await pairingsOfCase("late-replica", "raft:read-index");
  expect(pairings.map(({ by }) => by)).toEqual(["difference", "operation"]);
});
