import { expect, test } from "vitest";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import {
  completeTopology,
  connectCoordinator,
  connectObjectStore,
  openLog,
  openValues,
  serveCalls,
  serveMessages,
} from "../../topologies/index.ts";
import { SECOND, type Design, type DurableLog, type Host } from "../../topologies/index.ts";
import { clientDoing, planOf, read, runOn } from "../runs/support/scripted.ts";

/** Returns what a program returns in the last start of a node, which a fault hits from its second to its fourth second. */
async function resultOf(program: (host: Host) => Promise<unknown>, fault?: PlannedFault["fault"], design?: Design) {
  let result: unknown;
  const topology = completeTopology({
    services: ["coordinator", "object-store"],
    ...design,
    async serve(host) {
      host.spawn("program", async () => void (result = await program(host).catch(String)));
      return async () => ({ ok: true });
    },
  });
  const when = {
    at: 2 * SECOND,
    lasts: 2 * SECOND,
    duringWrite: false,
    on: { role: "node", choice: 0, count: 3 },
  } as const;
  const client = clientDoing("client", [read("a")], { wait: 10 * SECOND });
  await runOn(topology, planOf([client], { faults: fault ? [{ ...when, fault }] : [] }));
  return result;
}

test("a log, values and objects survive a power loss, and overlapping changes keep their order", async () => {
  const [first, last] = [
    { key: "a", value: "1", own: [7] },
    { epoch: 2, key: "a", value: null },
  ];
  const program = async (host: Host) => {
    const [log, values, store] = [
      await openLog(host),
      await openValues(host, { a: 0, b: 0, c: 0 }),
      connectObjectStore(host),
    ];
    if (host.incarnation > 1) {
      const saved = (["a", "b", "c"] as const).map((name) => values.get(name));
      return [log.entries, log.read("a", 1), log.read("a"), saved, (await store.get("a"))?.value];
    }
    await Promise.all([
      log.append([first, {}, {}]),
      log.truncate(2),
      log.append([{}]),
      log.truncate(1),
      log.append([last]),
    ]);
    return Promise.all([values.set({ a: 1 }), values.set({ b: 2 }), store.put("a", 3)]);
  };
  expect(await resultOf(program, { kind: "power-loss" })).toEqual([[first, last], "1", null, [1, 2, 0], 3]);
});

test.each(["kill", "power-loss"] as const)("a dropped prefix stays dropped after a %s", async (kind) => {
  const program = async (host: Host) => {
    const log = await openLog(host);
    if (host.incarnation > 1)
      return [log.dropped, log.length, log.entries, [1, 2, 3].map((index) => log.epochAt(index))];
    await log.append([{ epoch: 1 }, { epoch: 2 }, { epoch: 3 }, { epoch: 3 }]);
    // The truncation deletes the segment in which the drop was recorded.
    return Promise.all([log.dropPrefix(2), log.truncate(3), log.append([{ epoch: 4 }])]);
  };
  expect(await resultOf(program, { kind })).toEqual([2, 4, [{ epoch: 3 }, { epoch: 4 }], [undefined, 2, 3]]);
});

test("a log continues after a snapshot that is longer than itself", async () => {
  const program = async (host: Host) => {
    const log = await openLog(host);
    if (host.incarnation > 1) return [log.dropped, log.epochAt(9), log.entryAt(9), log.entryAt(10)];
    await log.append([{ epoch: 1 }, { epoch: 7 }]);
    return Promise.all([log.dropPrefix(1), log.reset(9, 4), log.append([{ epoch: 5 }])]);
  };
  expect(await resultOf(program, { kind: "power-loss" })).toEqual([9, 4, undefined, { epoch: 5 }]);
});

test("dropping prefixes frees the disk", async () => {
  const program = async (host: Host) => {
    const log = await openLog(host);
    for (let round = 0; round < 10; round++) {
      await log.append([{}, {}]);
      await log.dropPrefix(log.length - 1);
    }
    return (await host.fs("local").readdir("/durable-log")).length;
  };
  expect(await resultOf(program)).toBe(2);
});

test.each<[string, (log: DurableLog) => unknown]>([
  ["cannot drop 3 entries of a log that has 2; use log.reset(length, epoch)", (log) => log.dropPrefix(3)],
  ["cannot truncate a log to 0 entries, because its first 1 were dropped", (log) => log.truncate(0)],
  ["log.read needs all entries, but a prefix was dropped", (log) => log.read("a")],
  ["takes a whole number as the epoch, not undefined", (log) => log.reset(5, undefined as never)],
])("a log with a dropped prefix refuses a mistake: %s", async (message, mistake) => {
  const program = async (host: Host) => {
    const log = await openLog(host);
    await log.append([{ key: "a", value: "1" }, {}]);
    await log.dropPrefix(1);
    return mistake(log);
  };
  expect(await resultOf(program)).toContain(message);
});

test("values that are larger than the first buffer for reading them survive a restart", async () => {
  const snapshot = "0123456789".repeat(15_000);
  const program = async (host: Host) => {
    const values = await openValues(host, { snapshot: "" });
    return host.incarnation > 1 ? values.get("snapshot") : values.set({ snapshot });
  };
  expect(await resultOf(program, { kind: "kill" })).toBe(snapshot);
});

test("undefined is refused as a value, because it would not survive a restart", async () => {
  const program = async (host: Host) =>
    (await openValues<{ vote: unknown }>(host, { vote: 1 })).set({ vote: undefined });
  expect(await resultOf(program)).toContain("'vote': use null");
});

test.each([
  ["the coordinator notices", connectCoordinator, false],
  ["the object store overlooks", connectObjectStore, true],
])("a put needs the right version, and %s that a key was deleted and put again", async (_, connect, overlooks) => {
  const program = async (host: Host) => {
    const service = await connect(host);
    const version = Number(await service.put("a", 1, { ifVersion: 0 }));
    const puts = [await service.put("a", 2, { ifVersion: 0 }), await service.put("a", 2, { ifVersion: version + 1 })];
    await service.delete("a");
    puts.push(await service.put("a", 1, { ifVersion: 0 }), await service.put("a", 2, { ifVersion: version }));
    return puts.map(Boolean);
  };
  expect(await resultOf(program)).toEqual([false, false, true, overlooks]);
});

test("a partition ends a session with its ephemeral keys, and the node gets a new one afterwards", async () => {
  const program = async (host: Host) => {
    const coordinator = await connectCoordinator(host);
    const keysAfter = async (seconds: number) => {
      await host.clock.sleep(seconds * SECOND);
      return (await coordinator.list("k"))?.map(({ key }) => key).join();
    };
    for (const key of ["k2", "k1", "other"]) await coordinator.put(key, 1, { ephemeral: key === "k1" });
    return [
      await keysAfter(1.5),
      await keysAfter(1),
      await keysAfter(3),
      await coordinator.put("k1", 1, { ephemeral: true }),
    ];
  };
  expect(await resultOf(program, { kind: "partition", shape: "from-nodes" })).toEqual(["k1,k2", undefined, "k2", 4]);
});

test("a service that the design has not asked for is an error, and no timeout", async () => {
  expect(await resultOf(connectCoordinator, undefined, { services: [] })).toContain("nor in the design's 'services'");
});

test.each([connectCoordinator, connectObjectStore])(
  "a conditional delete spares a key that has changed",
  async (connect) => {
    const program = async (host: Host) => {
      const service = await connect(host);
      const results = [];
      for (const version of [await service.put("a", 1), await service.put("a", 2)])
        results.push(await service.delete("a", { ifVersion: Number(version) }), (await service.get("a"))?.value);
      return results;
    };
    expect(await resultOf(program)).toEqual([false, 2, true, null]);
  },
);

test("keys are listed in the order of their bytes", async () => {
  const program = async (host: Host) => {
    const store = connectObjectStore(host);
    for (const key of ["😀", "～"]) await store.put(key, 1);
    return (await store.list(""))?.map(({ key }) => key);
  };
  expect(await resultOf(program)).toEqual(["～", "😀"]);
});

test.each(["get", "put", "delete", "list"] as const)("%s refuses an option that it does not know", async (name) => {
  const program = async (host: Host): Promise<unknown> =>
    Reflect.apply(connectObjectStore(host)[name], undefined, ["a", { limit: 1 }, { limit: 1 }]);
  expect(await resultOf(program)).toMatch(/TypeError: \w+ (has|takes) no option/);
});

test("a session that may end late outlives a partition that is longer than its timeout", async () => {
  const program = async (host: Host) => {
    const coordinator = await connectCoordinator(host, SECOND, { lateBy: 1000 * SECOND });
    await coordinator.put("lock", 1, { ephemeral: true });
    await host.clock.sleep(7 * SECOND);
    return (await coordinator.get("lock"))?.value;
  };
  expect(await resultOf(program, { kind: "partition", shape: "from-nodes" })).toBe(1);
});

test("a quorum has the first replies, and fails if too few arrive in time", async () => {
  const program = async (host: Host) => {
    const delays = [3, 0.2, 0.1, 3, 0.2, 0.1];
    const call = serveCalls(host, {
      async Wait() {
        const delay = Number(delays.shift());
        await host.clock.sleep(delay * SECOND);
        return delay;
      },
    });
    const ask = (count: number) => call.quorum([host.name, host.name, host.name], count, "Wait", undefined);
    return [await ask(2), await ask(3)];
  };
  expect(await resultOf(program)).toEqual([[0.1, 0.2].map((reply) => ({ from: "node-1", reply })), undefined]);
});

test("a refusal does not count towards a quorum if the caller says so", async () => {
  const program = async (host: Host) => {
    let calls = 0;
    const call = serveCalls(host, { Vote: () => calls++ % 3 !== 0 });
    const nodes = [host.name, host.name, host.name];
    const ask = (count: number, options: object) => call.quorum(nodes, count, "Vote", undefined, options);
    const counts = (reply: boolean) => reply;
    const answers = [await ask(2, { counts }), await ask(3, { counts }), await ask(3, {})];
    return [
      ...answers.map((replies) => replies?.map(({ reply }) => reply).sort()),
      await ask(1, { count: counts }).catch(String),
    ];
  };
  expect(await resultOf(program)).toEqual([
    [true, true],
    undefined,
    [false, true, true],
    expect.stringContaining("'counts'"),
  ]);
});

test.each([10, 100_000])("a message of %i bytes reaches its handler", async (length) => {
  const program = (host: Host) =>
    new Promise((resolve) => {
      const send = serveMessages(host, { Note: (text: string, from: string) => resolve([text.length, from]) });
      send(host.name, "Note", "x".repeat(length));
    });
  expect(await resultOf(program)).toEqual([length, "node-1"]);
});

test("a design that forgets to return its answer is told which operation lacks one", async () => {
  const topology = completeTopology({ serve: async () => async () => {} });
  const { findings } = await runOn(topology, planOf([clientDoing("client", [read("a")])]));
  expect(JSON.stringify(findings)).toContain("the answer to 'read' is missing");
});
