import { describe, expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import type { Message } from "../../../../host/text/message.ts";
import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../../../../host/time.ts";
import { defineWorkload, type WorkloadDefinition } from "../../../../library/workloads/index.ts";
import type { MessageId } from "../../../../messages/english.ts";
import type { PlannedFault } from "../../../../runs/faults/fault.ts";
import type { ClientPlan, Plan } from "../../../../runs/plans/plan.ts";
import { judgeCounts } from "../../../../runs/results/agreement.ts";
import { Tally } from "../../../../runs/results/tally.ts";
import type { RunReport } from "../../../../runs/run.ts";
import { NodeCaller } from "../../../../topologies/clients/cluster-client.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import { COMMON_FAULTS, tolerates } from "../../../../topologies/definition/fault-model.ts";
import type { ModePromise } from "../../../../topologies/definition/promises.ts";
import type { ClientReply } from "../../../../topologies/serving/protocol.ts";
import { failed } from "../../../../topologies/operations/refusal.ts";
import { notPrimary } from "../../../../topologies/clients/routed-client.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { told } from "../../../explain/story/told.ts";
import { saying } from "../../../support/saying.ts";
import { logStore } from "../../support/log-store.ts";
import { planOf, read, registers, runOn, scripted, write } from "../../support/scripted.ts";

const PROGRESS: ModePromise = { property: "progress", within: 3 * SECOND };
const CONVERGES: ModePromise = { property: "converges", within: 3 * SECOND };
const NEVER = new Promise<never>(() => {});

interface Standby extends Design {
  /** How long it needs to start again. */
  readonly recovery?: Duration;
  /** Its answer to every request, where it does not pass the request on. */
  readonly answer?: (host: Host) => Promise<ClientReply> | ClientReply | undefined;
}

/** The first node has the data, and the second one passes each request on to it. */
function withStandby({ recovery = 0, answer, ...more }: Standby): Topology {
  const store = logStore() as Design;
  return completeTopology({
    async serve(host, ...rest) {
      if (host.name === "node-1") return store.serve(host, ...rest);
      if (host.incarnation > 1) await (recovery === Infinity ? NEVER : host.clock.sleep(recovery));
      const caller = new NodeCaller(host);
      return async (operation, terms) => answer?.(host) ?? caller.relay("node-1", operation, terms);
    },
    ...more,
  });
}

const afterRestart = (reply: Promise<ClientReply> | ClientReply) => (host: Host) =>
  host.incarnation > 1 ? reply : undefined;

/** A client writes, and reads from the standby. Then a fault hits the standby. */
function outage(kind: "kill" | "wipe" = "kill", rest: Partial<Plan> = {}): Plan {
  const on = { role: "replica", choice: 0 } as const;
  const steps = [
    { wait: 0, operation: write("a", "1") },
    { wait: 0, operation: read("a"), target: on },
    { wait: 200 * MILLISECOND, operation: write("a", "2") },
    { wait: 0, operation: read("a") },
  ];
  const fault: PlannedFault = { fault: { kind }, on, at: 100 * MILLISECOND, lasts: SECOND, duringWrite: false };
  const clients: ClientPlan[] = [{ name: "client", workload: "register", steps }];
  const healing = { after: SECOND, core: 0 };
  return planOf(clients, { cluster: { replicas: 1, engine: {} }, faults: [fault], healing, ...rest });
}

/** Returns the kind and the message of the first finding, or else the verdict with what has left it undecided. */
function outcomeOf({ verdict, findings: [finding], undecided, data }: RunReport) {
  if (finding !== undefined) return { kind: finding.kind, message: finding.message };
  return { verdict, data: data.reason ?? data.state, ...(undecided.length > 0 && { message: undecided[0] }) };
}

const SAFE = { verdict: "holds", data: "safe" };
const found = (kind: string, id: MessageId, params: Message["params"] = {}) => ({ kind, message: { id, params } });
const unknown = (data: string, id: MessageId, params: Message["params"] = {}) => ({
  verdict: "unknown",
  data,
  message: { id, params },
});

describe("a healed node that stays silent", () => {
  const hanging = { recovery: Infinity };
  const deaf = { answer: afterRestart(NEVER) };
  const standby = { host: "node-2" };
  const late = { ...standby, within: 3 * SECOND };

  test.each([
    [hanging, [CONVERGES, PROGRESS], found("no-convergence", "finding-node-not-ready", late)],
    [hanging, [PROGRESS], found("no-recovery", "finding-node-not-ready", late)],
    [hanging, [], unknown("silent-node", "unknown-silent-node", standby)],
    [deaf, [CONVERGES, PROGRESS], found("no-convergence", "finding-node-silent", standby)],
    [deaf, [PROGRESS], found("no-recovery", "finding-node-silent", standby)],
    [deaf, [], unknown("silent-node", "unknown-silent-node", standby)],
  ])("is never a pass (%#)", async (behaviour, promises, outcome) => {
    const design = withStandby({ ...behaviour, promises: ["durable", ...promises] });
    expect(outcomeOf(await runOn(design, outage()))).toMatchObject(outcome);
  });

  test.each([failed("error", "the database is damaged"), failed("unavailable", ""), notPrimary()])(
    "breaks the promise of convergence if it refuses reads with $code",
    async (refusal) => {
      const design = withStandby({ answer: afterRestart(refusal), promises: ["durable", CONVERGES] });
      expect(outcomeOf(await runOn(design, outage()))).toMatchObject(
        found("no-convergence", "finding-node-refuses", standby),
      );
    },
  );

  test("is named in the story", async () => {
    const { text, story } = await told(outage(), "no-convergence", withStandby({ ...hanging, promises: [CONVERGES] }));
    expect(story.title.id).toBe("story-title-silent-node");
    expect(text).toMatch(saying("finding-node-not-ready", standby));
  });

  test("leaves the run undecided if the run ends while the node still has time", async () => {
    const design = withStandby({ ...hanging, promises: ["durable", PROGRESS] });
    expect(outcomeOf(await runOn(design, outage("kill", { limit: 2 * SECOND })))).toMatchObject({
      verdict: "unknown",
      data: "silent-node",
    });
  });

  test("leaves many runs undecided, although the others are safe", async () => {
    const design = withStandby({ ...hanging, promises: ["durable"] });
    const tally = new Tally();
    for (const [seed, plan] of [outage(), outage("kill", { faults: [] })].entries())
      tally.add({ ...(await runOn(design, plan)), seed, faults: [] });
    expect(judgeCounts(tally.counts, { expectation: { kind: "holds" }, firstSeed: 0, whole: true })).toEqual({
      agreement: "undecided",
      problems: [{ kind: "unknown-verdicts", runs: 1 }],
    });
  });
});

describe("a correct standby", () => {
  test.each([
    [{ property: "progress", within: 50 * SECOND }],
    [{ property: "converges", within: 50 * SECOND }],
  ] as const)("may take as long as the promise $property says", async (promise) => {
    const design = withStandby({ recovery: 49 * SECOND, promises: ["durable", promise] });
    expect(outcomeOf(await runOn(design, outage()))).toEqual(SAFE);
  });

  test("may state a time that is longer than the limit of the plan", async () => {
    const promises = ["durable", { property: "progress", within: 600 * SECOND }] as const;
    expect(outcomeOf(await runOn(withStandby({ recovery: 400 * SECOND, promises }), outage()))).toEqual(SAFE);
  });

  test.each([[PROGRESS], [CONVERGES]])("may always refer clients to the primary, with $property", async (promise) => {
    const design = withStandby({ answer: () => notPrimary("node-1"), promises: ["durable", promise] });
    expect(outcomeOf(await runOn(design, outage()))).toEqual(SAFE);
  });

  test("need not answer clients if it never has, like a witness", async () => {
    const design = withStandby({ answer: () => NEVER, route: () => "node-1", promises: ["durable", PROGRESS] });
    expect(outcomeOf(await runOn(design, outage()))).toEqual(SAFE);
  });

  test("may stay out after the loss of its disk", async () => {
    const faultModel = tolerates(...COMMON_FAULTS, "wipe");
    const design = withStandby({ recovery: Infinity, faultModel, promises: ["durable", PROGRESS] });
    const report = await runOn(design, outage("wipe"));
    expect([report.faults[0]?.fate, outcomeOf(report)]).toEqual(["fired", SAFE]);
  });
});

describe("final reads that never get through", () => {
  const plan = outage("kill", { faults: [] });
  const place: Topology["place"] = () => withStandby({}).place(plan.cluster);
  const refusingOnceProbed = (ops: readonly string[], promises: readonly ModePromise[]): Topology => {
    const design = withStandby({ promises: ["durable", ...promises] });
    const connect: Topology["connect"] = (host, ...rest) => {
      const client = design.connect(host, ...rest);
      const lost = new NodeCaller(host, 100 * MILLISECOND);
      return {
        execute: (operation, target) =>
          host.name === "verifier" && ops.includes(operation.op)
            ? lost.execute("client", operation)
            : client.execute(operation, target),
      };
    };
    return { ...design, place, connect };
  };

  test.each([
    [["read"], [PROGRESS], found("no-recovery", "finding-unread", { keys: "a", within: 3 * SECOND })],
    [["read"], [], unknown("no-final-reads", "unknown-unread-unpromised", { keys: "a" })],
    [["read", "write"], [PROGRESS], found("no-recovery", "finding-no-recovery", { within: 3 * SECOND })],
    [["read", "write"], [], unknown("no-final-reads", "unknown-not-recovered")],
  ])("are never a pass, if %j fail (%#)", async (ops, promises, outcome) => {
    expect(outcomeOf(await runOn(refusingOnceProbed(ops, promises), plan))).toMatchObject(outcome);
  });

  test("break the promise of progress if the design's client waits for ever", async () => {
    const design = scripted(registers);
    const connect: Topology["connect"] = (host, ...rest) => {
      const client = design.connect(host, ...rest);
      return {
        async execute(operation, target) {
          if (host.name === "verifier" && operation.op === "read") await host.clock.sleep(2 * plan.limit);
          return client.execute(operation, target);
        },
      };
    };
    expect(outcomeOf(await runOn({ ...design, connect }, plan))).toMatchObject(
      found("no-recovery", "finding-unanswered", { op: "read" }),
    );
  });
});

describe("a key that stays locked after a restart", () => {
  const stuck = { op: "write", key: "a" };

  function locking(lockedFor: Duration, promises: readonly ModePromise[], onStart?: (host: Host) => void): Topology {
    const store = logStore() as Design;
    return logStore({
      promises: ["durable", ...promises],
      async serve(host, ...rest) {
        const [answer, since] = [await store.serve(host, ...rest), host.clock.monotonic()];
        onStart?.(host);
        const isLocked = (): boolean => host.incarnation > 1 && host.clock.monotonic() - since < lockedFor;
        return async (operation, terms) =>
          operation.op === "write" && operation.key === "a" && isLocked()
            ? failed("unavailable", "the row is locked")
            : answer(operation, terms);
      },
    });
  }

  function runRestarted(design: Topology) {
    const [kill] = outage().faults;
    return runOn(design, outage("kill", { faults: [{ ...kill, lasts: MILLISECOND }] }));
  }

  const runLocked = (lockedFor: Duration, promises: readonly ModePromise[]) =>
    runRestarted(locking(lockedFor, promises));

  /** Runs a design whose client does something else when the verifier repeats the write. */
  function runWithRepetition(instead: () => Promise<never>) {
    const design = locking(Infinity, [PROGRESS]);
    const connect: Topology["connect"] = (host, ...rest) => {
      const client = design.connect(host, ...rest);
      return {
        execute: (operation, target) =>
          host.name === "verifier" && operation.op === "write" && operation.key === "a"
            ? instead()
            : client.execute(operation, target),
      };
    };
    return runRestarted({ ...design, connect });
  }

  /** Keeps a restarted node busy with four tasks, from some time after its start. */
  function keepBusy(after: Duration, onTick = (): void => {}) {
    return (host: Host): void => {
      for (let task = 0; task < 4 && host.incarnation > 1; task++)
        host.spawn("tick", async () => {
          await host.clock.sleep(after);
          for (;;) {
            await host.clock.sleep(MICROSECOND);
            onTick();
          }
        });
    };
  }

  test("is never a pass, although new keys can be written", async () => {
    expect(outcomeOf(await runLocked(Infinity, [PROGRESS]))).toMatchObject(
      found("no-recovery", "finding-stuck", stuck),
    );
    expect(outcomeOf(await runLocked(Infinity, []))).toMatchObject(unknown("undecided", "unknown-stuck", stuck));
  });

  test("may be freed within the promised time, and the wait for that is no part of the run", async () => {
    const report = await runLocked(2 * SECOND, [PROGRESS]);
    expect(outcomeOf(report)).toEqual(SAFE);
    expect(report.time).toBeLessThan(SECOND);
  });

  test("leaves the run undecided if the design's client waits for ever", async () => {
    const report = await runWithRepetition(() => NEVER);
    expect(outcomeOf(report)).toMatchObject(unknown("undecided", "unknown-repetition-interrupted", stuck));
  });

  test("fails the run if the design's client throws, as it would before the end", async () => {
    const { verdict, failure } = await runWithRepetition(() => Promise.reject(new Error("no route")));
    expect([verdict, failure?.message]).toEqual(["failed", "client verifier crashed (main): no route"]);
  });

  test("leaves the run undecided if the events run out before the promised time", { tags: ["slow"] }, async () => {
    const report = await runRestarted(locking(Infinity, [PROGRESS], keepBusy(SECOND)));
    expect(outcomeOf(report)).toMatchObject(unknown("undecided", "unknown-repetition-interrupted", stuck));
    expect(report.undecided[0].params["tried"]).toBeGreaterThanOrEqual(SECOND);
    expect(report.undecided[0].params["tried"]).toBeLessThan(3 * SECOND);
  });

  test("may be freed late by a design that has always been busy", { tags: ["slow"] }, async () => {
    let ticks = 0;
    const busy = keepBusy(0, () => void ticks++);
    const report = await runRestarted(locking(2_800 * MILLISECOND, [PROGRESS], busy));
    expect(outcomeOf(report)).toEqual(SAFE);
    // The wait has taken more events than a task gets that need not wait.
    expect(ticks - report.events).toBeGreaterThan(Math.max(report.events, 200_000));
  });
});

describe("the finish of a workload", () => {
  /** Runs one change on a store whose reads fail for some time. */
  function runFinish(finish: WorkloadDefinition<never>["finish"], promises: ModePromise[], failsFor = 0) {
    const design = completeTopology({
      workload: defineWorkload({ operations: { put: {}, get: { readOnly: true } }, check: () => [], finish }),
      promises,
      async serve({ clock }) {
        const since = clock.monotonic();
        return async ({ op }) =>
          op === "get" && clock.monotonic() - since < failsFor ? failed("unavailable", "") : { ok: true, value: 1 };
      },
    });
    const steps = [{ wait: 0, operation: { op: "custom", name: "put", key: "k", arguments: {} } } as const];
    return runOn(design, planOf([{ name: "client", workload: "custom", steps }], { healing: { after: 0, core: 0 } }));
  }

  const givingUp = (share: number): WorkloadDefinition<never>["finish"] =>
    async function (client) {
      await client.sleep(share * client.within);
      await client.call("get");
      return false;
    };

  test.each([
    [1, [PROGRESS], found("no-recovery", "finding-incomplete", { keys: "k", within: 3 * SECOND })],
    [0.5, [PROGRESS], unknown("no-final-reads", "unknown-incomplete", { keys: "k" })],
    [1, [], { verdict: "unknown", data: "no-final-reads" }],
  ])("is never a pass if it gives up after %d of the allowed time (%#)", async (share, promises, outcome) => {
    expect(outcomeOf(await runFinish(givingUp(share), promises))).toMatchObject(outcome);
  });

  test("is begun again if none of its calls has got through", async () => {
    const once: WorkloadDefinition<never>["finish"] = async (client) => void (await client.call("get"));
    expect(outcomeOf(await runFinish(once, [PROGRESS], SECOND))).toEqual(SAFE);
    expect(outcomeOf(await runFinish(once, [PROGRESS], Infinity))).toMatchObject(
      found("no-recovery", "finding-unfinished", { keys: "k" }),
    );
  });
});
