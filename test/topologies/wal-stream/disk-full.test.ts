import { expect, test } from "vitest";
import { walStreamAsync, walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { Story } from "./support/story.ts";

const MUCH = 2 ** 40;
/** More than the free space in the last allocated page. */
const LARGE = "v".repeat(10_000);

test("a primary with a full disk refuses changes and continues once there is room", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("the disk of node-1 is full when many writes arrive");
    story.disk("node-1").setCapacity(0);
    await story.quietly(() => story.write("k", LARGE));
    await story.write("k", "c");
    story.say("there is room again");
    story.disk("node-1").setCapacity(MUCH);
    await story.ready();
    await story.write("k", "d");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    the disk of node-1 is full when many writes arrive
    write k=c: failed: disk-full
    there is room again
      node-1 becomes the primary of epoch 1 at 1
      node-1 finds node-2 up to date at 1
      node-1 finds node-3 up to date at 1
      node-1 publishes 2
    write k=d: ok at 1/2"
  `);
});

test("a replica with a full disk falls behind and catches up once there is room", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("the disk of node-3 is full during many writes");
    story.disk("node-3").setCapacity(0);
    await story.quietly(() => story.write("k", LARGE));
    await story.sleep(500);
    story.say("there is room again");
    story.disk("node-3").setCapacity(MUCH);
    await story.ready();
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    the disk of node-3 is full during many writes
      node-3 has a full disk
    there is room again
      node-1 finds node-3 up to date at 2"
  `);
});

// Found by seed 100031 of failover on wal-stream:async: a database failure caused by a full disk was mistaken for a
// bug.
test("a database that failed because of a full disk is reopened once there is room", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("the database of node-1 has a full disk");
    const full = story.disk("node-1").faults.add({
      fault: { kind: "error", code: "ENOSPC", when: "before" },
      calls: ["pwrite"],
      path: /store-/,
    });
    await story.write("k", "b");
    await story.until(() => story.events("disk-full").length > 0);
    await story.write("k", "c");
    story.say("there is room again");
    story.disk("node-1").faults.remove(full);
    await story.ready();
    await story.write("k", "d");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    the database of node-1 has a full disk
      node-1 has a full disk
      node-1 does not know the result of 2: disk-failed
    write k=b: unknown: disk-failed
    write k=c: failed: disk-full
    there is room again
      node-1 becomes the primary of epoch 1 at 2
      node-1 publishes 2
      node-1 finds node-2 up to date at 2
      node-1 finds node-3 up to date at 2
      node-1 publishes 3
    write k=d: ok at 1/3"
  `);
});

test("an operator learns at once that a node cannot record a request, and that its result is unknown", async () => {
  await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.disk("node-3").setCapacity(0);
    expect(await story.operate("resync", "node-3")).toContain("disk-failed");
    story.disk("node-3").setCapacity(MUCH);
    await story.ready();
    await story.agree();
  });
});
