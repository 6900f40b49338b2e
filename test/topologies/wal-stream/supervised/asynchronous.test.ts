// @module-tag slow
import { expect, test } from "vitest";
import { DROP, PASS } from "../../../../sim/network/rule.ts";
import { walStreamAsyncSupervised } from "../../../../topologies/wal-stream/supervised/supervised.ts";
import { Story } from "../support/story.ts";

/** Runs a program on a cluster in which every node has the write k=old. */
async function run(program: (story: Story) => Promise<void>): Promise<void> {
  await new Story(walStreamAsyncSupervised).run(async (story) => {
    // The lease store needs all nodes once, when it is founded.
    await story.sleep(5000);
    await story.write("k", "old");
    await story.level();
    await program(story);
  });
}

const ACKNOWLEDGED = /^ok /;

test("a replica replaces a lost primary without an operator, and keeps what it has received", async () => {
  await run(async (story) => {
    story.machine("node-1").kill();
    await story.sleep(35_000);
    expect(await story.read("k")).toMatch(/^ok "old"/);
    expect(await story.write("k", "new")).toMatch(ACKNOWLEDGED);
  });
});

test("a primary that is cut off acknowledges writes for as long as it relies on its lease, and loses them", async () => {
  await run(async (story) => {
    const cut = story.cut(["node-1"], ["node-2", "node-3"]);
    // The last renewal was at most 11 s before the cut, and the primary relies on a renewal for 20 s.
    await story.sleep(8000);
    expect(await story.write("k", "doomed")).toMatch(ACKNOWLEDGED);
    await story.sleep(12_000);
    expect(await story.write("k", "late")).not.toMatch(ACKNOWLEDGED);
    await story.sleep(20_000);
    cut.remove();
    await story.agree();
    expect(await story.read("k")).toMatch(/^ok "old"/);
  });
});

test("the lease does not bound the loss, because it is renewed although the replicas fall behind", async () => {
  await run(async (story) => {
    // The small messages of the lease store still pass.
    story.simulation.network.addRule(({ from, size }) => (from === "node-1" && size > 1000 ? DROP : PASS));
    await story.write("large", "v".repeat(2000));
    expect(await story.write("k", "doomed")).toMatch(ACKNOWLEDGED);
    // This is twice the term of the lease.
    await story.sleep(60_000);
    expect(await story.write("other", "doomed")).toMatch(ACKNOWLEDGED);
    story.machine("node-1").kill();
    await story.sleep(35_000);
    expect(await story.read("k")).toMatch(/^ok "old"/);
  });
});
