import { describe, expect, test } from "vitest";
import { Mutex, openDatabase, WriteBatch } from "../../../../engine/index.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../../host/time.ts";
import type { PlannedFault } from "../../../../runs/faults/fault.ts";
import type { Plan, PlannedOperation } from "../../../../runs/plans/plan.ts";
import type { RunReport } from "../../../../runs/run.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import { addChanges, effectOf } from "../../../../topologies/operations/effect.ts";
import type { FaultKind } from "../../../../topologies/definition/fault-model.ts";
import { isReadOnly } from "../../../../topologies/operations/operation.ts";
import { findKeys, readOperation } from "../../../../topologies/operations/read-operation.ts";
import { failed } from "../../../../topologies/operations/refusal.ts";
import { onLocalDisks } from "../../../../topologies/replication/local-disks.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { planOf as drawn, told } from "../../../explain/story/told.ts";
import { clientDoing, planOf, read, runOn, write } from "../../support/scripted.ts";

const BOUND = 300 * MILLISECOND;
const OFTEN = 100 * MILLISECOND;
const RARELY = 60 * SECOND;

/** One node that acknowledges a change at once, and saves its changes every `interval`. A crash takes the others. */
function savingEvery(interval: Duration, more: Partial<Design> = {}, bound = BOUND): Topology {
  return completeTopology({
    promises: [
      "linearizable",
      { property: "staleness-bounded", bound: MILLISECOND },
      { property: "loss-bounded", bound },
    ],
    place: () => onLocalDisks(["node-1"]),
    async serve(host, { engine }) {
      const open = (directory: string) => openDatabase({ host, fs: host.fs("local"), directory, options: engine });
      const [saved, current, lock] = [await open("/saved"), await open("/current"), new Mutex()];
      const restored = new WriteBatch();
      for await (const [key] of current.iterator()) restored.delete(key);
      for await (const [key, value] of saved.iterator()) restored.put(key, value);
      await current.write(restored);
      let unsaved = new WriteBatch();
      host.spawn("save", async () => {
        for (;;) {
          await host.clock.sleep(interval);
          const batch = unsaved;
          unsaved = new WriteBatch();
          await saved.write(batch, { sync: true });
        }
      });
      return (operation) =>
        lock.run(async () => {
          if (isReadOnly(operation)) return { ok: true, value: await readOperation(current, operation) };
          const effect = effectOf(operation, await findKeys(current, operation));
          if (effect.refused) return failed(effect.code, effect.message);
          const batch = new WriteBatch();
          addChanges(batch, effect.changes);
          await current.write(batch);
          addChanges(unsaved, effect.changes);
          return { ok: true, value: effect.value };
        });
    },
    ...more,
  });
}

const injecting = (kind: FaultKind, at: Duration, lasts = 10 * MILLISECOND) =>
  ({ fault: { kind }, on: { role: "node", choice: 0 }, at, lasts, duringWrite: false }) as PlannedFault;

/** Each of `count` keys is written and read, one after the other, 20 ms apart. */
function writing(count: number, faults: readonly PlannedFault[], then: readonly PlannedOperation[] = []): Plan {
  const steps = Array.from({ length: count }, (_, at) => [write(`k${at}`, `v${at}`), read(`k${at}`)]).flat();
  const idle = clientDoing("late", [...then, read("other")], { wait: 1_200 * MILLISECOND });
  return planOf([clientDoing("client", steps), idle], { faults, healing: { after: 5 * SECOND, core: 0 } });
}

const statusOf = ({ tested }: RunReport) => tested.promises.find(({ property }) => property === "loss-bounded")?.status;

describe("a design that may lose its last 300 ms", () => {
  const crash = injecting("kill", 690 * MILLISECOND);

  test("comes to harm that it allows if it loses less, although reads have seen what is lost", async () => {
    const report = await runOn(savingEvery(OFTEN), writing(35, [crash]));
    expect(report.findings).toEqual([]);
    expect(report.data).toMatchObject({ state: "allowed", harms: [{ harm: "lost-writes", allowed: true }] });
    expect(statusOf(report)).toBe("judged");
  });

  test(
    "breaks its promise if it loses more, and the story follows a change that is too old",
    { tags: ["slow"] },
    async () => {
      const { report, story } = await told(writing(35, [crash]), "lost-write", savingEvery(RARELY));
      expect(report.data).toMatchObject({ state: "broken", harms: [{ harm: "lost-writes", allowed: false }] });
      const losses = report.findings.filter(({ kind }) => kind === "lost-write");
      expect(Math.min(...losses.map(({ message }) => Number(message.params["before"])))).toBeGreaterThan(BOUND);
      expect(losses[0]!.message).toMatchObject({
        id: "finding-loss-beyond-bound",
        params: { key: "k0", fault: "kill", bound: BOUND },
      });
      expect(story).toMatchObject({ explained: true, lossBound: BOUND });
    },
  );

  test("is not excused by a harmless fault soon after the change", async () => {
    const report = await runOn(savingEvery(RARELY), writing(1, [injecting("pause", 50 * MILLISECOND), crash]));
    expect(report.findings.map(({ kind }) => kind)).toContain("lost-write");
  });

  test.each([
    ["until the crash", 600, []],
    ["until less than the bound before the crash", 400, []],
    ["and then leaves it enough time", 100, ["lost-write"]],
  ])("with `unless`, is excused only without calm: a fault delays it %s", async (_, lasts, kinds) => {
    const promises = [{ property: "loss-bounded", bound: BOUND, unless: "delayed" }] as const;
    const pause = injecting("pause", 50 * MILLISECOND, lasts * MILLISECOND);
    const { findings } = await runOn(savingEvery(RARELY, { promises }), writing(1, [pause, crash]));
    expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  });

  test("is not excused for what it acknowledged after the fault", async () => {
    const early = injecting("kill", 0);
    const late = clientDoing("client", [write("k", "v"), read("k")], { wait: 380 * MILLISECOND });
    const report = await runOn(savingEvery(RARELY), {
      ...writing(0, [early, injecting("kill", 750 * MILLISECOND)]),
      clients: [late],
    });
    expect(report.findings.map(({ kind }) => kind)).toContain("lost-write");
  });

  test("may lose nothing by a kind of fault that it has not named", async () => {
    const promises = [{ property: "loss-bounded", bound: BOUND, faults: ["wipe"] }] as const;
    const { findings } = await runOn(savingEvery(OFTEN, { promises }), writing(35, [crash]));
    expect(findings[0]!.message).toMatchObject({ id: "finding-loss-unexcused", params: { faults: "wipe" } });
  });

  test("must still answer correctly before and after the fault", async () => {
    const own = savingEvery(OFTEN);
    const forgetful: Topology = {
      ...own,
      connect(...settings) {
        const client = own.connect(...settings);
        return {
          async execute(operation, target) {
            const answer = await client.execute(operation, target);
            const isWrong =
              operation.op === "read" && settings[0].name !== "verifier" && /^k(0|30)$/.test(operation.key);
            return isWrong ? { ...answer, value: null } : answer;
          },
        };
      },
    };
    const report = await runOn(forgetful, writing(35, [injecting("kill", 200 * MILLISECOND)]));
    const keys = report.findings
      .filter(({ kind }) => kind === "nonlinearizable")
      .map(({ operation = -1 }) => report.operations[operation]?.key);
    expect(keys).toEqual(["k0", "k30"]);
  });

  test.each([
    ["no fault strikes", writing(35, [])],
    ["the fault cannot cost data", writing(35, [injecting("pause", 690 * MILLISECOND)])],
    ["every change is younger than the bound", writing(5, [injecting("kill", 200 * MILLISECOND)])],
    ["the only old change is replaced afterwards", writing(1, [crash], [write("k0", "new")])],
  ])("is not said to keep its promise if %s", async (_, plan) => {
    const report = await runOn(savingEvery(RARELY), plan);
    expect([report.findings.filter(({ kind }) => kind === "lost-write"), statusOf(report)]).toEqual([
      [],
      "no-occasion",
    ]);
  });
});

describe.each(["register", "counter", "set", "bank", "list-append"])("with the workload %s", (workload) => {
  const crashes = [injecting("power-loss", 70 * MILLISECOND), injecting("kill", 140 * MILLISECOND)];
  async function outcomes(interval: Duration): Promise<RunReport[]> {
    const [design, reports] = [savingEvery(interval, {}, 40 * MILLISECOND), [] as RunReport[]];
    for (const seed of [1, 2, 3])
      reports.push(await runOn(design, { ...drawn(workload, "single", seed), faults: crashes }));
    return reports;
  }

  test("a loss within the bound is allowed, and one beyond it is found", { tags: ["slow"] }, async () => {
    const within = await outcomes(25 * MILLISECOND);
    expect(within.flatMap(({ findings }) => findings)).toEqual([]);
    expect(within.map(({ data }) => data.state)).toContain("allowed");
    expect((await outcomes(RARELY)).map(({ verdict }) => verdict)).toContain("violated");
  });
});
