// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import type { TopologyNode } from "../../../topologies/definition/topology.ts";
import { Loopback } from "./support/loopback.ts";

const CONFIG = { replicas: 2, engine: {}, settings: { tick: 20 * MILLISECOND } };
/** Much longer than necessary: on a busy machine, elections fail until the processes get their turn in time. */
const TIMEOUT = 600 * SECOND;
const PRIMARY = { role: "primary", choice: 0 } as const;

test("a real Raft group loses its leader, but no acknowledged write", async () => {
  const names = raftReadIndex.place(CONFIG).nodes.map(({ name }) => name);
  const loopback = new Loopback([...names, "client"]);
  onTestFinished(() => loopback.end());
  const nodes = new Map<string, TopologyNode>();
  const start = (name: string) => {
    const host = loopback.host(name);
    const node = raftReadIndex.startNode(host, CONFIG);
    host.spawn("node", () => node.run());
    nodes.set(name, node);
    return host;
  };
  const hosts = new Map(names.map((name) => [name, start(name)]));
  const host = loopback.host("client");
  const client = raftReadIndex.connect(host, CONFIG, TIMEOUT);
  const write = (from: number) =>
    Promise.all(
      [0, 1, 2, 3, 4].map((each) =>
        client.execute({ op: "write", key: `key-${from + each}`, value: `value-${from + each}` }, PRIMARY),
      ),
    );

  await write(0);
  const [leader = ""] = [...nodes].flatMap(([name, node]) => (node.inspect().role === "leader" ? [name] : []));
  await hosts.get(leader)?.end();
  nodes.delete(leader);
  await write(5);

  // The old leader finds its files again, and the others send it what it missed.
  start(leader);
  const copies = async () => {
    const reports = (await raftReadIndex.survey?.(host, CONFIG)) ?? [];
    return { nodes: reports.length, contents: new Set(reports.map(({ digest }) => digest)).size };
  };
  await expect.poll(copies, { timeout: TIMEOUT / MILLISECOND }).toEqual({ nodes: 3, contents: 1 });
  for (let each = 0; each < 10; each++) {
    const { value } = await client.execute({ op: "read", key: `key-${each}` }, PRIMARY);
    expect(value).toBe(`value-${each}`);
  }
  expect(loopback.crashes).toEqual([]);
});
