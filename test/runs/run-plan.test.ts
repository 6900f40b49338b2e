import { describe, expect, test } from "vitest";
import { SECOND } from "../../host/time.ts";
import type { Fault } from "../../runs/faults/fault.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { ClientReply } from "../../topologies/serving/protocol.ts";
import { single } from "../../topologies/single/single.ts";
import { tolerates } from "../../topologies/definition/fault-model.ts";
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
} from "./support/scripted.ts";
import { planned } from "./support/faulty-cluster.ts";
import { PROBE_KEY } from "../../runs/plans/workload-table.ts";

const NONSENSE = answered("nonsense");
const refused: ClientReply = { ok: false, outcome: "failed", code: "no", message: "" };
const TIMEOUT = 100 * SECOND;

const ROUNDS = Array.from({ length: 20 }, (_, round) => [write("k", `v${round}`), read("k")]).flat();
const client = clientDoing("client", ROUNDS);

/** Answers reads with nonsense while the wall clock is set far back. */
const confusedByClock: Script = (operation, node) =>
  operation.op === "read" && node.host.clock.wall() < 1e15 ? NONSENSE : registers(operation, node);

const YEARS = 1e15;
const skew = planned({ kind: "clock-skew", microseconds: -YEARS }, { at: 30, lasts: 100 });
const pause = planned({ kind: "pause" }, { at: 50, lasts: 20 });

async function judged(script: Script, plan: Partial<Plan>, runsOnce = false) {
  let runs = 0;
  const report = await runOn(scripted(script), planOf([client], plan), { runsOnce, onEnd: () => void runs++ });
  const kinds = [...new Set(report.findings.map(({ kind }) => kind))];
  return { verdict: report.verdict, kinds, runs, report };
}

test("a violation beyond the fault model is undecided if the plan may run only once", async () => {
  const { verdict, runs } = await judged(confusedByClock, { unbounded: true, faults: [skew, pause] }, true);
  expect({ verdict, runs }).toEqual({ verdict: "unknown", runs: 1 });
});

describe("a run is excused", () => {
  test("if it went beyond the fault model, and holds without the faults that did", async () => {
    const { verdict, kinds, runs, report } = await judged(confusedByClock, { unbounded: true, faults: [skew, pause] });
    expect({ verdict, kinds, runs }).toEqual({ verdict: "excused", kinds: ["foreign-value"], runs: 2 });
    expect(report.faults.map(({ fate, beyond }) => [fate, beyond])).toEqual([
      ["fired", true],
      ["fired", false],
    ]);
  });

  test("only if it went beyond the fault model, which needs an unbounded plan", async () => {
    const { verdict, runs, report } = await judged(confusedByClock, { faults: [skew, pause] });
    expect({ verdict, runs }).toEqual({ verdict: "holds", runs: 1 });
    expect(report.faults.map(({ fate }) => fate)).toEqual(["withheld", "fired"]);
  });

  test("only if it holds without those faults; otherwise the findings of both runs count", async () => {
    const confused: Script = (operation, node) => {
      if (operation.op === "read" && node.registers.get("k")?.startsWith("v15") === true) return NONSENSE;
      return confusedByClock(operation, node);
    };
    const { verdict, kinds, runs, report } = await judged(confused, { unbounded: true, faults: [skew, pause] });
    expect({ verdict, kinds, runs }).toEqual({ verdict: "violated", kinds: ["foreign-value"], runs: 2 });
    for (const { operation } of report.findings) expect(operation).toBeDefined();
  });

  test("only if it holds without those faults; a different finding counts as well, without links into the first history", async () => {
    /** Always answers with the first value written: an old value, but a real one. */
    const stuck: Script = (operation, node) => {
      if (operation.op === "write" && node.registers.has(operation.key)) return answered();
      return confusedByClock(operation, node);
    };
    const { verdict, kinds, runs, report } = await judged(stuck, { unbounded: true, faults: [skew] });
    expect({ verdict, kinds, runs }).toEqual({ verdict: "violated", kinds: ["nonlinearizable"], runs: 2 });
    for (const { operation, related } of report.findings) expect([operation, related]).toEqual([undefined, undefined]);
    const shown = await runOn(scripted(stuck), report.shownBy as Plan);
    expect(shown.findings).toMatchObject([{ kind: "nonlinearizable", operation: expect.any(Number) as number }]);
  });
});

describe("a fault beyond the model that is reported and destroys nothing", () => {
  const reset = planned({ kind: "connection-reset" }, { at: 30, lasts: 10 });
  const forgetful: Script = (operation, node) =>
    operation.op === "write" && node.registers.has(operation.key) ? answered() : registers(operation, node);

  test.each<[Fault, string]>([
    [{ kind: "connection-reset" }, "violated"],
    [{ kind: "disk-error", code: "EIO", when: "after", perMillion: 1 }, "violated"],
    [{ kind: "disk-full" }, "violated"],
    [{ kind: "device-lost", perMillion: 1 }, "violated"],
    [{ kind: "short-transfer", perMillion: 1 }, "violated"],
    [{ kind: "sync-failure", mode: "stays-dirty", perMillion: 1_000_000 }, "violated"],
    [{ kind: "sync-failure", mode: "marked-clean", perMillion: 1_000_000 }, "holds"],
    [{ kind: "lying-sync", perMillion: 1_000_000 }, "holds"],
    // This one hits no call, so it destroys nothing either.
    [{ kind: "lying-sync", perMillion: 0 }, "violated"],
  ])("excuses no lost write, unlike one that destroys data: %o", async (fault, expected) => {
    const syncing: Script = async (operation, node) => {
      const fs = node.host.fs("local");
      await fs
        .mkdir(`/${node.host.clock.monotonic()}`)
        .then(() => fs.syncDirectory("/"))
        .catch(() => undefined);
      return forgetful(operation, node);
    };
    const faults = [planned(fault, { at: 30, lasts: 50 })];
    const { verdict, report } = await judged(syncing, { unbounded: true, faults });
    expect([verdict, report.faults[0]?.beyond]).toEqual([expected, true]);
  });

  test.each([
    ["excuses the refusals that follow it", 0, []],
    ["excuses no earlier refusal", 30, ["read-refused"]],
  ])("%s", async (_, at, kinds) => {
    const refusing: Script = (operation, node) => (operation.op === "read" ? refused : registers(operation, node));
    const faults = [planned({ kind: "connection-reset" }, { at, lasts: 10 })];
    expect(await judged(refusing, { unbounded: true, faults, limit: 3 * SECOND })).toMatchObject({ kinds });
  });

  test("hits again when the run is repeated without the other faults", async () => {
    const both: Script = (operation, node) => (operation.op === "read" ? confusedByClock : forgetful)(operation, node);
    const { report } = await judged(both, { unbounded: true, faults: [reset, skew] });
    expect(report.shownBy).toMatchObject({ unbounded: true, faults: [reset] });
  });
});

describe("an unbounded run", () => {
  const whatever: Script = (operation, node) => {
    if (operation.op === "read") return refused;
    return registers(operation, node);
  };

  test("is judged only by the values it returns once it went beyond the model, because faults may explain the rest", async () => {
    const drift = planned({ kind: "clock-skew", microseconds: 1 }, { at: 0, lasts: 100 });
    const unbounded = await judged(whatever, { unbounded: true, faults: [drift], limit: 3 * SECOND });
    expect({ ...unbounded, report: undefined }).toEqual({ verdict: "holds", kinds: [], runs: 1, report: undefined });
  });

  test("is judged by everything if no fault went beyond the model", async () => {
    for (const unbounded of [false, true]) {
      expect((await judged(whatever, { unbounded })).kinds).toEqual(["read-refused"]);
    }
  });

  test("is not repeated if no fault went beyond the model", async () => {
    const wrong: Script = (operation, node) => (operation.op === "read" ? NONSENSE : registers(operation, node));
    const { verdict, kinds, runs } = await judged(wrong, { unbounded: true, faults: [pause] });
    expect({ verdict, runs }).toEqual({ verdict: "violated", runs: 1 });
    expect(kinds).toContain("foreign-value");
  });
});

test("a run whose history takes too long to judge is unknown, and says why", async () => {
  const budget = { steps: 10_000, bytes: 2 ** 20 };
  // Any subset of the increments may have happened. To show that no subset adds up to the answer, the checker must try them all.
  const adders = Array.from({ length: 20 }, (_, index) =>
    clientDoing(`adder-${index}`, [{ op: "increment", key: "k", delta: 2 ** index * 2 }], { workload: "counter" }),
  );
  const reader = clientDoing("reader", [{ op: "read-counter", key: "k" }], { workload: "counter", wait: 6 * SECOND });
  const script: Script = (operation) =>
    operation.op === "read-counter" ? answered(500_001) : { ok: false, outcome: "unknown", code: "lost", message: "" };
  const report = await runOn(scripted(script), planOf([...adders, reader]), { budget });
  expect({ verdict: report.verdict, findings: report.findings }).toEqual({ verdict: "unknown", findings: [] });
  expect(report.undecided).toHaveLength(1);
});

describe("after a healing", () => {
  const healing = { after: 10 * SECOND, core: 0 };
  const kill = planned({ kind: "kill" }, { at: 30, lasts: 100_000 });
  const model = tolerates("kill");
  const quick = clientDoing("client", ROUNDS.slice(0, 6));

  test("a design that makes no progress in time is reported", async () => {
    const dead: Script = (operation, node) =>
      node.host.incarnation > 1 && operation.op === "write" ? refused : registers(operation, node);
    const topology = scripted(dead, { faultModel: model, promises: [{ property: "progress", within: 2 * SECOND }] });
    const { verdict, findings } = await runOn(topology, planOf([quick], { faults: [kill], healing }));
    expect(verdict).toBe("violated");
    expect(findings).toMatchObject([{ kind: "no-recovery", message: { params: { within: 2 * SECOND } } }]);
  });

  // Found by seed 2026300111 of register on shared-disk:careful: the primary was down when only a replica was healed.
  test("the primary is back if nobody is on call who could replace it", async () => {
    const common = { faultModel: model, promises: [{ property: "progress", within: 2 * SECOND }] } as const;
    const cores = () => [[], ["primary"]];
    const verdictOf = async (onCall?: () => Promise<void>) => {
      const topology = scripted(registers, { ...common, cores, ...(onCall && { onCall }) });
      return (await runOn(topology, planOf([quick], { faults: [kill], healing }))).verdict;
    };
    expect(await verdictOf()).toBe("violated");
    expect(await verdictOf(() => Promise.resolve())).toBe("holds");
  });

  test("progress must come within the promised time", async () => {
    for (const [delay, kinds] of [
      [1, []],
      [3, ["no-recovery"]],
    ] as const) {
      // The node does not answer for this long after its start.
      const slow: Script = async (operation, node) => {
        const left = node.started + delay * SECOND - node.host.clock.monotonic();
        if (node.host.incarnation > 1 && left > 0) await node.host.clock.sleep(left);
        return registers(operation, node);
      };
      const topology = scripted(slow, { faultModel: model, promises: [{ property: "progress", within: 2 * SECOND }] });
      const report = await runOn(topology, planOf([quick], { faults: [kill], healing }));
      expect(report.findings.map(({ kind }) => kind)).toEqual(kinds);
    }
  });

  test("a design that can be written to but does not answer reads is reported", async () => {
    const half: Script = (operation, node) =>
      node.host.incarnation > 1 && operation.op === "read" ? refused : registers(operation, node);
    const topology = scripted(half, { faultModel: model, promises: [{ property: "progress", within: 2 * SECOND }] });
    const plan = planOf([quick], { faults: [kill], healing });
    const { findings } = await runOn(topology, plan);
    expect(findings).toMatchObject([{ kind: "no-recovery", message: { id: "finding-unread" } }]);
    const short = await runOn(topology, { ...plan, limit: SECOND });
    expect(short).toMatchObject({ verdict: "unknown", findings: [], undecided: [{ id: "unknown-unread" }] });
  });

  test("keys are read one by one where several cannot be read at once", async () => {
    const lists: Script = (operation) => {
      if (operation.op !== "txn") return answered();
      if (operation.steps.length === 1) return answered([...operation.steps]);
      return { ok: false, outcome: "failed", code: "cross-shard", message: "" };
    };
    const client = clientDoing("client", [{ op: "txn", steps: ["a", "b"].map((key) => ["r", key]) }], {
      workload: "list-append",
    });
    const topology = scripted(lists, { promises: [{ property: "progress", within: 2 * SECOND }] });
    const { verdict, operations } = await runOn(topology, planOf([client], { healing }));
    expect(verdict).toBe("holds");
    expect(operations.filter(({ by, outcome }) => by === "verifier" && outcome === "ok")).toHaveLength(3);
  });

  test("a lack of progress is undecided if progress is not promised, and does not matter if nothing is healed", async () => {
    const dead: Script = () => refused;
    const nothing = scripted(dead, { promises: [] });
    expect((await runOn(nothing, planOf([quick], { healing }))).verdict).toBe("unknown");
    const promising = scripted(dead, { promises: [{ property: "progress", within: SECOND }] });
    expect((await runOn(promising, planOf([quick]))).verdict).toBe("holds");
  });

  test("the verifier writes until it succeeds, then reads every key, and the history contains all of this", async () => {
    const clients = [
      clientDoing("one", [write("a", "1"), write("b", "1"), read("never")]),
      clientDoing("two", [{ op: "increment", key: "c", delta: 1 }], { workload: "counter" }),
      clientDoing("three", [{ op: "add", key: "s", element: 1 }], { workload: "set" }),
      clientDoing("four", [{ op: "deposit", keys: ["x", "y"], amount: 3 }], { workload: "bank" }),
      clientDoing("five", [{ op: "txn", steps: [["append", "l", 1]] }], { workload: "list-append" }),
    ];
    const plan = planOf(clients, { faults: [kill], healing, topology: "single" });
    const report = await runOn(single, plan, { maxEvents: 1_000_000 });
    expect(report.verdict).toBe("holds");
    const verified = report.operations.filter(({ by, outcome }) => by === "verifier" && outcome === "ok");
    // The verifier has one process for each workload, numbered after those of the clients.
    expect(verified.map(({ process, workload, op, key }) => [process - clients.length, workload, op, key])).toEqual([
      [0, "register", "write", PROBE_KEY],
      [0, "register", "read", "a"],
      [0, "register", "read", "b"],
      [0, "register", "read", "never"],
      [1, "counter", "read-counter", "c"],
      [2, "set", "read-set", "s"],
      [3, "bank", "read-accounts", undefined],
      [4, "list-append", "txn", undefined],
    ]);
    const values = verified.map(({ value }) => value);
    expect(values.slice(1, 4)).toEqual(["1", "1", null]);
    expect(values.slice(5)).toEqual([[1], { x: 3, y: 3 }, [["r", "l", [1]]]]);
  });

  test("lost writes are found even if no client reads them again", async () => {
    const forgetful: Script = (operation, node) =>
      operation.op === "write" && operation.key === "a" ? answered() : registers(operation, node);
    const plan = planOf([clientDoing("client", [write("a", "1")])]);
    expect((await runOn(scripted(forgetful), plan)).verdict).toBe("holds");
    const { findings } = await runOn(scripted(forgetful), { ...plan, healing });
    expect(findings.map(({ kind }) => kind)).toEqual(["nonlinearizable"]);
  });

  test("the healing starts early if all clients are done", async () => {
    const plan = planOf([quick], { healing: { after: TIMEOUT, core: 5 } });
    const { time, verdict } = await runOn(scripted(registers), plan);
    expect(verdict).toBe("holds");
    expect(time).toBeLessThan(SECOND);
  });
});

test("a fault that waits for a change ignores every kind of read", async () => {
  const reads = [
    clientDoing("register", [read("k"), { op: "scan", from: "", limit: 5 }]),
    clientDoing("set", [{ op: "read-set", key: "s" }], { workload: "set" }),
    clientDoing("bank", [{ op: "read-accounts", keys: ["a"] }], { workload: "bank" }),
    clientDoing("list", [{ op: "txn", steps: [["r", "l"]] }], { workload: "list-append" }),
  ];
  const waiting = { ...planned({ kind: "kill" }, { at: 1 }), duringWrite: true };
  const fates = async (clients: Plan["clients"]) =>
    (await runOn(single, planOf(clients, { faults: [waiting] }))).faults.map(({ fate }) => fate);
  expect(await fates(reads)).toEqual(["not-due"]);
  const append = { op: "txn", steps: [["append", "l", 1]] } as const;
  // The second client only waits: a run ends when all clients are done.
  const busy = [
    clientDoing("writer", [append], { workload: "list-append" }),
    clientDoing("other", [read("k"), read("k")]),
  ];
  expect(await fates(busy)).toEqual(["fired"]);
});

test("a client gives up after its own timeout", async () => {
  const silent: Script = () => new Promise(() => undefined);
  const timeout = SECOND / 50;
  const plan = planOf([{ ...clientDoing("client", [read("k")]), patience: timeout }]);
  const { operations } = await runOn(scripted(silent), plan);
  const [operation] = operations;
  expect(operation?.error).toBe("timeout");
  expect(((operation?.returned?.time ?? 0) - (operation?.invoked ?? 0)) / timeout).toBeCloseTo(1, 1);
});

test("clients on one machine share a connection, and work at the same time", async () => {
  const topology = scripted(registers);
  let connections = 0;
  const counted: typeof topology = {
    ...topology,
    connect: (...given) => {
      connections++;
      return topology.connect(...given);
    },
  };
  const first = clientDoing("first", [write("a", "1"), read("b")]);
  const second = clientDoing("second", [write("b", "2"), read("a")]);
  const alone = await runOn(counted, planOf([first, second]));
  expect([alone.operations.length, connections]).toEqual([4, 2]);
  const { operations } = await runOn(counted, planOf([first, { ...second, machine: "first" }]));
  expect([operations.length, connections]).toEqual([4, 3]);
  const [one, other] = operations;
  expect([one?.process, other?.process]).toEqual([0, 1]);
  expect(other?.invoked).toBeLessThan(one?.completed ?? 0);
});
