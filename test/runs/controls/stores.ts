/** A store with one plain flaw or none, and the means to test it as a user's scenario does. */
import type { ScenarioFile } from "../../../library/test/index.ts";
import { openLedger } from "../../../loading/open-ledger.ts";
import { SeedTest } from "../../../library/test/seed-test.ts";
import { designNamed, registered, scenarioOf } from "../../../loading/subjects.ts";
import type { RunReport } from "../../../runs/run.ts";
import { fitWithoutProfile } from "../../../scenarios/fitted.ts";
import { defineDesign, Mutex, onLocalDisks, openLog, type Design } from "../../../topologies/index.ts";

/**
 * - `unsynced` acknowledges a write without a sync.
 * - `unreplicated` lets replicas answer reads, although they never get a write.
 * - `dropping` acknowledges every tenth write without storing it.
 */
export type Flaw = "unsynced" | "unreplicated" | "dropping";

export interface Request {
  readonly op: string;
  readonly key: string;
  readonly value?: string | null;
}

export function createStore(flaw?: Flaw, fields: Partial<Design> = {}): Design {
  return defineDesign({
    operations: ["read", "write", "delete"],
    ...(flaw !== "unreplicated" && { place: () => onLocalDisks(["node-1"]) }),
    async serve(host) {
      const [log, turns] = [await openLog(host), new Mutex()];
      let writes = 0;
      return ({ op, key, value = null }: Request) =>
        turns.run(async () => {
          if (op === "read") return { ok: true, value: log.read(key) };
          const isDropped = flaw === "dropping" && ++writes % 10 === 0;
          if (!isDropped) await log.append([{ key, value }], { sync: flaw !== "unsynced" });
          return { ok: true };
        });
    },
    ...fields,
  });
}

type Plan = NonNullable<ScenarioFile["plan"]>;

/** Runs the first seeds of a plan, and returns what the test would report. */
export async function testPlan(plan: Plan, given: Design | string, seeds = 4) {
  const id = registered(given);
  const [scenario, design] = [await scenarioOf({ plan }), await designNamed(id)];
  const test = new SeedTest(fitWithoutProfile(scenario, design), id, design, openLedger(scenario, design));
  const reports: RunReport[] = [];
  for (let seed = 1; seed <= seeds; seed++) reports.push((await test.run(seed)).report);
  const { problems, tested } = test;
  const isFailed = reports.some(({ verdict }) => verdict === "violated" || verdict === "failed");
  const open = problems.map((each) => (each.kind === "not-done" ? `${each.row.kind} ${each.row.name}` : each.kind));
  return { result: isFailed ? "fails" : open.length > 0 ? "undecided" : "passes", open, tested, reports };
}
