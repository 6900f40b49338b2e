// @module-tag slow
import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../../host/time.ts";
import type { Fault } from "../../../../runs/faults/fault.ts";
import { designOf, fault, run, SAVE, storeSource } from "./support.ts";

const ALWAYS = 1_000_000;
const POWER_LOSS: Fault = { kind: "power-loss", keepsNothing: true };

describe.each(Object.entries(SAVE))("with %s calls", (_, save) => {
  const store = () => designOf(storeSource({ save }));

  test("a store that syncs keeps its writes in a power loss, and its run repeats", async () => {
    const [first, again] = await Promise.all([1, 2].map(() => run(store(), [fault(50, 1, POWER_LOSS)])));
    expect(first).toMatchObject({ verdict: "holds", faults: [{ fate: "fired" }], data: { harms: [] } });
    expect(first?.operations.at(-1)).toMatchObject({ by: "verifier", key: "k3", value: "v3" });
    expect(again?.fingerprint).toBe(first?.fingerprint);
    expect(first?.events).toContainEqual(expect.objectContaining({ kind: "file-synced", path: "/log" }));
  });

  test.each<[Fault, string]>([
    [{ kind: "disk-error", code: "EIO", when: "before", perMillion: ALWAYS, times: 1 }, "EIO: i/o error, write"],
    [{ kind: "sync-failure", mode: "stays-dirty", perMillion: ALWAYS, times: 1 }, "EIO: i/o error, fsync"],
    [{ kind: "disk-full" }, "ENOSPC: no space left on device, write"],
  ])("%o throws Node's error, and a stop on it is no finding", async (what, message) => {
    const { log, kinds } = await run(store(), [fault(15, 10, what)]);
    expect(log).toContain(`Error: ${message}`);
    expect(kinds).toEqual([]);
  });

  test("a lying sync loses a write", async () => {
    const { data, events } = await run(store(), [
      fault(0, 100, { kind: "lying-sync", perMillion: ALWAYS }),
      fault(50, 1, POWER_LOSS),
    ]);
    expect(events).toContainEqual({ kind: "sync-lied", path: "/log" });
    expect(data.harms).toMatchObject([{ harm: "lost-writes", count: 3 }]);
  });

  test("a flipped bit reaches the program when it reads its log again", async () => {
    const { events } = await run(store(), [fault(45, 1, { kind: "bit-rot", bits: 1 }), fault(50, 1, POWER_LOSS)]);
    expect(events).toContainEqual(expect.objectContaining({ kind: "damage-read", path: "/log" }));
  });

  test("a stalled disk delays the answer until it is released", async () => {
    const { writes, faultsFrom = 0, verdict } = await run(store(), [fault(15, 300, { kind: "disk-stall" })]);
    expect(writes[1]).toMatchObject({ outcome: "ok" });
    expect((writes[1]?.completed ?? 0) - faultsFrom).toBeGreaterThan(315 * MILLISECOND);
    expect(verdict).toBe("holds");
  });

  test.each(["kill", "power-loss"] as const)("a %s between a write and its sync is never answered", async (kind) => {
    const step = { call: "pwrite", edge: "ends" } as const;
    const { writes, events, verdict } = await run(store(), [fault(15, 100, { kind }, step)]);
    const end = events.findIndex((event) => event.kind === "host-killed" || event.kind === "host-lost-power");
    expect(events.slice(0, end).findLast((event) => event.kind.startsWith("file-"))?.kind).toBe("file-written");
    expect(writes[1]?.outcome).not.toBe("ok");
    expect(verdict).toBe("holds");
  });
});

test("a short write hurts only a program that ignores the count", async () => {
  const faults = [fault(0, 100, { kind: "short-transfer", perMillion: ALWAYS }), fault(50, 1, { kind: "kill" })];
  const careless = SAVE.synchronous.replace("writeFileSync", "writeSync");
  expect((await run(designOf(storeSource({ save: careless })), faults)).kinds).toContain("lost-write");
  expect((await run(designOf(storeSource()), faults)).verdict).toBe("holds");
});

test("a program may stop on a short count of Linux, which means that the disk is full", async () => {
  const save = `if (fs.writeSync(log, line) < line.length) throw new Error("full"); fs.fsyncSync(log); answer();`;
  const runWith = (followsLinux: boolean) =>
    run(designOf(storeSource({ save })), [fault(15, 10, { kind: "short-transfer", perMillion: ALWAYS, followsLinux })]);
  const onLinux = await runWith(true);
  expect(onLinux.log).toContain("Error: full");
  expect(onLinux.kinds).toEqual([]);
  expect((await runWith(false)).kinds).toContain("node-crashed");
});

test("an answer that comes before a synchronous sync leaves the machine before the power fails in that sync", async () => {
  const design = designOf(storeSource({ save: "answer(); fs.writeFileSync(log, line); fs.fsyncSync(log);" }));
  const { kinds } = await run(design, [fault(15, 1, POWER_LOSS, { call: "pwrite", edge: "ends" })]);
  expect(kinds).toContain("lost-write");
});

test("a killed program does not take its own end for a missing file", async () => {
  const save = `fs.writeFileSync(log, line); fs.fsyncSync(log); if (!fs.existsSync("/data")) for (;;); answer();`;
  const design = designOf(storeSource({ save }));
  const { verdict } = await run(design, [fault(15, 1, { kind: "kill" }, { call: "stat", edge: "begins" })]);
  expect(verdict).toBe("holds");
});

test("nodes share a disk without a server, and are told that a disk server is out of reach", async () => {
  const start = `fs.writeFileSync("/data/" + require("node:os").hostname(), ""); setTimeout(() => console.log(fs.readdirSync(".").join()), 20)`;
  const shared = { nodes: 2, disk: "shared", clients: "first" } as const;
  const { log } = await run(designOf(storeSource({ start }), { ...shared, mount: { posix: true } }));
  expect(log).toEqual(["log,n0,n1", "log,n0,n1"]);
  expect((await run(designOf(storeSource(), shared))).failure?.reason).toContain("mount: { posix: true }");
});

test("no fault hits given files, /tmp or /dev/null, and a given file keeps its changes", async () => {
  const start = `
    const count = require("/etc/app/count.json") + 1;
    fs.writeFileSync("/tmp/new", "" + count);
    fs.renameSync("/tmp/new", "/etc/app/count.json");
    setTimeout(async () => {
      await fs.promises.writeFile("/dev/null", "dropped");
      await fs.promises.writeFile("/tmp/scratch", "x");
      console.log(count, fs.readFileSync("own.conf", "utf8"), fs.statSync("/dev/null").size, fs.readdirSync(require("node:os").tmpdir()).includes("scratch"));
    }, 300)`;
  const files = { "/etc/app/count.json": "0", "own.conf": "given" };
  const { log } = await run(designOf(storeSource({ start }), { files }), [
    fault(50, 1, POWER_LOSS),
    fault(100, 1000, { kind: "device-lost" }),
    fault(100, 1000, { kind: "disk-stall" }),
  ]);
  expect(log[0]).toBe("2 given 0 true");
});
