import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { isMinorityOf } from "../../../../runs/faults/electorates.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { suites } from "../../../../scenarios/suites/suites.ts";
import { alternatingOutages } from "../../../../scenarios/wal-stream/alternating-outages.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import type { NodeStatus } from "../../../../topologies/wal-stream/control-protocol.ts";
import { onCall } from "../../../../topologies/wal-stream/on-call.ts";
import { LoneFailover } from "../../../../topologies/wal-stream/standby/lone-failover.ts";
import { walStreamStandby } from "../../../../topologies/wal-stream/standby/standby.ts";
import { Story } from "../support/story.ts";

/** A story of two nodes, with an operator on call. */
class Pair extends Story {
  private readonly design: Topology;

  constructor(design = walStreamStandby) {
    super(design);
    this.design = design;
  }

  call(name = "person"): void {
    this.simulation.host(name, async (host) => {
      await this.design.onCall?.(host, this.cluster.config, { reaction: 200 * MILLISECOND });
    });
  }

  /** Waits until a node is the primary in a certain way, and the operator's monitoring has shown it. */
  async runs(node: string, standby: NodeStatus["standby"]): Promise<void> {
    await this.until(() => this.state(node)?.fields["standby"] === standby);
    await this.sleep(1_000);
  }

  /** Reads k. The client may learn of a new primary by one failed request. */
  async value(): Promise<string> {
    await this.read("k");
    return this.read("k");
  }

  /** Writes k=a with both nodes. */
  async begin(): Promise<void> {
    this.call();
    await this.write("k", "a");
    await this.runs("node-1", "synchronous");
  }

  /** Writes k=b on node-1 alone, while node-2 has no power. */
  async loseStandby(): Promise<void> {
    await this.begin();
    this.machine("node-2").powerLoss();
    await this.runs("node-1", "alone");
    expect(await this.write("k", "b")).toMatch(/^ok/);
  }

  /** Returns the nodes whose disks the fault model allows to be lost now. */
  get dispensable(): string[] {
    const electorates = this.design.electorates?.(this.cluster.inspect()) ?? [];
    return ["node-1", "node-2"].filter((node) => isMinorityOf(electorates, new Set([node])));
  }
}

class Forgetful extends LoneFailover {
  override async poll(): Promise<NodeStatus[]> {
    this.required = [];
    return super.poll();
  }
}

/** The operator on call does not remember which node ran alone. */
const forgetful: Topology = {
  ...walStreamStandby,
  onCall: (host, config, how) => onCall(host, new Forgetful(host, { ...config, replicas: 1 }), how),
};

test("without an operator, no write is acknowledged while the standby is lost", async () => {
  await new Pair().run(async (story) => {
    expect([...story.cluster.machines.keys()]).toEqual(["node-1", "node-2"]);
    story.machine("node-2").powerLoss();
    await story.sleep(5_000);
    expect(await story.write("k", "a")).toBe("unknown: replication-timeout");
  });
});

test(
  "the standby takes over from a lost primary, which returns as the standby and can take over in turn",
  { tags: ["slow"] },
  async () => {
    await new Pair().run(async (story) => {
      await story.begin();
      story.machine("node-1").powerLoss();
      await story.runs("node-2", "alone");
      expect(await story.value()).toMatch(/^ok "a"/);
      expect(await story.write("k", "b")).toMatch(/^ok/);
      story.machine("node-1").restart();
      await story.runs("node-2", "synchronous");
      story.machine("node-2").powerLoss();
      await story.runs("node-1", "alone");
      expect(await story.value()).toMatch(/^ok "b"/);
    });
  },
);

test(
  "a primary that is cut off acknowledges nothing, and is not let run alone when the operator reaches only it",
  { tags: ["slow"] },
  async () => {
    await new Pair().run(async (story) => {
      await story.begin();
      const first = story.cut(["node-1", "client"], ["node-2", "person"]);
      await story.runs("node-2", "alone");
      story.cut(["node-1", "client", "person"], ["node-2"]);
      first.remove();
      await story.sleep(10_000);
      expect(await story.write("k", "b")).toBe("unknown: replication-timeout");
    });
  },
);

describe("when the node that ran alone is lost before the other has caught up", () => {
  async function swap(story: Pair): Promise<void> {
    await story.loseStandby();
    story.machine("node-1").powerLoss();
    story.machine("node-2").restart();
  }

  test(
    "nobody promotes the other, not even an operator who is new, and no write is lost",
    { tags: ["slow"] },
    async () => {
      await new Pair().run(async (story) => {
        await swap(story);
        story.call("newcomer");
        await story.sleep(15_000);
        expect(await story.operate("promote", "node-2")).toBe("failed: too-few-nodes");
        expect(story.state("node-2")?.role).toBe("replica");
        story.machine("node-1").restart();
        await story.ready();
        expect(await story.value()).toMatch(/^ok "b"/);
      });
    },
  );

  test("an operator who forgets that loses a write, and an invariant says so", { tags: ["slow"] }, async () => {
    const told = new Pair(forgetful).run(async (story) => {
      await swap(story);
      await story.runs("node-2", "alone");
    });
    await expect(told).rejects.toThrow("acknowledged-is-kept");
  });

  test("the seeds of suite ci catch that person too", { tags: ["slow"] }, async () => {
    const { seeds = 0 } = suites.get("ci")?.entries.find(({ scenario }) => scenario === alternatingOutages.name) ?? {};
    const verdicts: string[] = [];
    for (let seed = 1; seed <= seeds; seed++) {
      const plan = drawPlan(alternatingOutages, forgetful.id, seed);
      verdicts.push((await runPlanOn(forgetful, plan, { drain: new NodeDrain() })).verdict);
    }
    expect(verdicts).toContain("violated");
  });
});

test(
  "either disk may be lost while the standby is in step, but not that of a node that runs alone",
  { tags: ["slow"] },
  async () => {
    await new Pair().run(async (story) => {
      await story.loseStandby();
      expect(story.dispensable).toEqual(["node-2"]);
      story.machine("node-2").restart();
      await story.runs("node-1", "synchronous");
      expect(story.dispensable).toEqual(["node-1", "node-2"]);
    });
  },
);

test("a planned promotion leaves the new primary waiting for its standby", async () => {
  await new Pair().run(async (story) => {
    await story.write("k", "a");
    expect(await story.operate("promote", "node-2")).toBe("done");
    story.machine("node-1").powerLoss();
    await story.sleep(2_000);
    expect(await story.write("k", "b")).not.toMatch(/^ok/);
  });
});
