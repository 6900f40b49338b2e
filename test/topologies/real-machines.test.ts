// @module-tag slow
import { rmSync } from "node:fs";
import { expect, test } from "vitest";
import { type Duration, SECOND } from "../../host/time.ts";
import { OperationError } from "../../topologies/clients/client-interface.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import type { ClusterConfig } from "../../topologies/definition/topology.ts";
import { walStreamSemi } from "../../topologies/wal-stream/wal-stream.ts";
import { Loopback } from "../host/nodejs/support/loopback.ts";

const CONFIG: ClusterConfig = { replicas: 2, engine: {} };
const PRIMARY = { role: "primary", choice: 0 } as const;

test.each([raftReadIndex, walStreamSemi])("$id runs on real disks and connections", async (topology) => {
  const nodes = topology.place(CONFIG).nodes.map(({ name }) => name);
  const loopback = new Loopback([...nodes, "client"]);
  try {
    for (const name of nodes) {
      const host = loopback.host(name);
      const node = topology.startNode(host, CONFIG);
      host.spawn("node", () => node.run());
    }
    const host = loopback.host("client");
    const client = topology.connect(host, CONFIG, 120 * SECOND);
    const write = async (value: string): Promise<void> => {
      for (;;) {
        try {
          await client.execute({ op: "write", key: "k", value }, PRIMARY);
          return;
        } catch (error) {
          // The nodes are still starting.
          if (!(error instanceof OperationError)) throw error;
          await host.clock.sleep(SECOND / 50);
        }
      }
    };
    for (const value of ["a", "b", "c"]) await write(value);
    expect(await client.execute({ op: "read", key: "k" }, PRIMARY)).toMatchObject({ value: "c" });
    expect(loopback.crashes).toEqual([]);
  } finally {
    await loopback.end();
  }
});

test.each([raftReadIndex, walStreamSemi])(
  "$id founds no second cluster on a new disk while the other nodes are still starting",
  async (topology) => {
    const names = topology.place(CONFIG).nodes.map(({ name }) => name);
    const loopback = new Loopback(names);
    /** Starts all nodes. @param delay how long their disks take to open a file */
    const start = (delay: (name: string) => Duration) =>
      names.map((name) => {
        const host = loopback.host(name);
        const fs = host.fs("local");
        const open = fs.open.bind(fs);
        fs.open = async (path, flags) => {
          await host.clock.sleep(delay(name));
          return open(path, flags);
        };
        const node = topology.startNode(host, CONFIG);
        host.spawn("node", () => node.run());
        return { host, node };
      });
    const founded = () => loopback.events.filter(({ kind }) => kind === "cluster-founded").length;
    try {
      const first = start(() => 0);
      await expect.poll(() => first.every(({ node }) => node.inspect().ready)).toBe(true);
      const before = founded();
      await Promise.all(first.map(({ host }) => host.end()));
      const [lost = ""] = names;
      rmSync(loopback.folder(lost), { recursive: true });
      const [, ...others] = start((name) => (name === lost ? 0 : SECOND / 4));
      const haveRead = () => others.every(({ node }) => Object.keys(node.inspect().fields).length > 0);
      await expect.poll(haveRead).toBe(true);
      // By now, the node with the new disk has asked the others again.
      await others[0]?.host.clock.sleep(SECOND / 2);
      expect(founded()).toBe(before);
      expect(loopback.crashes).toEqual([]);
    } finally {
      await loopback.end();
    }
  },
);
