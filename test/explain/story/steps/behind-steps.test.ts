import { describe, expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import { NodeCaller, openDatabase, OperationExecutor } from "../../../../topologies/index.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { told } from "../told.ts";

const slow = { tags: ["slow"] };

/** node-2 answers reads from a cache in front of node-1, and never forgets a value. */
function cached(onFill: (host: Host, key: string) => void, onHit: (host: Host, key: string, ageNs: number) => void) {
  const design: Design = {
    id: "cached",
    operations: ["read", "write", "delete"],
    place: () => ({
      nodes: [
        { name: "node-1", mounts: ["local"] },
        { name: "node-2", mounts: [] },
      ],
    }),
    route: ({ op }) => (op === "read" ? "node-2" : "node-1"),
    async serve(host, config) {
      if (host.name === "node-1") {
        const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
        const executor = new OperationExecutor(host, database, "/db");
        return async (operation) => ({ ...(await executor.execute(operation)), position: null });
      }
      const caller = new NodeCaller(host, 100 * MILLISECOND);
      const cache = new Map<string, { readonly value: never; readonly at: number }>();
      return async (operation) => {
        const { key } = operation as { readonly key: string };
        const known = cache.get(key);
        if (known !== undefined) onHit(host, key, host.clock.monotonic() - known.at);
        else {
          const reply = await caller.execute("node-1", operation).catch(() => undefined);
          if (reply === undefined) return { ok: false, outcome: "failed", code: "no-primary", message: "" };
          cache.set(key, { value: reply.value as never, at: host.clock.monotonic() });
          onFill(host, key);
        }
        return { ok: true, value: cache.get(key).value, position: null };
      };
    },
  };
  const topology = completeTopology(design);
  const plan = drawPlan(scenarios.get("register"), "single", 1);
  return told({ ...plan, topology: topology.id, faults: [] }, undefined, topology);
}

describe("a user's design", () => {
  test("has its events about the key in the story, the first of them however long ago", slow, async () => {
    const { story, trace } = await cached(
      (host, key) => host.trace({ kind: "cache-fill", key }),
      (host, key) => host.trace({ kind: "cache-hit", key }),
    );
    const own = story.steps
      .map(({ record }) => trace.records[record].data)
      .filter(({ kind }) => kind.startsWith("cache-"));
    const [key] = story.keys;
    expect(own).toEqual([
      { kind: "cache-fill", key },
      { kind: "cache-hit", key },
    ]);
  });

  test("has its decisions in the story, with their reasons", slow, async () => {
    const { story, text } = await cached(
      () => undefined,
      (host, key, ageNs) => host.recorder?.decided("read", "from-cache", { key, ageNs }),
    );
    const decision = { decided: "decided-as-traced", decision: "read", outcome: "from-cache" };
    const reasons = pattern`key=${story.keys[0]}, age=[\d.]+ m?s`;
    expect(text).toMatch(pattern`node-2: ${saying("decided-with-reasons", { ...decision, reasons })}`);
  });
});
