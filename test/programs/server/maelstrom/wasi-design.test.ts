import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunRecorder } from "../../../../explain/facts/run-recorder.ts";
import { contentHash } from "../../../../files/content-hash.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { wasiDesign, type WasiOptions } from "../../../../programs/server/maelstrom/index.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { runPlanOn, type RunReport } from "../../../../runs/run.ts";
import type { Scenario } from "../../../../runs/scenario.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { RetainedTrace } from "../../../../sim/trace.ts";
import { answer, bundled } from "../../../cli/support/faultline.ts";
import { saying } from "../../../support/saying.ts";
import { assemble, log, print, storeSource, WRITE_TABLE, type StoreParts } from "../../wasi/programs.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-wasi-"));
const file = join(folder, "store.wasm");
const SLOW = { tags: ["slow"] };
const IN_MEMORY = { load: "", save: "" };
beforeAll(bundled);
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a store while its node loses power. */
async function run(parts: StoreParts, options: WasiOptions = {}, seed = 1): Promise<RunReport & { traced: unknown[] }> {
  const design = wasiDesign(assemble(file, storeSource(parts)), {
    nodes: 1,
    operations: ["read", "write"],
    ...options,
  });
  const [plan, trace] = [drawPlan(scenarios.get("primary-crash") as Scenario, "store", seed), new RetainedTrace()];
  const report = await runPlanOn(checkedTopology("store", design), plan, { drain: new NodeDrain(), trace });
  return { ...report, traced: trace.records.map(({ data }) => data) };
}

const send = (dest: string, body: object): string => print(`${JSON.stringify({ src: "n0", dest, body })}\n`);
const onWrite = (code: string): StoreParts => ({ request: `(if (call $find «writ») (then ${code}))` });

test(
  "a store that syncs keeps its writes in a power loss, and one that does not loses them",
  { tags: ["slow"] },
  async () => {
    const synced = await Promise.all([1, 2, 3].map((seed) => run({}, {}, seed)));
    expect(synced.map(({ verdict }) => verdict)).toEqual(["holds", "holds", "holds"]);
    // The power loss of a seed may find no running machine, which leaves its data untested.
    expect(synced.map(({ data }) => data.state)).toContain("safe");
    const unsynced = await Promise.all([1, 2, 3].map((seed) => run({ save: WRITE_TABLE }, {}, seed)));
    expect(unsynced.flatMap(({ findings }) => findings.map(({ kind }) => kind))).toContain("lost-write");
  },
);

test(
  "a recording has a program's messages with the clients' keys and values, and its writes to files",
  SLOW,
  async () => {
    const request = `(if (call $find «writ») (then ${send("n1", { type: "copy", key: 2, value: 1 })}))`;
    const program = assemble(file, storeSource({ request: `(if (call $find «copy») (then (return))) ${request}` }));
    const design = checkedTopology(
      "store",
      wasiDesign(program, { nodes: 2, clients: "first", operations: ["read", "write"] }),
    );
    const drawn = drawPlan(scenarios.get("primary-crash") as Scenario, "store", 1);
    const steps = [{ wait: 0, operation: { op: "write", key: "x", value: "v1", bytes: 20 } }] as const;
    const plan = { ...drawn, faults: [], clients: drawn.clients.slice(0, 1).map((client) => ({ ...client, steps })) };
    const trace = new RunRecorder(design, plan);
    const contents = trace.contentsOf(await runPlanOn(design, plan, { drain: new NodeDrain(), trace }));
    // Key 1 is the one that is read until the program is ready.
    expect(contents.find(({ record }) => trace.records[record]?.data["name"] === "copy")).toMatchObject({
      body: { type: "copy", key: "2 (x)", value: "1 (v1)" },
      writes: [{ key: "x", value: "v1" }],
    });
    expect(contents.find(({ record }) => trace.records[record]?.data.kind === "file-written")).toMatchObject({
      body: { $bytes: 512 },
      gaps: ["undecoded"],
      files: ["table"],
    });
  },
);

test("a store in memory holds only if it is spared crashes", { tags: ["slow"] }, async () => {
  expect((await run(IN_MEMORY, { disk: "none" })).findings).toEqual([]);
  expect((await run(IN_MEMORY)).verdict).toBe("violated");
});

test.each([
  ["random numbers", "$random_get (i32.const 32) (i32.const 4)"],
  ["clocks", "$clock_time_get (i32.const 0) (i64.const 0) (i32.const 32)"],
])("%s depend on the seed alone, also in runs side by side", { tags: ["slow"] }, async (_, call) => {
  const start = `(drop (call ${call})) (call $printNumber (i32.load (i32.const 32))) ${print("\n")}`;
  const [first, again, other] = await Promise.all(
    [1, 1, 2].map(async (seed) => (await run({ start }, {}, seed)).failure?.reason),
  );
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});

test("a node may answer a client that asked another node", SLOW, async () => {
  // The other nodes change the dest of each request to n0, and print it.
  const request = `(if (i32.eqz (call $find «"n0"»)) (then
    (i32.store8 (call $find «":"n») (i32.const 48))
    (return (call $print (i32.const 100000) (i32.sub (global.get $end) (i32.const 99999))))))`;
  const { verdict, operations } = await run({ request }, { nodes: 3 });
  expect(verdict).toBe("holds");
  expect(new Set(operations.flatMap(({ outcome, node }) => (outcome === "ok" ? node : []))).size).toBe(3);
});

test("a message that is too long for a datagram arrives", SLOW, async () => {
  const sendLong = `${print('{"src":"n0","dest":"n0","body":{"type":"')}
    (memory.fill (i32.const 9000) (i32.const 97) (i32.const 70000)) (call $print (i32.const 9000) (i32.const 70000))
    ${print('"}}\n')}`;
  const request = `(if (i32.gt_u (global.get $end) (i32.const 170000)) (then unreachable)) (if (call $find «writ») (then ${sendLong}))`;
  expect((await run({ request })).traced).toContainEqual({ kind: "program-ended" });
});

test("the trace has a program's role, its log without echoed messages, and its panic", { tags: ["slow"] }, async () => {
  const start = send("faultline", { type: "report", role: "leader", epoch: 7 }) + log("Sent {}") + log("opened");
  const { traced, findings } = await run({ start, ...onWrite(`${log("panic: no room\ngoroutine 1")} unreachable`) });
  expect(traced).toContainEqual({ kind: "epoch-began", epoch: 7 });
  expect(traced).toContainEqual({ kind: "program-logged", line: "opened" });
  expect(traced).not.toContainEqual({ kind: "program-logged", line: "Sent {}" });
  expect(traced).toContainEqual({ kind: "program-ended", panic: "panic: no room" });
  expect(findings.map(({ kind }) => kind)).toContain("node-crashed");
});

test("the trace has the text of an error, and the stack of a trap", SLOW, async () => {
  const erring = await run(onWrite('(return (call $reply «,"type":"error","text":"no room","code":» (i32.const 13)))'));
  expect(erring.traced).toContainEqual(
    expect.objectContaining({ kind: "program-erred", op: "write", text: "no room" }),
  );
  const { traced } = await run(onWrite("unreachable"));
  expect(traced).toContainEqual({ kind: "program-stack", frames: "wasm-function[15] ← wasm-function[16]" });
});

test("a program that reads the clock 999 times for each request misses no input", SLOW, async () => {
  const request = "(drop (call $clock_time_get (i32.const 1) (i64.const 0) (i32.const 32)))".repeat(999);
  const design = wasiDesign(assemble(file, storeSource({ request })), { nodes: 1, operations: ["read", "write"] });
  const drawn = drawPlan(scenarios.get("primary-crash") as Scenario, "store", 1);
  const steps = Array.from({ length: 20 }, () => ({ wait: 0, operation: { op: "read", key: "x" } as const }));
  const plan = { ...drawn, faults: [], clients: drawn.clients.slice(0, 1).map((client) => ({ ...client, steps })) };
  const { operations } = await runPlanOn(checkedTopology("store", design), plan, { drain: new NodeDrain() });
  expect(new Set(operations.map(({ outcome }) => outcome))).toEqual(new Set(["ok"]));
});

test("garbage from a program that has answered properly is a finding", { tags: ["slow"] }, async () => {
  const { verdict, findings } = await run(onWrite(print('{"type":"read_ok","value":,}\n')));
  expect(verdict).toBe("violated");
  expect(findings.find(({ kind }) => kind === "node-crashed")?.message.params["error"]).toBe(
    `the program printed '{"type":"read_ok","value":,}', which is no message`,
  );
});

describe("a run ends without a verdict if the program", () => {
  const forever = (code: string): StoreParts => ({ start: `(loop ${code} (br 0))` });
  const cases: [string, StoreParts, string, typeof SLOW?][] = [
    ["prints a line that is no message", { start: print("hello\n") }, "printed 'hello', which is no message"],
    ["calls a service", onWrite(send("seq-kv", { type: "read" })), "service seq-kv"],
    ["reports an unknown role", { start: send("faultline", { type: "report", role: "boss" }) }, "a role among"],
    ["answers with another type", onWrite('(call $reply «,"type":» (i32.const 1))'), "use the type write_ok"],
    ["ends at once", { start: `${log("usage: store")} return` }, "ended with status 0: usage: store"],
    ["ends at its first integer", { request: "unreachable" }, "strings: true"],
    ["ignores init", forever("(call $read (i32.const 0) (i32.const 100000) (i32.const 1))"), "did not answer init"],
    ["prints without end", forever("(call $print (i32.const 0) (i32.const 60000))"), "printed more than 16 MiB"],
    ["grows without end", forever("(br_if 1 (i32.lt_s (memory.grow (i32.const 999)) (i32.const 0)))"), "512 MiB"],
    [
      "polls without end",
      forever("(drop (call $clock_time_get (i32.const 1) (i64.const 0) (i32.const 32)))"),
      "system calls",
      SLOW,
    ],
    ["never waits", forever(""), "10 s of CPU time", SLOW],
  ];
  for (const [name, parts, line, options = {}] of cases) {
    test(name, options, async () => {
      const { verdict, failure } = await run(parts);
      expect(verdict).toBe("failed");
      expect(failure?.message).toContain(line);
    });
  }
});

test.each([
  ["is not WebAssembly", saying("wasi-not-wasm"), () => writeFileSync(file, "MZ")],
  ["is a component", saying("wasi-component"), () => writeFileSync(file, "\0asm\r\0\u0001\0")],
  [
    "is damaged",
    saying("wasi-invalid"),
    () => writeFileSync(file, readFileSync(assemble(file, storeSource({}))).subarray(0, 300)),
  ],
  ["starts threads", saying("wasi-threads"), () => assemble(file, '(import "wasi" "thread-spawn" (func))')],
  [
    "imports an unknown function",
    saying("wasi-import", { name: '"gojs.debug"' }),
    () => assemble(file, '(import "gojs" "debug" (func))'),
  ],
  ["exports nothing", saying("wasi-no-start"), () => assemble(file, "(func)")],
])("a file is refused if it %s", (_, line, write) => {
  write();
  expect(() => wasiDesign(file)).toThrow(line);
});

test.each([
  [{ node: 1 }, "did you mean 'nodes'"],
  [{ nodes: 0 }, "'nodes' must be"],
  [{ env: ["SYNC=0"] }, "'env' must be"],
  [{ operations: ["scan"] }, "needs strings: true"],
  [{ operations: ["batch"] }, '"txn" (an atomic batch)'],
  [{ leaderless: true }, "'clients'"],
  [{ mountPoint: "data" }, "an absolute path"],
  [{ mount: {} }, "needs disk"],
])("the options %o are refused", (options, line) => {
  expect(() => wasiDesign(file, options as WasiOptions)).toThrow(line);
});

test("a program in memory is told what to do, and its report and its case have its hash", SLOW, async () => {
  const program = assemble(join(folder, "memory.wasm"), storeSource(IN_MEMORY));
  const hash = contentHash(readFileSync(program));
  const report = join(folder, "report.json");
  const { code, err } = await answer(
    `run primary-crash --design ${program} --seeds 1 --cases ${folder} --reporter json=${report}`,
  );
  expect(code).toBe(1);
  expect(err).toMatch(saying("warning-memory-only"));
  expect(JSON.parse(readFileSync(report, "utf8"))).toHaveProperty("sources.0.hash", hash);
  expect(JSON.parse(readFileSync(join(folder, "primary-crash-memory-1.json"), "utf8"))).toMatchObject({
    program: hash,
  });
});

test("a function for the arguments gets the default value of a declared setting", { tags: ["slow"] }, async () => {
  const seen: unknown[] = [];
  const args: WasiOptions["args"] = ({ settings }) => {
    seen.push(settings.tableBytes);
    return [];
  };
  await run({}, { settings: { tableBytes: { usual: 4_096, extremes: [1] } }, args });
  expect(seen).toEqual([4_096]);
});

test("two nodes that report one epoch as leaders are a finding, unless the design allows that", SLOW, async () => {
  const start = send("faultline", { type: "report", role: "leader", epoch: 7 });
  const listKinds = async (options: WasiOptions) => (await run({ start }, options)).findings.map(({ kind }) => kind);
  expect(await listKinds({ nodes: 2 })).toContain("invariant-broken");
  expect(await listKinds({ nodes: 2, oneLeaderPerEpoch: false })).not.toContain("invariant-broken");
});
