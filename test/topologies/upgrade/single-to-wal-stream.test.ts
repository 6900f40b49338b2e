import { expect, test } from "vitest";
import type { ReadTarget } from "../../../topologies/clients/client-interface.ts";
import { singleToWalStream } from "../../../topologies/upgrade/single-to-wal-stream.ts";
import { Story } from "../wal-stream/support/story.ts";

const REPLICA: ReadTarget = { role: "replica", choice: 0, fresh: "session" };

test("a single node becomes a cluster with its data, and clients keep their sessions", async () => {
  const outcome = await new Story(singleToWalStream).run(async (story) => {
    await story.write("k", "a");
    await story.write("l", "b");
    await story.operate("start-replication", "node-1");
    await story.read("k", REPLICA);
    await story.write("k", "c");
    await story.read("k", REPLICA);
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: ok at 0/1
    write l=b: ok at 0/2
    operator: start-replication node-1
      node-1 starts epoch 1 after 2
      node-1 becomes the primary of epoch 1 at 2
      node-1 copies all data to node-2: it has no data
      node-1 copies all data to node-3: it has no data
      node-2 installs the copy up to 2
      node-1 finds node-2 up to date at 2
      node-3 installs the copy up to 2
      node-1 finds node-3 up to date at 2
      -> done
    read k from replica 0, session: ok "a" at 1/2
      node-1 publishes 3
    write k=c: ok at 1/3
    read k from replica 0, session: ok "c" at 1/3"
  `);
});

test(
  "each step of WAL streaming succeeds, or is refused for a foreseen reason as long as the node is alone",
  { tags: ["slow"] },
  async () => {
    await new Story(singleToWalStream).run(async (story) => {
      const [start, ...steps] = [...singleToWalStream.actions].reverse();
      const refusedSteps = async (): Promise<readonly string[]> => {
        const refused: string[] = [];
        for (const { name, refusals = [] } of steps) {
          for (const node of ["node-1", "node-2"]) {
            const outcome = await story.operate(name, node);
            if (outcome === "done") continue;
            expect(refusals).toContain(outcome.replace(/^.*: /, ""));
            refused.push(`${name} ${node}`);
          }
        }
        return refused;
      };
      expect(await refusedSteps()).toHaveLength(2 * steps.length);
      expect(await story.operate(start?.name ?? "", "node-2")).toBe("done");
      await story.ready();
      expect(await refusedSteps()).not.toContain("failover node-2");
    });
  },
);

test(
  "the data survives a crash at any moment of the conversion, and the operator can repeat the step",
  { tags: ["slow"] },
  async () => {
    for (let at = 0; at < 12; at++) {
      await new Story(singleToWalStream, { seed: String(at) }).run(async (story) => {
        for (let key = 0; key < 20; key++) await story.write(`k${key}`, "a");
        const done = story.operate("start-replication", "node-1");
        await story.sleep(at / 4);
        story.machine("node-1").powerLoss();
        await story.sleep(50);
        story.machine("node-1").restart();
        expect(await done).toBe("done");
        // The client learns only now that its connection is gone.
        await story.read("k0");
        for (let key = 0; key < 20; key++) expect(await story.read(`k${key}`)).toMatch(/^ok "a"/);
        expect(await story.operate("start-replication", "node-1")).toBe("done");
      });
    }
  },
);

// The node has to remove the single node's database when it starts again.
test("a crash right after the conversion leaves nothing behind", async () => {
  await new Story(singleToWalStream).run(async (story) => {
    await story.write("k", "a");
    const done = story.operate("start-replication", "node-1");
    while (story.events("epoch-began").length === 0) await story.sleep(0.01);
    story.machine("node-1").kill();
    story.machine("node-1").restart();
    expect(await done).toBe("done");
    const { cluster } = story;
    const left = singleToWalStream.leftovers?.(cluster.config, cluster.inspect(), (node, path) =>
      cluster.namesIn(node, path),
    );
    expect(left).toEqual([]);
  });
});

test("replication has started once each node has had the data, even if one copies it anew by then", () => {
  const start = singleToWalStream.actions.find(({ name }) => name === "start-replication");
  const shows = start?.effect?.("", { replicas: 1, engine: {} });
  const having = (...names: readonly string[]) =>
    new Map(names.map((name) => [name, { ready: true, role: "replica", fields: { digest: "0" } } as const]));
  expect([having("node-1"), having("node-1"), having("node-2")].map((nodes) => shows?.(nodes))).toEqual([
    false,
    false,
    true,
  ]);
});
