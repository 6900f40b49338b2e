import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { dataRows } from "../../../explain/describe-data.ts";
import { say } from "../../../messages/render.ts";
import { DataTally } from "../../../runs/results/data-tally.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { mainHarm } from "../../../runs/judge/data-outcome.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import {
  answered,
  clientDoing,
  planOf,
  read,
  registers,
  runOn,
  scripted,
  write,
  type Script,
} from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";
import { findSeed } from "../../support/find-seed.ts";

const CLIENTS = [clientDoing("client", [write("k", "a"), read("k")])];
const forgetful: Script = () => answered();
const LAX = { promises: [{ property: "values-written" }] } as const;

describe("the state of a run", () => {
  test("is safe if a read could have been stale and was not", async () => {
    expect((await runOn(scripted(registers), planOf(CLIENTS))).data).toEqual({ state: "safe", harms: [] });
  });

  test("depends on the promises, while its harm does not", async () => {
    const [lax, strict] = [
      await runOn(scripted(forgetful, LAX), planOf(CLIENTS)),
      await runOn(scripted(forgetful), planOf(CLIENTS)),
    ];
    expect(lax).toMatchObject({ verdict: "holds", data: { state: "allowed", harms: [{ harm: "stale-reads" }] } });
    expect(strict).toMatchObject({ verdict: "violated", data: { state: "broken", harms: [{ harm: "stale-reads" }] } });
  });

  test("is broken without harm if the promise is not about data", async () => {
    const refusing: Script = (operation, node) =>
      operation.op === "read" ? failed("timeout", "") : registers(operation, node);
    expect((await runOn(scripted(refusing), planOf(CLIENTS))).data).toEqual({ state: "broken", harms: [] });
  });

  test("is said to be beyond the model if only a fault beyond the fault model did the harm", async () => {
    const inventing: Script = (operation, node) =>
      operation.op === "read" && node.registers.size === 0 ? answered("junk") : registers(operation, node);
    const clients = [clientDoing("client", [write("k", "a"), read("k"), read("k")], { wait: 200 * MILLISECOND })];
    const faults = [planned({ kind: "kill" }, { at: 250, lasts: 10 })];
    const report = await runOn(scripted(inventing), planOf(clients, { faults, unbounded: true }));
    expect(report).toMatchObject({
      verdict: "excused",
      data: { state: "allowed", harms: [{ harm: "wrong-answers", beyondModel: true }] },
    });
    const tally = new DataTally();
    tally.add(1, "", report.data);
    tally.add(2, "", { state: "allowed", harms: [{ harm: "wrong-answers", allowed: true }] });
    expect(dataRows(tally.summary, "en").map(({ text }) => text)).toEqual([
      say("en", "data-harm-allowed", { harm: say("en", "harm-wrong-answers") }),
      say("en", "data-harm-beyond", { harm: say("en", "harm-wrong-answers") }),
    ]);
  });

  test.each([
    [
      "no-reads",
      "no read follows a write of its key",
      planOf([clientDoing("client", [read("k"), write("k", "a"), read("j")])]),
    ],
    ["no-fault", "no planned fault strikes", planOf(CLIENTS, { faults: [planned({ kind: "pause" }, { at: 9000 })] })],
  ])("is untested, for reason %s, if %s", async (reason, _, plan) => {
    expect((await runOn(scripted(registers), plan)).data).toEqual({ state: "untested", harms: [], reason });
  });

  test.each([
    ["untested", [150]],
    ["safe", [150, 400]],
  ])("is %s if a kill lasts from 100 to 200 ms, and power losses are due at %j ms", async (state, times) => {
    const clients = [clientDoing("client", [write("k", "a"), read("k")], { wait: 500 * MILLISECOND })];
    const faults = [
      planned({ kind: "kill" }, { at: 100, lasts: 100 }),
      ...times.map((at) => planned({ kind: "power-loss" }, { at, lasts: 10 })),
    ];
    const { data } = await runOn(scripted(registers), planOf(clients, { faults, unbounded: true }));
    expect(data).toEqual({ state, harms: [], ...(state === "untested" && { reason: "no-crash" }) });
  });

  test("is untested if the data cannot be read at the end, even without a promise of durability", async () => {
    let reads = 0;
    const tiring: Script = (operation, node) =>
      operation.op === "read" && ++reads > 1 ? failed("unavailable", "") : registers(operation, node);
    const { data } = await runOn(scripted(tiring, LAX), planOf(CLIENTS, { healing: { after: SECOND, core: 0 } }));
    expect(data).toMatchObject({ state: "untested", reason: "no-final-reads" });
  });

  test("is untested if the search for an order runs out of budget, which leaves the verdict of a lax mode alone", async () => {
    const counting: Script = (operation) => answered(operation.op === "read-counter" ? 1 : null);
    const steps = [
      { op: "increment", key: "k", delta: 1 },
      { op: "read-counter", key: "k" },
    ] as const;
    const plan = planOf([clientDoing("client", steps, { workload: "counter" })]);
    const design = scripted(counting, { promises: [{ property: "reads-answered" }] });
    expect((await runOn(design, plan)).data.state).toBe("safe");
    const report = await runOn(design, plan, { budget: { steps: 1, bytes: 1 } });
    expect(report).toMatchObject({ verdict: "holds", data: { state: "untested", reason: "undecided" } });
  });

  test.each([
    ["counter", { op: "read-counter", key: "k" }],
    ["set", { op: "read-set", key: "k" }],
    ["bank", { op: "read-accounts", keys: ["k"] }],
    ["list-append", { op: "txn", steps: [["r", "k"]] }],
  ] as const)(
    "is never safe, and the run is still judged, if a lax design answers nonsense about a %s",
    async (workload, step) => {
      for (const value of ["junk", 7, null, [["x"]], { k: "junk" }]) {
        const design = scripted(() => ({ ...answered(), value }) as ClientReply, {
          promises: [{ property: "reads-answered" }],
        });
        const { data, verdict } = await runOn(design, planOf([clientDoing("client", [step], { workload })]));
        expect([data.state, verdict]).toEqual([expect.not.stringMatching("safe"), expect.not.stringMatching("failed")]);
      }
    },
  );
});

describe("on real runs", { tags: ["slow"] }, () => {
  const run = (plan: Plan): Promise<RunReport> => runPlan(plan, { drain: new NodeDrain() });
  const failover = (topology: string, seed: number, scenario = "failover"): Promise<RunReport> =>
    run(drawPlan(scenarios.get(scenario) as Scenario, topology, seed));

  test("a failover loses writes where that is allowed and where it is not, but none with Raft", async () => {
    const losesWrites = ({ metrics }: RunReport): boolean =>
      metrics.some(({ name, values }) => name === "lost-writes" && values.max > 0);
    const lax = await findSeed((seed) => failover("wal-stream:async", seed, "chosen-sync-failover"), losesWrites);
    expect([lax.verdict, lax.data.state, mainHarm(lax.data)?.harm]).toEqual(["holds", "allowed", "lost-writes"]);
    const asWritten = async (seed: number) => ({ ...(await failover("wal-stream:semi:as-written", seed)), seed });
    const { data, operations, metrics, seed } = await findSeed(asWritten, losesWrites, 71);
    const { harm, count, evidence } = mainHarm(data) ?? {};
    expect([data.state, harm]).toEqual(["broken", "lost-writes"]);
    expect(count).toBe(metrics.find(({ name }) => name === "lost-writes")?.values.max);
    expect(operations[evidence?.write ?? -1]).toMatchObject({ outcome: "ok", readOnly: false, key: evidence?.key });
    expect(operations[evidence?.read ?? -1]).toMatchObject({ by: "verifier", key: evidence?.key });
    expect((await failover("raft:read-index", seed)).data.state).toBe("safe");
  });

  const cases = new URL("../../../scenarios/cases/", import.meta.url);
  test.each(readdirSync(cases))("the saved case %s shows a harm that its mode promised to prevent", async (file) => {
    const { data } = await run((JSON.parse(readFileSync(new URL(file, cases), "utf8")) as { plan: Plan }).plan);
    expect([data.state, mainHarm(data)?.allowed]).toEqual(["broken", false]);
  });
});
