// @module-tag posix
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "vite";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { UnknownMountError } from "../../../host/host.ts";
import {
  createNetworkedNodeHost,
  createNodeHost,
  type NodeCrash,
  type NodeHost,
} from "../../../host/nodejs/node-host.ts";
import { SystemPorts } from "../../../host/nodejs/system-ports.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { useSteppingClock } from "../../support/stepping-clock.ts";
import type { TraceEvent } from "../../../host/trace.ts";

const ADDRESSES = { node: { address: "127.0.0.1", ports: new SystemPorts() } };

let directory: string;
let crashes: NodeCrash[];
let traced: TraceEvent[];
let host: NodeHost;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "faultline-host-"));
  crashes = [];
  traced = [];
  host = createNodeHost({
    name: "primary",
    incarnation: 3,
    mounts: { local: directory },
    onTrace: (event) => traced.push(event),
    onFatal: (crash) => crashes.push(crash),
  });
});

afterEach(async () => {
  await host.end();
  rmSync(directory, { recursive: true });
});

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("clock", () => {
  it("counts nanoseconds since the host started, never backwards", { tags: ["slow"] }, () => {
    const before = performance.now();
    const fresh = createNodeHost({ mounts: {} });
    expect(fresh.clock.monotonic()).toBeLessThanOrEqual((performance.now() - before) * MILLISECOND);
    let last = 0;
    for (let poll = 0; poll < 10_000; poll++) {
      const now = fresh.clock.monotonic();
      expect(Number.isSafeInteger(now)).toBe(true);
      expect(now).toBeGreaterThanOrEqual(last);
      last = now;
    }
  });

  it("returns the wall-clock time in microseconds", () => {
    const [before, wall, after] = [Date.now(), host.clock.wall(), Date.now()];
    expect(wall).toBeGreaterThanOrEqual(before * 1000);
    expect(wall).toBeLessThanOrEqual(after * 1000);
  });

  it("never wakes a sleeper early", async () => {
    const durations = [0, 1, 999, 400_000, MILLISECOND, 1_000_001, 1_500_000, 2_999_999, 7 * MILLISECOND];
    await Promise.all(
      durations.map(async (duration) => {
        for (let round = 0; round < 5; round++) {
          const start = host.clock.monotonic();
          await host.clock.sleep(duration);
          expect(host.clock.monotonic() - start).toBeGreaterThanOrEqual(duration);
        }
      }),
    );
  });

  it("runs a timer's callback once, after the call that created it, and not if it was cancelled", async () => {
    const called: number[] = [];
    host.clock.timer(0, () => called.push(0));
    host.clock.timer(1, () => called.push(1));
    const cancelled = host.clock.timer(0, () => called.push(2));
    const late = host.clock.timer(MILLISECOND, () => called.push(3));
    expect(called).toEqual([]);
    cancelled.cancel();
    late.cancel();
    late.cancel();
    await host.clock.sleep(4 * MILLISECOND);
    expect(new Set(called)).toEqual(new Set([0, 1]));
    expect(called.length).toBe(2);
  });

  it("accepts durations longer than the platform's timers do", async () => {
    let called = false;
    const year = host.clock.timer(90 * 24 * 3600 * SECOND, () => (called = true));
    await host.clock.sleep(3 * MILLISECOND);
    expect(called).toBe(false);
    year.cancel();
  });

  it("refuses invalid durations", () => {
    for (const duration of [-1, 0.5, Number.NaN, Number.POSITIVE_INFINITY]) {
      expect(() => host.clock.timer(duration, () => undefined)).toThrow(RangeError);
    }
  });

  it("crashes the node if a timer's callback throws", async () => {
    const error = new Error("in a timer");
    host.clock.timer(0, () => {
      throw error;
    });
    await turn();
    await turn();
    expect(crashes).toEqual([{ host: "primary", task: undefined, error }]);
  });
});

describe("cpu", () => {
  it("gives control to the event loop every few milliseconds, and otherwise returns at once", async () => {
    useSteppingClock(0.01);
    await turn();
    let turns = 0;
    let computing = true;
    const other = (): void => {
      turns++;
      if (computing) setImmediate(other);
    };
    setImmediate(other);
    let calls = 0;
    for (; turns < 5; calls++) await host.cpu(1000);
    computing = false;
    // There are far fewer turns than calls, because most calls continue at once.
    expect(calls).toBeGreaterThan(1000);
  });

  it("refuses an invalid amount of work", () => {
    expect(() => host.cpu(-1)).toThrow(RangeError);
    expect(() => host.cpu(Number.NaN)).toThrow(RangeError);
  });
});

describe("random", () => {
  it("returns the same stream for the same purpose, and different streams for others", () => {
    expect(host.random("jitter")).toBe(host.random("jitter"));
    const draws = (purpose: string): number[] => Array.from({ length: 600 }, () => host.random(purpose).uint32());
    const jitter = draws("jitter");
    expect(jitter).not.toEqual(draws("election"));
    expect(new Set(jitter).size).toBeGreaterThan(590);
    for (const draw of jitter) expect(draw >= 0 && draw < 2 ** 32 && Number.isInteger(draw)).toBe(true);
  });
});

describe("mounts", () => {
  it("finds a mount by name; the error for an unknown one lists the existing ones", () => {
    expect(host.fs("local")).toBe(host.fs("local"));
    expect(() => host.fs("shared")).toThrow(UnknownMountError);
    expect(() => host.fs("shared")).toThrow("host 'primary' has no mount 'shared'; it has local");
    expect(() => createNodeHost({ mounts: { local: join(directory, "none") } })).toThrow(/ENOENT/);
  });
});

describe("tasks and the end", () => {
  it("starts a task after the call, and resolves its promise when it has finished", async () => {
    let started = false;
    const task = host.spawn("flush", async () => {
      started = true;
      await turn();
    });
    expect([task.name, started]).toEqual(["flush", false]);
    await task.done;
    expect(started).toBe(true);
    expect(crashes).toEqual([]);
  });

  it("a task that rejects or throws crashes the node once; nothing completes or is traced afterwards", async () => {
    const error = new Error("compaction failed");
    const completed: string[] = [];
    void host.spawn("sleeper", async () => {
      await host.clock.sleep(0);
      completed.push("sleeper");
    }).done;
    void host.clock.sleep(MILLISECOND).then(() => completed.push("sleep"));
    const failing = host.spawn("compaction", () => {
      throw error;
    });
    void failing.done.then(() => completed.push("done"));
    void host.spawn("second", () => Promise.reject(new Error("second")));
    const beside = createNodeHost({ mounts: {} });
    await beside.clock.sleep(5 * MILLISECOND);
    void host.cpu(1).then(() => completed.push("cpu"));
    void host.clock.sleep(0).then(() => completed.push("sleep after"));
    void host.spawn("after", async () => void completed.push("after")).done;
    host.clock.timer(0, () => completed.push("timer after"));
    host.trace({ kind: "after" });
    host.fatal(new Error("after"));
    await beside.clock.sleep(5 * MILLISECOND);
    expect(crashes).toEqual([{ host: "primary", task: "compaction", error }]);
    expect(completed).toEqual([]);
    expect(traced).toEqual([]);
  });

  it("forwards the node's trace events", () => {
    host.trace({ kind: "flush-finished", bytes: 12 });
    expect(traced).toEqual([{ kind: "flush-finished", bytes: 12 }]);
  });

  it("forwards a stop request to the node", async () => {
    expect(host.stop.requested).toBe(false);
    host.requestStop();
    host.requestStop();
    expect(host.stop.requested).toBe(true);
    await host.stop.whenRequested;
    expect([host.name, host.incarnation]).toEqual(["primary", 3]);
  });

  it("has a higher incarnation at each start with the same disk, and a new disk begins again", async () => {
    const start = async (): Promise<number> => {
      const started = createNetworkedNodeHost({ name: "node", mounts: { local: directory } }, ADDRESSES);
      await started.end();
      return started.incarnation;
    };
    const incarnations: number[] = [];
    for (let starts = 0; starts < 11; starts++) incarnations.push(await start());
    expect(incarnations).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
    for (const name of readdirSync(directory)) rmSync(join(directory, name));
    expect(await start()).toBe(1);
  });

  it("does not take a disk for new that a node used before its starts were counted", async () => {
    mkdirSync(join(directory, "raft"));
    const started = createNetworkedNodeHost({ name: "node", mounts: { local: directory } }, ADDRESSES);
    await started.end();
    expect(started.incarnation).toBe(2);
  });

  it("by default, prints the error and exits with code 1", { tags: ["slow"] }, async () => {
    const outDir = join(directory, "program");
    await build({
      configFile: false,
      logLevel: "error",
      build: {
        ssr: join(import.meta.dirname, "crashing-node.ts"),
        outDir,
        rolldownOptions: { output: { entryFileNames: "[name].mjs" } },
      },
    });
    const { status, stdout, stderr } = spawnSync(process.execPath, [join(outDir, "crashing-node.mjs")], {
      encoding: "utf8",
    });
    expect(stderr).toMatch(/^primary, task 'recovery' crashed: Error: manifest is damaged\n +at /);
    expect([status, stdout]).toEqual([1, ""]);
  });
});
