import { describe, expect, test } from "vitest";
import { InvariantWatch } from "../../../runs/watches/invariant-watch.ts";
import { ObservedTrace, type TraceRecord } from "../../../sim/trace.ts";
import type { StepInvariant } from "../../../topologies/definition/step-invariant.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";
import { answered, clientDoing, planOf, registers, runOn, scripted, write, type Script } from "../support/scripted.ts";

const NODES = ["a", "b"];
const STATES = new Map<string, NodeState>();

/** An invariant that breaks at the calls with these numbers, counted from 1. */
function breaking(name: string, ...at: readonly number[]): StepInvariant & { calls: number } {
  const invariant = {
    name,
    calls: 0,
    watch: () => {
      let own = 0;
      return {
        check() {
          invariant.calls++;
          return at.includes(++own) ? { kind: `${name}-broken`, call: own } : undefined;
        },
      };
    },
  };
  return invariant;
}

const recordOf = (host: string, incarnation = 1): TraceRecord => ({
  index: 0,
  time: 5,
  host,
  incarnation,
  event: 1,
  data: { kind: "said" },
});

function watching(...invariants: StepInvariant[]): InvariantWatch {
  return new InvariantWatch(new ObservedTrace(["said"]), invariants, { hosts: NODES, tracesChanges: true });
}

describe("step invariants", () => {
  test("are checked after each step of a node, and after no other", () => {
    const invariant = breaking("one");
    const watch = new InvariantWatch(new ObservedTrace([]), [invariant], { hosts: NODES });
    for (const host of ["a", "client", undefined, "b", "b"]) watch.stepped(host, 7, () => STATES);
    expect(invariant.calls).toBe(3);
  });

  test("of a design that traces its changes are checked only after steps in which a node traced an event", () => {
    const invariant = breaking("one");
    const watch = watching(invariant);
    const calls = (): number => {
      watch.stepped("a", 7, () => STATES);
      return invariant.calls;
    };
    expect(calls()).toBe(0);
    watch.record(recordOf("a"));
    watch.record(recordOf("b"));
    expect(calls()).toBe(1);
    expect(calls()).toBe(1);
    // The world, its devices and clients are not nodes.
    watch.record(recordOf("a", 0));
    watch.record(recordOf("client"));
    expect(calls()).toBe(1);
    watch.record(recordOf("b"));
    expect(calls()).toBe(2);
  });

  test("ignore what engines do with their files if each node has its own copy of the data", () => {
    const flushed = { ...recordOf("a"), data: { kind: "flush-finished", database: "/data" } };
    const checksAfter = (record: TraceRecord, replicated: boolean): number => {
      const invariant = breaking("one");
      const watch = new InvariantWatch(new ObservedTrace([]), [invariant], {
        hosts: NODES,
        tracesChanges: true,
        replicated,
      });
      watch.record(record);
      watch.stepped("a", 7, () => STATES);
      return invariant.calls;
    };
    expect(checksAfter(flushed, false)).toBe(1);
    expect(checksAfter(flushed, true)).toBe(0);
    expect(checksAfter(recordOf("a"), true)).toBe(1);
  });

  test("do not inspect the nodes if there is nothing to check", () => {
    const watch = watching();
    watch.record(recordOf("a"));
    watch.stepped("a", 7, () => {
      throw new Error("inspected");
    });
  });

  test("are reported only the first time they break", () => {
    const [first, second, third] = [breaking("first", 2, 3), breaking("second"), breaking("third", 2)];
    const watch = watching(first, second, third);
    for (let time = 1; time <= 4; time++) {
      watch.record(recordOf("a"));
      watch.stepped("a", time, () => STATES);
    }
    expect(watch.broken).toEqual([
      { name: "first", time: 2, event: { kind: "first-broken", call: 2 } },
      { name: "third", time: 2, event: { kind: "third-broken", call: 2 } },
    ]);
    // A broken invariant is not checked again.
    expect([first.calls, second.calls, third.calls]).toEqual([2, 4, 2]);
  });

  test("pass on everything that is traced", () => {
    const trace = new ObservedTrace(["said"]);
    const watch = new InvariantWatch(trace, [breaking("one", 1)], { hosts: NODES });
    watch.record(recordOf("a"));
    watch.record(recordOf("client"));
    watch.record(recordOf("a", 0));
    expect(trace.records).toHaveLength(3);
  });
});

describe("a broken invariant", () => {
  /** Traces an event for each operation. */
  const telling: Script = (operation, node) => {
    node.host.trace({ kind: "written" });
    return registers(operation, node);
  };
  const few: StepInvariant = {
    name: "few-registers",
    watch: () => ({
      check: (nodes) => {
        const held = nodes.get("primary")?.fields["registers"];
        return typeof held === "number" && held > 2 ? { kind: "too-many-registers", held, node: "primary" } : undefined;
      },
    }),
  };
  const plan = planOf([
    clientDoing(
      "client",
      ["a", "b", "c", "d"].map((key) => write(key, "v")),
    ),
  ]);

  test("violates the run, with its own message and the time at which it broke", async () => {
    const { verdict, findings, operations } = await runOn(scripted(telling, { invariants: [few], promises: [] }), plan);
    expect(verdict).toBe("violated");
    expect(findings).toMatchObject([
      {
        kind: "invariant-broken",
        operation: undefined,
        message: { id: "too-many-registers", params: { invariant: "few-registers", held: 3, node: "primary" } },
      },
    ]);
    const [third, fourth] = operations.slice(2);
    expect(findings[0]?.time).toBeGreaterThan(third?.invoked ?? Infinity);
    expect(findings[0]?.time).toBeLessThanOrEqual(fourth?.invoked ?? 0);
  });

  test("is detected although no node traces anything, even if it holds again at the end", async () => {
    const forgetful: Script = (operation, node) => {
      if (node.registers.size === 3) node.registers.clear();
      return registers(operation, node);
    };
    const { findings } = await runOn(scripted(forgetful, { invariants: [few] }), plan);
    expect(findings).toMatchObject([{ kind: "invariant-broken", message: { params: { held: 3 } } }]);
  });

  test("is detected at the end, even if the design wrongly says that it traces its changes", async () => {
    const { findings, time } = await runOn(scripted(registers, { invariants: [few], tracesChanges: true }), plan);
    expect(findings).toMatchObject([{ kind: "invariant-broken", time, message: { params: { held: 4 } } }]);
  });

  test("is detected in every run, including unbounded runs in which no fault went beyond the model", async () => {
    const topology = scripted(telling, { invariants: [few], promises: [] });
    expect((await runOn(topology, plan)).findings).toHaveLength(1);
    expect((await runOn(topology, plan)).findings).toHaveLength(1);
    expect((await runOn(topology, { ...plan, unbounded: true })).findings).toHaveLength(1);
    expect(
      (
        await runOn(
          scripted(() => answered(), { invariants: [few], promises: [] }),
          plan,
        )
      ).verdict,
    ).toBe("holds");
  });
});
