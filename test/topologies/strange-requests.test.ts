// @module-tag slow
import { afterEach, expect, test, vi } from "vitest";
import { Codec, CodecError } from "../../host/codec.ts";
import { isNetworkError } from "../../host/network-error.ts";
import { NodeNetwork } from "../../sim/network/node-network.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { shardedReadIndex } from "../../topologies/sharded/sharded.ts";
import { raftToSharded } from "../../topologies/upgrade/raft-to-sharded.ts";
import { singleToWalStream } from "../../topologies/upgrade/single-to-wal-stream.ts";
import { asyncToRaft } from "../../topologies/upgrade/wal-stream-to-raft.ts";
import { Story } from "./wal-stream/support/story.ts";

const codec = new Codec();

/**
 * Makes every host send the receiver distorted copies of the first request of each form, before the request itself.
 *
 * @returns the forms of the requests
 */
function distortRequests(): ReadonlySet<string> {
  const forms = new Set<string>();
  const { request } = NodeNetwork.prototype;
  vi.spyOn(NodeNetwork.prototype, "request").mockImplementation(async function (this: NodeNetwork, to, bytes, options) {
    const fields = decoded(bytes);
    const form = `${to.port} ${formOf(fields)}`;
    if (fields !== undefined && !forms.has(form)) {
      forms.add(form);
      for (const each of [null, ...distorted(fields)]) {
        await request.call(this, to, codec.encode(each), options).catch((error: unknown) => {
          if (!isNetworkError(error)) throw error;
        });
      }
    }
    return request.call(this, to, bytes, options);
  });
  return forms;
}

afterEach(() => vi.restoreAllMocks());

function decoded(bytes: Uint8Array): unknown {
  try {
    return codec.decode(bytes.slice());
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** The names of a request's fields, and the words that tell its kind. */
function formOf(fields: unknown): string {
  return Object.entries(fields ?? {})
    .map(([name, value]) => (["ask", "do", "op"].includes(name) ? String(value) : name))
    .join();
}

/** Returns copies of a value in each of which one part has another type. */
function* distorted(value: unknown): Generator {
  yield typeof value === "number" ? [] : 1.5;
  if (value !== null && Object.getPrototypeOf(value) !== Object.prototype) yield {};
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
  for (const [name, part] of Object.entries(value)) {
    for (const other of distorted(part)) {
      yield Array.isArray(value) ? value.with(Number(name), other) : { ...value, [name]: other };
    }
  }
}

test.each([
  { topology: raftReadIndex, steps: ["transfer-leader"] },
  { topology: shardedReadIndex, steps: ["split-shard", "move-shard", "move-replica"] },
  { topology: asyncToRaft, steps: ["upgrade-to-raft"] },
  { topology: singleToWalStream, steps: ["start-replication"] },
  { topology: raftToSharded, steps: ["upgrade-to-shards"] },
])("$topology.id refuses requests of the wrong form, and goes on", async ({ topology, steps }) => {
  // The election timeout decides which groups the second node leads, and so whether the steps are possible there.
  const settings = { placement: "ranges", shards: 2, boundaries: "m", electionTicks: 20 } as const;
  const story = new Story(topology, { settings, replicas: 3, sentences: {} });
  const forms = distortRequests();
  await story.run(async ({ cluster }) => {
    for (const key of ["a", "b", "n", "z"]) expect(await story.write(key, "1")).toContain("ok");
    expect(await story.execute("deposit", { op: "deposit", keys: ["a", "z"], amount: 10 })).toContain("ok");
    const [, node = ""] = cluster.machines.keys();
    for (const step of steps) expect(await story.operate(step, node)).toBe("done");
    await story.ready();
    for (const key of ["a", "b", "n", "z"]) expect(await story.read(key)).toContain('ok "1"');
    expect(await story.write("a", "2")).toContain("ok");
  });
  expect(forms.size).toBeGreaterThan(steps.length);
});
