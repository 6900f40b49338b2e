import { describe, expect, test } from "vitest";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { membersOf, withDeclaredMembers, memberUseOf } from "../../../topologies/definition/members.ts";
import type { ClusterSettings, Topology } from "../../../topologies/definition/topology.ts";
import type { RaftNodeState } from "../../../topologies/raft/node.ts";
import { Story } from "../wal-stream/support/story.ts";

const named = (id: string): Topology => topologyNamed(id) as Topology;

test("standbys follow the full members, and witnesses come last", () => {
  expect(membersOf({ replicas: 3, engine: {}, settings: { standbys: 1, witnesses: 1 } })).toEqual({
    full: ["node-1", "node-2"],
    standbys: ["node-3"],
    witnesses: ["node-4"],
  });
});

test.each([
  ["wal-stream:semi:supervised", "witness", "standby", true],
  ["wal-stream:semi", "unused", "standby", true],
  ["wal-stream:standby", "unused", "unused", false],
  ["raft:lease", "copy", "standby", true],
  ["sharded:wal-stream", "copy", "unused", true],
  ["shared-disk:careful", "unused", "unused", false],
])("%s makes a witness a %s, and a standby a %s", (id, witnesses, standbys, prefersLeaders) => {
  expect(memberUseOf(named(id))).toEqual({ witnesses, standbys, prefersLeaders });
});

test("a mode does not see the settings that it lacks", () => {
  const config = { replicas: 2, engine: {}, settings: { witnesses: 1, standbys: 1, silence: 5 } };
  expect(withDeclaredMembers(config, named("wal-stream:semi")).settings).toEqual({ standbys: 1, silence: 5 });
});

test.each(["raft", "wal-stream", "sharded", "sharded:wal-stream"])("%s refuses a leader that is no node", (id) => {
  expect(() => topologyNamed(`${id}+leaders=east`)).toThrow(/leaders/);
});

/** Runs a story without the events of the nodes, once the cluster has settled. */
function run(id: string, replicas: number, settings: ClusterSettings, program: (story: Story) => Promise<void>) {
  const shortLease = { leaseTerm: 3e9, leaseInterval: 1e9 };
  return new Story(named(id), { sentences: {}, replicas, settings: { ...shortLease, ...settings } }).run(program);
}

function leadersIn({ cluster }: Story): string {
  return [...cluster.inspect()]
    .flatMap(([node, { role }]) => (role === "primary" || role === "leader" ? [node] : []))
    .join(" ");
}

describe("preferred leaders", { tags: ["slow"] }, () => {
  test.each(["raft", "wal-stream:semi:supervised", "sharded", "sharded:wal-stream"])(
    "%s begins at the best node, goes to the next best without it, and returns",
    async (id) => {
      await run(id, 2, { leaders: "node-3 node-2" }, async (story) => {
        expect(leadersIn(story)).toBe("node-3");
        await story.sleep(2000);
        expect(await story.write("k", "a")).toMatch(/^ok/);
        story.machine("node-3").kill();
        await story.sleep(12_000);
        expect(leadersIn(story)).toBe("node-2");
        story.machine("node-3").restart();
        await story.sleep(10_000);
        expect(leadersIn(story)).toBe("node-3");
        expect(await story.read("k")).toMatch(/^ok "a"/);
      });
    },
  );

  test("a leader does not hand over to an equally good node", async () => {
    await run("raft", 2, { leaders: "node-1,node-2" }, async (story) => {
      await story.operate("transfer-leader", "node-2");
      await story.sleep(5000);
      expect(leadersIn(story)).toBe("node-2");
    });
  });
});

test("a removed standby of Raft notices it, and is added again without a vote", { tags: ["slow"] }, async () => {
  await run("raft", 3, { standbys: 1 }, async (story) => {
    await story.operate("remove-node", "node-4");
    await story.until(() => story.state("node-4")?.fields["spare"] === true, 5);
    await story.operate("add-node", "node-4");
    await story.sleep(2000);
    const { core } = story.state("node-4") as RaftNodeState;
    expect(core?.configuration.configuration.learners).toEqual([core?.id]);
  });
});

describe.each(["raft", "wal-stream:semi", "wal-stream:semi:supervised"])(
  "a standby of %s",
  { tags: ["slow"] },
  (id) => {
    const ATTEMPT = /^(failed|unknown)/;

    test("serves reads, but cannot stand in for a full member", async () => {
      await run(id, 2, { standbys: 1, leaders: "node-1" }, async (story) => {
        await story.write("k", "a");
        await story.level();
        expect(await story.read("k", { role: "replica", choice: 0, node: "node-3" })).toMatch(/^ok "a"/);
        story.machine("node-2").kill();
        await story.sleep(100);
        expect(await story.write("k", "b")).toMatch(ATTEMPT);
      });
    });

    test("is promoted only by an operator, and then runs alone without the last writes", async () => {
      const story = new Story({ ...named(id), invariants: [] }, { replicas: 3, settings: { standbys: 1 } });
      await story.run(async () => {
        const main = ["node-1", "node-2", "node-3"];
        await story.write("k", "a");
        await story.level();
        story.cut(main, ["node-4"]);
        expect(await story.write("k", "b")).toMatch(/^ok/);
        for (const node of main) story.machine(node).kill();
        await story.sleep(35_000);
        expect(leadersIn(story)).toBe("");
        await story.operate("promote-anyway", "node-4");
        await story.ready("node-4");
        expect(await story.read("k")).toMatch(/^ok "a"/);
        expect(await story.write("k", "c")).toMatch(/^ok/);
        story.machine("node-4").kill();
        story.machine("node-4").restart();
        await story.ready("node-4");
        expect(await story.read("k")).toMatch(/^ok "c"/);
      });
    });
  },
);
