// @module-tag slow
import { expect, test } from "vitest";
import { CorruptionError } from "../../../engine/base/errors.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { Follower } from "../../../topologies/object-store/follower.ts";
import { objectStoreWriter } from "../../../topologies/object-store/object-store.ts";
import { defaultObjectStoreParts } from "../../../topologies/object-store/parts.ts";
import { WriterNode } from "../../../topologies/object-store/writer-node.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clientDoing, planOf, read, runOn, write } from "../../runs/support/scripted.ts";

const on = { role: "replica", choice: 0 } as const;
const kill: PlannedFault = { fault: { kind: "kill" }, on, at: SECOND, lasts: 100 * MILLISECOND, duringWrite: false };
const plan = planOf([clientDoing("client", [write("a", "1"), read("a"), write("b", "2")], { wait: SECOND })], {
  cluster: { replicas: 1, engine: {} },
  faults: [kill],
  healing: { after: 5 * SECOND, core: 0 },
});

class IdleNode extends WriterNode {
  protected override async work(): Promise<void> {}
}

class DamagedFollower extends Follower {
  override open(): never {
    throw new CorruptionError("CURRENT", undefined, "it names no manifest");
  }
}

/** The standby is replaced by another node after its restart. */
function withStandby(start: Topology["startNode"]): Topology {
  return {
    ...objectStoreWriter,
    startNode: (host, config) =>
      host.name === "node-2" && host.incarnation > 1 ? start(host, config) : objectStoreWriter.startNode(host, config),
  };
}

test("the standby answers reads again after a restart", async () => {
  const { verdict, data } = await runOn(objectStoreWriter, plan);
  expect([verdict, data.state]).toEqual(["holds", "safe"]);
});

test.each([
  ["never returns to its work", IdleNode, defaultObjectStoreParts],
  ["cannot open its data", WriterNode, { ...defaultObjectStoreParts, Follower: DamagedFollower }],
])("a standby that %s breaks the promise of convergence", async (_, Node, parts) => {
  const design = withStandby((host, config) => new Node(host, config, parts));
  expect((await runOn(design, plan)).findings).toMatchObject([{ kind: "no-convergence", host: "node-2" }]);
});
