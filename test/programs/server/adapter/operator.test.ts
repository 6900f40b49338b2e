// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND } from "../../../../host/time.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import type { Operator, ServerOptions } from "../../../../programs/server/index.ts";
import type { PlannedFault } from "../../../../runs/faults/fault.ts";
import { fitToDesign } from "../../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import type { ClientStep, Plan } from "../../../../runs/plans/plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { RetainedTrace } from "../../../../sim/trace.ts";
import { designOf, fault, run, storeSource } from "../../node/hosted/support.ts";

/** The store logs what it was started with. */
const SHOWS_START = storeSource({
  start: `console.log([...process.argv.slice(2), process.env.MODE, ...fs.readdirSync("/data")].join(" ").trim());
    fs.rmSync("/data/signal", { force: true })`,
});

function operate(
  options: Partial<ServerOptions>,
  faults: PlannedFault[] = [],
  changes: Partial<Plan> = {},
  source = SHOWS_START,
) {
  return run(designOf(source, options), faults, 1, new RetainedTrace(), { onCall: { reaction: 0 }, ...changes });
}

test("the operator asks over the network, and gets nothing from a node that is cut off", async () => {
  const seen: unknown[] = [];
  async function operator({ ask, sleep }: Operator): Promise<void> {
    for (const pause of [50, 100]) {
      await sleep(pause);
      seen.push(await ask("n0", async ({ http }) => (await http("GET", "/k1")).status, 50));
    }
  }
  await operate({ operator }, [fault(100, 200, { kind: "partition", shape: "isolate" })]);
  expect(seen).toEqual([200, undefined]);
});

test("a restart changes arguments and variables for good, and writes a file of the disk once", async () => {
  const changes = { args: ["follow"], env: { MODE: "quiet" }, files: { signal: "" } };
  const { log, verdict } = await operate(
    { args: ["lead"], operator: ({ sleep, restart }) => sleep(50).then(() => restart("n0", changes)) },
    [fault(200, 10, { kind: "kill" })],
  );
  expect(log).toEqual(["lead  log", "follow quiet log signal", "follow quiet log"]);
  expect(verdict).toBe("holds");
});

test("a node that the operator has stopped stays stopped after its fault and the healing, which is no finding", async () => {
  const { log, verdict, events } = await operate(
    { nodes: 2, clients: ["n0"], operator: ({ sleep, kill }) => sleep(100).then(() => kill("n1")) },
    [fault(50, 100, { kind: "power-loss" })],
  );
  expect(log).toHaveLength(3);
  expect(events).toContainEqual({ kind: "start-withheld" });
  expect(verdict).toBe("holds");
});

test.each<[string, Partial<ServerOptions>, string]>([
  ["every node", {}, "no-recovery"],
  ["the only node that has a write", { nodes: 2 }, "lost-write"],
])("an operator that stops %s for good does not pass", async (_what, options, finding) => {
  const operation = { op: "write", key: "k", value: "v", bytes: 8 } as const;
  const steps: ClientStep[] = [
    { wait: 0, operation, target: { role: "primary", choice: 0, via: 0 } },
    { wait: 200 * MILLISECOND, operation: { op: "read", key: "other" } },
  ];
  const { kinds } = await operate(
    { ...options, operator: ({ sleep, kill }) => sleep(100).then(() => kill("n0")) },
    [],
    {
      clients: [{ name: "client", workload: "register", steps }],
    },
  );
  expect(kinds).toContain(finding);
});

test.each([
  ["before", 40],
  ["during", 70],
])("a restart waits for the end of a power loss that comes %s its shutdown", async (_when, at) => {
  const source = storeSource({ start: 'process.on("SIGTERM", () => setTimeout(process.exit, 50))' });
  const { verdict, events } = await operate(
    {
      gracefulStop: true,
      operator: ({ sleep, restart, report }) =>
        sleep(50).then(async () => {
          await restart("n0");
          await sleep(100);
          report("the power is still off");
        }),
    },
    [fault(at, 200, { kind: "power-loss" })],
    {},
    source,
  );
  const order = events.map(({ kind }) => kind).filter((kind) => kind === "node-ready" || kind === "operator-reported");
  expect(order).toEqual(["node-ready", "operator-reported", "node-ready"]);
  expect(verdict).toBe("holds");
});

test("an action that the healing overtakes still starts the node that it has stopped gracefully", async () => {
  async function maintain(id: string, { stop, sleep, restart }: Operator): Promise<void> {
    await stop(id);
    await sleep(3000);
    await restart(id);
  }
  const { verdict, events } = await operate({ actions: { maintain }, gracefulStop: true }, [
    fault(100, 0, { kind: "operator", action: "maintain" }),
  ]);
  expect(events).toContainEqual({ kind: "host-stopped" });
  expect(verdict).toBe("holds");
});

test("actions share their state, and one that returns false does not count as performed", async () => {
  const once = (id: string, { state }: Operator) => Promise.resolve(state[id] === undefined && (state[id] = true));
  const steps = [50, 100].map((at) => fault(at, 0, { kind: "operator", action: "once" }));
  const { faults } = await operate({ actions: { once } }, steps);
  expect(faults.map(({ fate }) => fate)).toEqual(["fired", "vain"]);
});

test.each<[Partial<ServerOptions>, string]>([
  [{ operator: () => Promise.reject(new Error("oops")) }, "the adapter's 'operator' threw Error: oops"],
  [{ operator: ({ kill }) => kill("n9").catch(() => undefined) }, 'kill got "n9", but the nodes are n0'],
  [{ operator: ({ restart }) => restart("n0", { args: "-v" as never }) }, "'args' must be a list of strings"],
  [{ operator: ({ sleep }) => sleep(100 * MILLISECOND) }, "sleep takes milliseconds"],
  [{ removeAtStart: ["../etc/pid"] }, "which is not below /data"],
  [{ removeAtStart: [{ folder: "..", when: () => true }] }, "which is not below /data"],
  [{ nodes: 2, leads: () => ({ epoch: "2" as never }) }, "its epoch must be a whole number"],
])("a mistake in %o is the adapter's", async (options, words) => {
  const { failure, verdict } = await operate(options);
  expect(failure?.message).toContain(words);
  expect(verdict).not.toBe("violated");
});

test("a stale lock is removed before each start", async () => {
  const source = storeSource({ start: 'fs.mkdirSync("/data/lock"); fs.writeFileSync("/data/lock/pid", "1")' });
  const { verdict } = await operate({ removeAtStart: ["lock"] }, [fault(50, 10, { kind: "kill" })], {}, source);
  expect(verdict).toBe("holds");
});

test("a condition removes the empty file, and leaves the full one and a folder", async () => {
  const source = storeSource({
    start: `console.log(fs.readdirSync("/data").sort().join(" "));
      fs.mkdirSync("/data/part.0", { recursive: true });
      fs.writeFileSync("/data/part.1", "data");
      fs.writeFileSync("/data/part.2", "")`,
  });
  const options: Partial<ServerOptions> = {
    removeAtStart: [
      { folder: "missing", when: () => true },
      { folder: ".", when: ({ name, size }) => name.startsWith("part.") && size === 0 },
    ],
  };
  const { log } = await operate(options, [fault(50, 10, { kind: "kill" })], {}, source);
  expect(log.at(-1)).toBe("log part.0 part.1");
});

test("an async condition is refused, because its promise would select every file", async () => {
  const removeAtStart = [{ folder: ".", when: () => Promise.resolve(false) as never }];
  const { failure } = await operate({ removeAtStart }, [fault(50, 10, { kind: "kill" })]);
  expect(failure?.message).toContain("it must be true or false");
});

test("the operator also runs in a scenario that has nobody on call", () => {
  const design = checkedTopology("store", designOf(SHOWS_START, { operator: () => Promise.resolve() }));
  expect(drawPlan(fitToDesign(scenarios.get("register"), design), "store", 1).onCall).toBeDefined();
});

test.each([
  ["the successor", "stale reads", 1, 0],
  ["the deposed primary", "all lost", 0, 8],
])("writes that only %s has are %s", async (_node, _result, via, lost) => {
  const steps = Array.from({ length: 8 }, (_, key): ClientStep => ({
    wait: 0,
    operation: { op: "write", key: `k${key}`, value: `v${key}`, bytes: 8 },
    target: { role: "primary", choice: 0, via },
  }));
  const { kinds } = await operate(
    { nodes: 2, args: ({ id }) => [id], leads: (line) => line.startsWith("n0") || { epoch: 2 } },
    [],
    { clients: [{ name: "client", workload: "register", steps }] },
  );
  expect(kinds).toContain("nonlinearizable");
  expect(kinds.filter((kind) => kind === "lost-write")).toHaveLength(lost);
});
