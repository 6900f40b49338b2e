// @module-tag posix
import { expect, test, vi } from "vitest";
import { simulate, type Sim, type SimulateOptions } from "../../../programs/node/index.ts";
import { simulateSettingsOf } from "../../../programs/node/options.ts";
import { failureOf, REGISTER, script, valueIn } from "./support/programs.ts";

const put = (value: number) =>
  fetch(`http://db/${value}`, { method: "PUT", headers: { connection: "close" }, signal: AbortSignal.timeout(500) });
const get = async (): Promise<unknown> => (await fetch("http://db/", { signal: AbortSignal.timeout(500) })).json();
const careless = () => ({ db: { ...script(REGISTER), env: { CARELESS: "1" } } });

async function survivesFaults(sim: Sim): Promise<void> {
  sim.partition("db", "test");
  sim.heal();
  await put(7);
  sim.kill("db");
  await sim.restart("db");
  sim.powerLoss("db");
  await sim.restart("db");
  sim.resetConnections("test");
  expect(await get()).toBe(7);
}

test(
  "a failure names the seed, the one fault that matters, and what happened, and repeats alone",
  { tags: ["slow"] },
  async () => {
    const options = { nodes: careless() };
    const { message, seed, cause } = await failureOf(simulate(options, survivesFaults));
    expect(message).toMatch(
      /^Seed \d+ fails: expected null to be 7.*\n +at test\/programs\/node\/simulate.test.ts:\d+\n/,
    );
    expect(message).toMatch(/Faults that matter \(1 of 4\):\n +[\d.]+ ms {2}power loss of db\n\n/);
    expect(message).toMatch(
      /test → db +PUT \/7\n.*db → test +200 OK 7\n[^]*fault +power loss of db\n[^]*db → test +200 OK null/,
    );
    expect(message).toContain(`FAULTLINE_SEED=${seed}`);
    expect(cause).toHaveProperty("name", "AssertionError");
    vi.stubEnv("FAULTLINE_SEED", String(seed));
    const again = await failureOf(simulate({ ...options, seed: seed + 1 }, survivesFaults)).finally(() =>
      vi.unstubAllEnvs(),
    );
    expect(again.message).toBe(message);
  },
);

test("a failure says when it needs no fault, and when the tries were too few to know", { tags: ["slow"] }, async () => {
  const fails = (sim: Sim) => {
    sim.drop("db", "test");
    expect.fail("always");
  };
  const nodes = careless();
  expect((await failureOf(simulate({ nodes }, fails))).message).toMatch(
    /Without its faults, the test fails with the same error[^]*fault +drop db → test/,
  );
  const drawn = (sim: Sim) => sim.randomFaults({ duration: 10 }).then(() => expect.fail("always"));
  expect((await failureOf(simulate({ nodes }, drawn))).message).toContain("It fails without any fault too");
  expect((await failureOf(simulate({ nodes, tries: 0 }, fails))).message).toContain("Faults that may matter");
});

async function staysLinearizable(sim: Sim): Promise<void> {
  const faults = sim.randomFaults({ duration: 4000, count: 4 });
  for (let value = 1; value <= 6; value++) {
    await sim.record({ f: "write", value }, () => put(value));
    await sim.sleep(600);
    await sim.record({ f: "read" }, get);
  }
  await faults;
  await sim.record({ f: "read" }, get);
  sim.check("register");
}

test(
  "under drawn faults, a model accepts a store that syncs and rejects one that does not",
  { tags: ["slow"] },
  async () => {
    const { fingerprints, faults } = await simulate({ seeds: 8, nodes: { db: script(REGISTER) } }, staysLinearizable);
    expect([new Set(fingerprints).size, faults > 16]).toEqual([8, true]);
    const { message } = await failureOf(simulate({ nodes: careless() }, staysLinearizable));
    expect(message).toMatch(/breaks the model register\n.*cannot be right/);
    expect(message).toMatch(/Faults that matter \(1 of \d\):\n.*power loss of db/);
  },
);

test("operations get the values and outcomes that the models expect", async () => {
  const refused = () => Promise.reject(new Error("refused"));
  const history = await valueIn(async (sim) => {
    await sim.record({ f: "write", key: "k", value: 1 }, () => "ignored");
    await sim.record({ f: "cas", key: "k", value: [2, 3] }, () => false);
    await sim.record({ f: "write", key: "k", value: 4, failed: () => true }, refused);
    await Promise.all([
      sim.record({ f: "write", key: "k", value: 5 }, refused),
      sim.record({ f: "read", key: "other" }, () => undefined),
    ]);
    return sim.history
      .filter(({ type }) => type !== "invoke")
      .map(({ process, type, value }) => [process, type, value]);
  });
  expect(history).toEqual([
    [0, "ok", 1],
    [0, "fail", [2, 3]],
    [0, "fail", 4],
    [0, "info", 5],
    [1, "ok", null],
  ]);
});

test.for<[string, string, unknown[], string]>([
  ["counter", "add", [1, 2, 3], "valid"],
  ["counter", "add", [1, 2, 2], "breaks the model"],
  ["counter", "add", [1, NaN], "not NaN"],
  ["mutex", "acquire", [true, false], "valid"],
  ["mutex", "acquire", [true, true], "breaks the model"],
  ["register", "read", [{ within: new Map() }], "not Map(0)"],
])("results are read as in a file: %s, %s returns %o", async ([model, f, answers, verdict]) => {
  const judged = valueIn(async (sim) => {
    for (const answer of answers) await sim.record(f === "add" ? { f, value: 1 } : { f }, () => answer);
    sim.check(model, model === "mutex" ? {} : { results: "check" });
  });
  expect(await judged.then(() => "valid", String)).toContain(verdict);
});

test(
  "transactions are judged too, and a history in which nothing succeeded is no pass",
  { tags: ["slow"] },
  async () => {
    const losesAppend = async (sim: Sim) => {
      await sim.record({ f: "txn", value: [["append", "x", 1]] }, () => [["append", "x", 1]]);
      await sim.record({ f: "txn", value: [["r", "x", null]] }, () => [["r", "x", []]]);
      sim.check("list-append");
    };
    expect((await failureOf(valueIn(losesAppend))).message).toContain("breaks the model list-append");
    const neverAnswered = (sim: Sim) =>
      sim.record({ f: "read" }, () => fetch("http://test/")).then(() => sim.check("register"));
    expect((await failureOf(valueIn(neverAnswered))).message).toContain("cannot judge the history");
  },
);

test("operations that nothing has judged are no pass", async () => {
  const read = (sim: Sim) => sim.record({ f: "read" }, () => null);
  expect((await failureOf(valueIn(read))).message).toContain("nothing has judged the recorded operations");
  const checksEarly = (sim: Sim) => read(sim).then(() => Promise.all([read(sim), sim.check("register")]));
  expect((await failureOf(valueIn(checksEarly))).message).toContain("that went on after sim.check()");
  expect(await valueIn((sim) => read(sim).then(() => sim.history.length))).toBe(2);
});

test("a write that fails in every seed is no pass, unless a read has seen it", async () => {
  const writes = (found: (sim: Sim) => number | null) =>
    simulate({ nodes: {}, seeds: 3 }, async (sim) => {
      await sim.record({ f: "write", value: 1 }, () => Promise.reject(new Error("404")));
      await sim.record({ f: "read" }, () => found(sim));
      sim.check("register");
    });
  expect((await failureOf(writes(() => null))).message).toMatch(/^Nothing was tested: in no seed did a write .*404$/);
  expect((await writes(({ seed }) => (seed === 2 ? 1 : null))).fingerprints).toHaveLength(3);
});

test("a history in which every write was refused, or none was recorded, is no pass", async () => {
  const reads = (sim: Sim) => sim.record({ f: "read" }, () => null).then(() => sim.check("register"));
  const refused = (sim: Sim) =>
    sim
      .record({ f: "write", value: 1, failed: () => true }, () => Promise.reject(new Error("403")))
      .then(() => reads(sim));
  for (const run of [reads, refused]) expect((await failureOf(valueIn(run))).message).toMatch(/^Nothing was tested/);
});

test("a history whose reads follow a write in no seed is no pass", async () => {
  const readsFirst = async (sim: Sim): Promise<void> => {
    await sim.record({ f: "read" }, () => null);
    await sim.record({ f: "write", value: 1 }, () => null);
    sim.check("register");
  };
  expect((await failureOf(valueIn(readsFirst))).message).toMatch(/^Nothing was tested: in every seed/);
});

test("a history whose reads all came before the first fault is no pass", async () => {
  const readsEarly = async (sim: Sim): Promise<void> => {
    await sim.record({ f: "write", value: 1 }, () => undefined);
    await sim.record({ f: "read" }, () => 1);
    sim.powerLoss("a");
    await sim.restart("a");
    sim.check("register");
  };
  const { message } = await failureOf(valueIn(readsEarly, { nodes: { a: script("setInterval(() => {}, 1000)") } }));
  expect(message).toMatch(/^Nothing was tested: in no seed was anything read after a fault/);
});

test("a test that ends before its drawn faults is no pass", async () => {
  const forgets = (sim: Sim) => void sim.randomFaults({ duration: 30_000 });
  const { message } = await failureOf(valueIn(forgets, { nodes: careless() }));
  expect(message).toContain("await sim.randomFaults()");
});

test("a signal ends a run that is under way, and gives the globals back at once", async () => {
  const [RealDate, controller] = [Date, new AbortController()];
  let turns = 0;
  const endless = valueIn(
    async (sim) => {
      for (; ; turns++) await sim.sleep(0);
    },
    { signal: controller.signal },
  );
  await vi.waitUntil(() => turns > 0, { interval: 1, timeout: 60_000 });
  expect(Date).not.toBe(RealDate);
  controller.abort(new Error("timed out"));
  expect(Date).toBe(RealDate);
  vi.stubGlobal("ofNextTest", 1);
  await expect(endless).rejects.toThrow("timed out");
  expect(globalThis).toHaveProperty("ofNextTest");
  vi.unstubAllGlobals();
});

test("under vitest, the signal is that of the test", ({ signal }) => {
  expect(simulateSettingsOf({ nodes: {} }, import.meta.filename).signal).toBe(signal);
});

test("a test that cannot end, or takes too long, fails", { tags: ["slow"] }, async () => {
  expect((await failureOf(valueIn(() => new Promise(() => undefined)))).message).toContain("will never happen");
  expect((await failureOf(valueIn((sim) => sim.sleep(2000), { timeLimit: 1000 }))).message).toContain(
    "has not ended after 1000",
  );
});

test(
  "simulations that are started together run one after the other, also under fake timers",
  { tags: ["slow"] },
  async () => {
    vi.useFakeTimers();
    const waits = [1000, 2000].map((time) => valueIn((sim) => sim.sleep(time).then(() => new Date().getUTCSeconds())));
    expect(await Promise.all(waits).finally(() => vi.useRealTimers())).toEqual([1, 2]);
  },
);

test.each([
  [{ node: {} }, "has no option 'node'; did you mean 'nodes'?"],
  [{ nodes: {}, seeds: 0 }, "seeds must be a whole number from 1, not 0"],
  [{ nodes: {}, network: "wan" }, "network must be one of region, rack, cross-region, not 'wan'"],
  [{ nodes: { test: { file: "a.js" } } }, `a node's name must be a host name in lower case other than "test"`],
  [{ nodes: {}, signal: 1 }, "signal must be an AbortSignal, not 1"],
  [{ nodes: {}, modules: { pg: null } }, "modules.pg must be a path or a URL, not null"],
  [{ nodes: { a: { file: "a.js", cwd: "./missing" } } }, "nodes.a.cwd must be a folder, not './missing'"],
  [{ nodes: { a: "a.js" } }, "nodes.a must be an object with file, not 'a.js'"],
  [{ nodes: { a: { file: "a.js", env: { PORT: 80 } } } }, "nodes.a.env must be an object of strings, not { PORT: 80 }"],
  [{ nodes: { a: { file: "a.js" } } }, `nodes.a.file: there is no file ${import.meta.dirname}/a.js`],
])("the options %j are refused", async (options, reason) => {
  await expect(simulate(options as SimulateOptions, () => undefined)).rejects.toThrow(reason);
});

test.each<[(sim: Sim) => unknown, string]>([
  [(sim) => sim.kill("bd"), 'there is no node "bd", only db, test'],
  [(sim) => sim.partition("db", "db"), "a partition must be groups of different machines"],
  [(sim) => sim.randomFaults({ duration: 1, kinds: [] }), "kinds must be some of kill, powerLoss"],
  [(sim) => sim.check("registr"), "the model must be one of register, cas-register"],
])("a wrong call in the test is explained: %#", async (call, reason) => {
  expect((await failureOf(valueIn(call, { nodes: { db: script("") } }))).message).toContain(reason);
});
