// @module-tag slow
import { describe, expect, test } from "vitest";
import type { RandomStream } from "../../../host/random.ts";
import type { RunReport } from "../../../runs/run.ts";
import { canaryClient, MILLISECOND as MS, reader, SECOND, setClients, writer } from "../../../scenarios/index.ts";
import { failed, openLog, tolerates } from "../../../topologies/index.ts";
import { createStore, testPlan, type Request } from "./stores.ts";

type Random = (purpose: string) => RandomStream;

const writing = (random: Random, more = {}) =>
  writer("writer", random("writer"), { keys: 3, steps: 25, pause: [0, MS], bytes: [8, 16], deleteOneIn: 0, ...more });
const reading = (random: Random, more = {}) =>
  reader("reader", random("reader"), { keys: 3, steps: 25, pause: [0, 2 * MS], ...more });
const powerLoss = (more = {}) => ({ fault: "power-loss", on: "primary", at: 200 * MS, lasts: 50 * MS, ...more });
/** This harmless fault takes effect in every run, so that "no fault had an effect" is never the reason. */
const PAUSE = { fault: "pause", on: "primary", at: 5 * MS, lasts: 5 * MS };
const planWith =
  (fields = {}) =>
  (random: Random) => ({ clients: [writing(random), reading(random)], ...fields });
const afterPause = (fault: object, more = {}) => planWith({ faults: [PAUSE, fault], ...more });
const COMPLETE = { cluster: { replicas: 0 }, disks: { local: "ssd" }, network: "rack", mount: {}, limit: 300 * SECOND };

describe("a test that can see the flaw fails, and passes the correct baseline", () => {
  test.for([
    ["a power loss", "unsynced", planWith({ faults: [powerLoss()] })],
    ["a plan that states all its fields", "unsynced", planWith({ ...COMPLETE, faults: [powerLoss()] })],
    ["the default clients", "unsynced", { faults: [{ fault: "power-loss" }] }],
    ["a load", "unsynced", { load: { keys: 50, rate: 200, duration: 300 * MS }, faults: [powerLoss()] }],
    ["reads of replicas", "unreplicated", planWith()],
    ["a plan without faults", "dropping", planWith()],
    ["a load without faults", "dropping", { load: { keys: 50, rate: 200, duration: 300 * MS } }],
    [
      "a reader of few keys",
      "dropping",
      (random: Random) => ({
        clients: [writing(random, { keys: 100, steps: 60 }), reading(random, { keys: 2, steps: 60 })],
      }),
    ],
  ])("%s", async ([, flaw, plan]) => {
    expect((await testPlan(plan, createStore(flaw), 6)).result).toBe("fails");
    expect(await testPlan(plan, createStore(), 2)).toMatchObject({ result: "passes" });
  });

  test("a store that promises only durability", async () => {
    const store = createStore("dropping", { promises: ["values-written", "durable"] });
    expect((await testPlan(planWith(), store)).result).toBe("fails");
  });
});

describe("a test that could not have seen the flaw is undecided", () => {
  const neverSent = { step: { event: "compaction-begun" }, nth: 1 };
  const overwriting = (random: Random) => writing(random, { keys: 2, steps: 60, pause: [5 * MS, 10 * MS] });
  const ofBound = (property: string) => ({ promises: ["values-written", { property, bound: SECOND }] });

  test.for([
    ["the fault's time is in milliseconds", planWith({ faults: [powerLoss({ at: 200 })] }), "control lost-write"],
    ["the final reads are off", planWith({ faults: [powerLoss({ at: 0 })], healing: undefined }), "control lost-write"],
    [
      "a writer overwrites the loss",
      (r: Random) => ({ clients: [overwriting(r)], faults: [powerLoss({ at: 100 * MS })] }),
      "control lost-write",
    ],
    [
      "the run is shorter than the bound on losses",
      planWith({ faults: [powerLoss()] }),
      "control lost-write",
      ofBound("loss-bounded"),
    ],
    ["the healing comes first", afterPause(powerLoss(), { healing: { after: 100 * MS } }), "fault power-loss"],
    ["no write follows", afterPause(powerLoss({ duringWrite: true })), "fault power-loss"],
    ["the trigger never comes", afterPause(powerLoss({ at: 0, trigger: neverSent })), "fault power-loss"],
    ["the limit comes first", afterPause(powerLoss({ at: 400 * SECOND })), "fault power-loss"],
    ["the design lacks the role", afterPause(powerLoss({ on: "coordinator" })), "fault power-loss"],
    ["the fault model withholds it", afterPause(powerLoss()), "fault power-loss", { faultModel: tolerates("pause") }],
    [
      "only the first of two such faults is injected",
      planWith({ faults: [powerLoss({ at: 0, lasts: MS }), powerLoss({ at: 400 * SECOND })] }),
      "fault power-loss",
    ],
    ["the design reads no such setting", planWith({ cluster: { settings: { synk: false } } }), "setting synk"],
  ])("no sync, but %s", async ([, plan, row, fields]) => {
    const { result, open } = await testPlan(plan, createStore("unsynced", fields));
    expect(result).toBe("undecided");
    expect(open).toContain(row);
  });

  const lateWriter = (random: Random) => writing(random, { steps: 5, pause: [100 * MS, 200 * MS] });
  test.for([
    ["the run is shorter than the bound", planWith(), ofBound("staleness-bounded")],
    [
      "another promise holds beside that bound",
      planWith(),
      {
        promises: [
          { property: "linearizable", of: "primary" },
          { property: "staleness-bounded", bound: SECOND },
        ],
      },
    ],
    ["no read asks for its session", planWith(), { promises: ["session-reads"] }],
    [
      "no answer has a position",
      planWith(),
      { promises: ["values-written", { property: "linearizable", between: "failovers" }] },
    ],
    [
      "the reader ends before the first write",
      (random: Random) => ({ clients: [lateWriter(random), reading(random)] }),
    ],
  ])("stale replicas, but %s", async ([, plan, fields]) => {
    const { result, open } = await testPlan(plan, createStore("unreplicated", fields));
    expect(result).toBe("undecided");
    expect(open).toContain("control stale-read");
  });

  const sets = { clients: 1, steps: 30, pause: [0, MS], readFrom: "primary", keys: 1, readOneIn: 3 };
  test.for([
    ["nobody reads before the end", (random: Random) => ({ clients: [writing(random)] }), "control dropped-write"],
    [
      "one key is written",
      (r: Random) => ({ clients: [writing(r, { keys: 1 })], faults: [powerLoss()] }),
      "control dropped-write",
    ],
    [
      "the design lacks sets",
      (r: Random) => ({ clients: [writing(r, { steps: 5 }), reading(r), ...setClients(r("set"), sets)] }),
      "operation add",
    ],
  ])("dropped writes, but %s", async ([, plan, row]) => {
    // The last write of a key may be one that is dropped, and then the test fails by luck.
    expect((await testPlan(plan, createStore("dropping"))).result).not.toBe("passes");
    expect((await testPlan(plan, createStore())).open).toContain(row);
  });

  test("a canary is the remedy for a writer that overwrites", async () => {
    const canary = canaryClient({ keys: 4, span: 100 * MS });
    const plan = (random: Random) => ({
      clients: [overwriting(random), canary],
      faults: [powerLoss({ at: 100 * MS })],
    });
    expect((await testPlan(plan, createStore())).result).toBe("passes");
    expect((await testPlan(plan, createStore("unsynced"), 8)).result).toBe("fails");
  });
});

test("a pass has caught each control, and counts the writes that were read back", async () => {
  const clients = [canaryClient({ keys: 3, span: 30 * MS })];
  const overwritten = ["a", "b"].map((value) => ({ wait: 0, operation: { op: "write", key: "k", value, bytes: 8 } }));
  const steps = [...overwritten, { wait: 0, operation: { op: "read", key: "k" } }];
  const plan = { clients: [...clients, { name: "alice", workload: "register", steps }], faults: [powerLoss()] };
  const { result, tested } = await testPlan(plan, createStore(), 1);
  expect(result).toBe("passes");
  expect(tested.writes).toEqual({ acknowledged: 5, readBack: 4 });
  const controls = tested.ledger.filter(({ kind, done }) => kind === "control" && done).map(({ name }) => name);
  expect(new Set(controls)).toEqual(new Set(["lost-write", "dropped-write", "stale-read"]));
});

test("a store that stops serving after the rollback catches the control, but one that keeps its data elsewhere does not", async () => {
  const plan = { faults: [powerLoss({ at: 100 * MS })] };
  const { serve } = createStore();
  // The rollback empties the log of a node that has been started before, which this store refuses.
  const wary = createStore(undefined, {
    async serve(host, config) {
      const isEmptied = host.incarnation > 1 && (await openLog(host)).entries.length === 0;
      return isEmptied ? () => failed("unavailable", "the log is gone") : serve(host, config);
    },
  });
  expect((await testPlan(plan, wary, 1)).result).toBe("passes");
  const elsewhere = new WeakMap<object, Map<string, string>>();
  const { open } = await testPlan(
    plan,
    createStore(undefined, {
      async serve(host, config) {
        const [log, data] = [
          await openLog(host),
          elsewhere.get(config) ?? elsewhere.set(config, new Map()).get(config),
        ];
        return async ({ op, key, value = null }: Request) => {
          if (op === "read") return { ok: true, value: data.get(key) ?? null };
          data.set(key, value);
          await log.append([{ key }]);
          return { ok: true };
        };
      },
    }),
    1,
  );
  expect(open).toContain("control lost-write");
});

test("a control is tried only until it is caught, and changes nothing in the run that is reported", async () => {
  const plan = planWith({ faults: [powerLoss()] });
  const { reports } = await testPlan(plan, createStore(), 2);
  const counts = reports.map(({ tested }) => tested.ledger.filter(({ kind }) => kind === "control").length);
  expect(counts).toEqual([4, 0]);
  expect(reports.map(({ verdict, data }) => [verdict, data.state])).toEqual([
    ["holds", "safe"],
    ["holds", "safe"],
  ]);
});

test("a setting that a design reads without declaring it has happened", async () => {
  const { serve } = createStore();
  const store = createStore(undefined, {
    serve: (host, config) => (config.settings?.sync ? serve(host, config) : undefined),
  });
  expect((await testPlan(planWith({ cluster: { settings: { sync: true } } }), store, 1)).result).toBe("passes");
});

test("destroying the only disk loses writes of the default clients in every seed", async () => {
  const { reports } = await testPlan({ unbounded: true, faults: [{ fault: "wipe" }] }, "single", 5);
  expect(reports.map(({ data }) => data.harms[0]?.harm)).toEqual(reports.map(() => "lost-writes"));
});

describe("a later fault beyond the fault model excuses no earlier harm", () => {
  const wipe = (at: number) => ({ fault: "wipe", on: "primary", at, lasts: MS });

  test("a stale read before it breaks its promise", async () => {
    const plan = planWith({ unbounded: true, faults: [wipe(200 * MS)] });
    const [report] = (await testPlan(plan, createStore("unreplicated"), 1)).reports;
    const { verdict, data } = report as RunReport;
    expect(verdict).toBe("violated");
    const harm = data.harms.find((each) => each.harm === "stale-reads");
    expect(harm).toMatchObject({ allowed: false });
    expect(harm).not.toHaveProperty("beyondModel");
  });

  test("so does a write that an earlier power loss has taken, although only the final reads show it", async () => {
    const clients = [canaryClient({ keys: 8, span: 100 * MS })];
    const plan = { clients, unbounded: true, faults: [powerLoss(), wipe(400 * MS)] };
    expect((await testPlan(plan, createStore("unsynced"), 8)).result).toBe("fails");
    expect((await testPlan(plan, createStore(), 4)).result).not.toBe("fails");
  });
});
