// @module-tag slow
import { expect, test } from "vitest";
import { RetainedTrace } from "../../../sim/trace.ts";
import { every, failed, Mutex, notPrimary, openLog, openValues, serveCalls } from "../../../topologies/index.ts";
import { nodeNames, type Design, type Host } from "../../../topologies/index.ts";
import { firstCrash, ONE_NODE, runDesign, sourceAt, storeWith } from "./support.ts";

test.each([
  ["text", `is "text"; return { ok: true, value }, failed(`],
  [notPrimary, "is a function; return {"],
  [{ value: null }, "'ok' must be true or false"],
  [{ ok: false, error: "busy" }, `is { ok: false, error: "busy" }; return {`],
  [failed("busy", undefined as never), "take two strings"],
  [{ ok: true, val: "v" }, "'val' is unknown, and 'value' is missing"],
  [{ ok: true, value: { value: "v" } }, "'value' must be the string that was written"],
  [{ ok: true, value: Promise.resolve() }, "is an await missing?"],
])("the reply %o is named, with the line of its handler", async (reply, problem) => {
  const handler = (): Promise<never> => Promise.resolve(reply as never);
  const { error, source } = await firstCrash({ ...ONE_NODE, serve: () => Promise.resolve(handler) });
  expect(error).toContain(problem);
  expect(source).toContain("const handler");
});

const askItself = (host: Host) => serveCalls(host, { Get: () => ({ count: 1 }) })(host.name, "Get", undefined);

test.each<[string, Parameters<typeof storeWith>[0]]>([
  ["must never decrease", (_, log) => log.append([{ epoch: 2 }, { epoch: 1 }])],
  ["an array of entries", (_, log) => log.append({} as never)],
  ["await it before you use 'count'", (host): unknown => Reflect.get(askItself(host), "count")],
  ["contains a promise", (_, log) => log.append([{ value: Promise.resolve() as never }])],
  ["await it before you use 'entries'", (host): unknown => Reflect.get(openLog(host), "entries")],
  ["the node's host", () => openLog(undefined as never)],
  ["whole nanoseconds", (host) => every(host, "tick", 0.5, () => undefined)],
  ["a name and a function", (host) => host.spawn("task", Promise.resolve() as never)],
  ["takes an object", async (host) => (await openValues(host, {})).set("epoch")],
  ["cannot be encoded", async (host) => void (await (await openValues(host, {})).set({ seen: new Set() }))],
  ["cannot encode", (host) => serveCalls(host, { Get: () => new Map() })("node-1", "Get", undefined)],
  ["has only Get", (host) => serveCalls(host, { Get: () => 1 })("node-1", "get" as "Get", undefined)],
  ["neither a node", (host) => serveCalls(host, { Get: () => 1 }).quorum(["n9"], 1, "Get", undefined)],
  ["the name of a node", (host) => serveCalls(host, { Get: () => 1 })(undefined as never, "Get", undefined)],
  ["second argument of serve", (host) => nodeNames(host as never)],
  ["ENOENT", async (host) => void (await host.fs("local").stat("/missing"))],
])("a crash inside a building block has the user's line: %s", async (problem, step) => {
  const { error, source } = await firstCrash(storeWith(step));
  expect(error).toContain(problem);
  expect(source).toContain(problem);
});

test("a correct design may use the building blocks and answer in unusual ways", async () => {
  const design: Design = {
    ...ONE_NODE,
    async serve(host, _config, report) {
      const log = await openLog(host);
      const call = serveCalls(host, { Ping: () => ({ alive: true }) });
      const ping: Promise<unknown> & { settled?: boolean } = call(host.name, "Ping", undefined);
      if (ping.settled !== true) await ping;
      await log.append(["started" as never], true as never);
      log.read(null as never);
      report(false as never);
      return async (operation) => {
        if (operation.op === "write") await log.append([operation], { fsync: true } as never);
        const value = operation.op === "read" ? log.read(operation.key) : null;
        return value === null ? { ok: true, found: false, node: host.name } : { ok: true, value };
      };
    },
  };
  const { verdict, operations } = await runDesign(design);
  expect(verdict).toBe("holds");
  expect(operations).toContainEqual(expect.objectContaining({ op: "read", outcome: "ok", value: null }));
});

test("an error in a promise that nobody awaits has its line", async () => {
  const { failure } = await runDesign(storeWith((_, log) => void log.truncate(-1)));
  expect(sourceAt(failure?.message)).toContain("log.truncate(-1)");
});

test("the trace of a stalled run says where the node waits", async () => {
  const trace = new RetainedTrace();
  const design = storeWith(() => {
    const lock = new Mutex();
    const inner = (): Promise<void> => lock.run(() => Promise.resolve());
    return lock.run(inner);
  });
  await runDesign(design, { trace });
  const last = trace.records.findLast(({ data }) => data.kind === "still-waiting");
  expect(sourceAt(String(last?.data["place"]))).toContain("const inner");
});
