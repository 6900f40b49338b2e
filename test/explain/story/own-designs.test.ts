import { expect, test } from "vitest";
import { openDatabase } from "../../../engine/open.ts";
import { Codec } from "../../../host/codec.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { render } from "../../../messages/render.ts";
import { type Story } from "../../../explain/story/story.ts";
import { storyOfRun } from "../../../explain/story/story-of-run.ts";
import { word } from "../../../explain/story/words/word.ts";
import { messageOf } from "../../../explain/wording/record-message.ts";
import { openLog } from "../../../topologies/blocks/log.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import { completeTopology, type Design, type OperationHandler } from "../../../topologies/definition/design.ts";
import { OperationExecutor } from "../../../topologies/operations/operation-executor.ts";
import { pattern, saying } from "../../support/saying.ts";
import { listFacts, planOf, textOf, told } from "./told.ts";
import { timeInStory } from "../../../terminal/print-story.ts";
import { findFact } from "./find-fact.ts";

type Result = Awaited<ReturnType<OperationHandler>>;
type Serve = (...settings: Parameters<NonNullable<Design["serve"]>>) => OperationHandler | Promise<OperationHandler>;

const storing: Serve = async (host, { engine }) => {
  const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: engine });
  const executor = new OperationExecutor(host, database, "/db");
  return (operation) => executor.execute(operation);
};

const remembering: Serve = (host) => {
  const [cache, caller] = [new Map<string, Result>(), new NodeCaller(host)];
  return async (operation) => {
    const { key } = operation as { key: string };
    if (!cache.has(key)) cache.set(key, { ok: true, value: (await caller.execute("node-1", operation)).value });
    return cache.get(key) as Result;
  };
};

/** Tells a run without faults on two nodes, of which the second answers reads. */
async function toldOf(first: Serve, second: Serve, kind: string, more: Partial<Design> = {}) {
  const topology = completeTopology({
    operations: ["read", "write", "delete"],
    place: () => ({ nodes: ["node-1", "node-2"].map((name) => ({ name, mounts: ["local"] })), sharedDisk: "storage" }),
    route: ({ op }) => (op === "read" ? "node-2" : "node-1"),
    serve: (host, config) => (host.name === "node-1" ? first : second)(host, config),
    ...more,
  });
  const plan = { ...planOf("register", "raft:read-index", 1), topology: topology.id, faults: [] };
  return { ...(await told(plan, kind, topology)), topology, plan };
}

test("a cache is not said to read the primary's files because the cluster has a shared disk", async () => {
  const { story } = await toldOf(storing, remembering, "nonlinearizable");
  expect(listFacts(story)).toContainEqual(
    expect.objectContaining({ kind: "shown-without", host: "node-2", state: "unstored" }),
  );
  expect(textOf(story, "zh-CN")).not.toMatch(/文件|MANIFEST/);
  expect(story.steps.map(({ time }) => timeInStory(story.steps, time)).join("|")).toMatch(/^(−[\d.]+ ms\|)+0 ms$/);
});

test("a node is not said to lack a value that is nested in an entry of its log", async () => {
  const nesting: Serve = async (host, config) => {
    const [log, read] = [await openLog(host), await remembering(host, config)];
    const caller = new NodeCaller(host);
    return async (operation) => {
      const { value } = await caller.execute("node-1", operation);
      await log.append([{ partition: (operation as { key: string }).key, state: { mutation: { value } } }]);
      return read(operation);
    };
  };
  const { story } = await toldOf(storing, nesting, "nonlinearizable");
  expect(story.copies).toBeUndefined();
  expect(listFacts(story)).not.toContainEqual(expect.objectContaining({ state: "unstored" }));
});

test("an outdated read is told in plain words, also if the trace shows no stores", async () => {
  const inMemory: Serve = () => {
    const values = new Map<string, Uint8Array | undefined>();
    return (operation) => {
      const { op, key, value } = operation as { op: string; key: string; value?: Uint8Array };
      if (op !== "read") values.set(key, value);
      return Promise.resolve({ ok: true, value: op === "read" ? values.get(key) : undefined });
    };
  };
  const { story } = await toldOf(inMemory, remembering, "nonlinearizable");
  expect(story).toMatchObject({ explained: false, why: { kind: "seen-stale", host: "node-2" } });
});

test(
  "a refused write that a read returns is named as the cause, also if the trace shows no stores",
  { tags: ["slow"] },
  async () => {
    const refusing: Serve = () => {
      const values = new Map<string, string | undefined>();
      return (operation) => {
        const { op, key, value } = operation as { op: string; key: string; value?: string };
        if (op === "read") return Promise.resolve({ ok: true, value: values.get(key) ?? null });
        values.set(key, value);
        return Promise.resolve({ ok: false, outcome: "failed", code: "busy", message: "" });
      };
    };
    const { story } = await toldOf(refusing, refusing, "foreign-value", { route: () => "node-1" });
    expect([story.title.id, story.why.kind]).toEqual(["story-title-refused-but-stored", "why-refused-but-read"]);
  },
);

/** Stores a record for each change, but goes on answering with a key's last value after its deletion. */
const ignoringDeletions =
  (mark: Uint8Array): Serve =>
  async (host, { engine }) => {
    const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: engine });
    const [codec, values] = [new Codec(), new Map<string, string>()];
    return async (operation) => {
      const { op, key, value } = operation as { op: string; key: string; value?: string };
      if (op === "read") return { ok: true, value: values.get(key) ?? null };
      await database.put(encodeUtf8(key), op === "delete" ? mark : codec.encode({ value, version: 1 }));
      if (op === "write") values.set(key, value);
      return { ok: true };
    };
  };

test.each([
  ["MessagePack", new Codec().encode({ value: null, version: 2 })],
  ["JSON", encodeUtf8('{"version":2,"value":null}')],
])("a record in %s whose value is null is told as a deletion", { tags: ["slow"] }, async (_, mark) => {
  const { story } = await toldOf(ignoringDeletions(mark), storing, "nonlinearizable", { route: () => "node-1" });
  const holders = findFact(listFacts(story), "holders");
  expect(holders).toMatchObject({ when: "acknowledged", change: { value: "nothing" } });
  expect(holders.groups[0]).toMatchObject({ hosts: ["node-1"] });
  expect(holders.groups[0].state).not.toBe("unstored");
});

test(
  "a deletion is not said to be unapplied if the node has stored a record that cannot be read",
  { tags: ["slow"] },
  async () => {
    const serve = ignoringDeletions(encodeUtf8("\0gone"));
    const { story, text } = await toldOf(serve, storing, "nonlinearizable", { route: () => "node-1" });
    expect(text).toMatch(/delete k\d+/);
    expect(story.why.kind).not.toBe("why-never-stored");
  },
);

test(
  "a value that was shown too early is followed, and not a write that it had replaced",
  { tags: ["slow"] },
  async () => {
    const topology = completeTopology({
      operations: ["read", "write"],
      route: () => "node-1",
      // Every other read returns the newest value, and the rest the one that was acknowledged last.
      async serve(host, config) {
        const [execute, acknowledged] = [await storing(host, config), new Map<string, string>()];
        let reads = 0;
        return async (operation, ...rest) => {
          const { op, key, value } = operation as { op: string; key: string; value?: string };
          if (op === "read" && ++reads % 2 === 0) return { ok: true, value: acknowledged.get(key) ?? null };
          const result = await execute(operation, ...rest);
          if (op === "write") await host.clock.sleep(20 * MILLISECOND).then(() => acknowledged.set(key, value));
          return result;
        };
      },
    });
    for (const seed of [1, 2, 3, 4]) {
      const plan = { ...planOf("hot-key", "raft:read-index", seed), topology: topology.id, faults: [] };
      const { story, text } = await told(plan, "nonlinearizable", topology);
      const { value } = findFact(listFacts(story), "has-copy").change;
      expect(text).toMatch(saying("event-client-found", { op: "read", key: "k00", value }));
    }
  },
);

test("late answers are not told as none, and two primaries not as a conflict", { tags: ["slow"] }, async () => {
  const refusal = { ok: false, outcome: "failed", code: "database-failed", message: "" } as const;
  const refusing: Serve = (host) => () => host.clock.sleep(30 * MILLISECOND).then(() => refusal);
  const asking: Serve = (host) => {
    const caller = new NodeCaller(host);
    return (operation) => caller.execute("node-1", operation).catch(() => refusal);
  };
  const promises = [{ property: "progress", within: 2 * SECOND }] as const;
  const { story, text } = await toldOf(refusing, asking, "no-recovery", { promises, route: () => "node-2" });
  const facts = listFacts(story);
  const refused = { kind: "asks", host: "node-2", to: "node-1", answer: { data: { outcome: "refused" } } };
  const requests = ["read", "write"].map((aboutType) => ({ ...refused, request: { data: { aboutType } } }));
  expect(facts.filter(({ kind }) => kind === "asks")).toMatchObject(requests);
  expect(facts.map(({ kind }) => kind)).not.toContain("role-shared");
  expect(text).not.toMatch(saying("picture-code-no-answer"));
  expect(textOf(story, "zh-CN")).not.toMatch(/没有响应|没有再收到|同时是主节点/);
});

test(
  "an exception is a story of its own, with the request that led to it and its line",
  { tags: ["slow"] },
  async () => {
    const throwing: Serve = () => () => Promise.reject(new TypeError("no such row"));
    const { topology, plan, report, trace, story, text } = await toldOf(storing, throwing, "node-crashed");
    expect(story.title.id).toBe("story-title-node-crashed");
    expect(text).toMatch(
      pattern`node-2: ${saying("trace-message-delivered", { message: /read.*/ })}[^]*TypeError: no such row`,
    );
    expect(story.explained).toBe(true);
    const crash = report.findings.find(({ kind }) => kind === "node-crashed");
    const traced = { topology, plan, report, trace, thrownAt: "/new (2)/design.mjs:7:1" };
    const { why } = (await storyOfRun(traced, crash, { drain: new NodeDrain() })) as Story;
    for (const language of ["en", "zh-CN"] as const) expect(render(word(why), language)).toContain(traced.thrownAt);
  },
);

test("events that differ are not counted as one that repeats", { tags: ["slow"] }, async () => {
  const refusal = { ok: false, outcome: "failed", code: "database-failed", message: "" } as const;
  const refusing: Serve = (host) => {
    let entry = 0;
    return () => {
      host.trace({ kind: "entry-failed", entry: ++entry });
      return host.clock.sleep(30 * MILLISECOND).then(() => refusal);
    };
  };
  const promises = [{ property: "progress", within: 2 * SECOND }] as const;
  const { story } = await toldOf(refusing, refusing, "no-recovery", { promises });
  const loops = listFacts(story).filter((fact) => fact.kind === "times" && fact.event.data.kind === "entry-failed");
  expect(loops).toMatchObject([{ areEqual: false }]);
});

test("a refusal is not told in Chinese as if the sending had been refused", () => {
  const reply = { kind: "message-sent", packet: "data", to: "Bob", name: "read x", outcome: "refused" };
  expect(render(messageOf({ ...reply, detail: "unconfirmed" }), "zh-CN")).toBe(
    "拒绝了 Bob 的 read x 请求（unconfirmed）",
  );
  expect(render(messageOf(reply), "zh-CN")).toBe("答复 Bob：read x 被拒绝");
});

test("positions and deletions are said in words", () => {
  const deletion = messageOf({ kind: "key-stored", key: "k00", value: "nothing" });
  expect(deletion).toMatchObject({ id: "trace-key-deleted", params: { key: "k00" } });
  expect(render(deletion, "zh-CN")).toBe("删除 k00");
  const held = "node-1: 1.7, node-3: 0.130";
  expect(render({ id: "finding-no-convergence", params: { within: 1, held } })).toMatchInlineSnapshot(
    `"the nodes did not converge within 1 ns; at the end, node-1 was at entry 7 of epoch 1, node-3 was at entry 130"`,
  );
  const params = { process: 1, time: 2, since: 1, key: "k00", value: "nothing", newer: "nothing" };
  expect(render({ id: "anomaly-monotonic-reads", params })).toMatchInlineSnapshot(
    `"monotonic reads violated: process 1 at 2 ns read nothing from k00, an answer older than a deletion of that key, which it had read at 1 ns"`,
  );
});
