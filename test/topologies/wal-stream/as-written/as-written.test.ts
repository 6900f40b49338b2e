import { expect, test } from "vitest";
import type { ReadTarget } from "../../../../topologies/clients/client-interface.ts";
import { walStreamAsWritten } from "../../../../topologies/wal-stream/as-written/as-written.ts";
import { Story } from "../support/story.ts";

const NODE_2: ReadTarget = { role: "replica", choice: 0 };
const NODE_3: ReadTarget = { role: "replica", choice: 1 };

test("a write can return an error although everybody reads it", async () => {
  const outcome = await new Story(walStreamAsWritten).run(async (story) => {
    await story.sleep(50);
    story.say("node-2 is killed");
    story.machine("node-2").kill();
    // The first entry goes to a connection whose end nobody has noticed yet.
    await story.write("k", "a");
    await story.sleep(10);
    await story.write("k", "b");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "node-2 is killed
    write k=a: ok at 0/1
    write k=b: unknown: send-failed
    read k: ok "b" at 0/2"
  `);
});

test("a replica never gets what was written while it was away", async () => {
  const outcome = await new Story(walStreamAsWritten).run(async (story) => {
    await story.sleep(50);
    await story.write("k", "a");
    await story.sleep(50);
    story.say("node-2 is killed");
    story.machine("node-2").kill();
    await story.write("k", "b");
    story.say("node-2 comes back");
    story.machine("node-2").restart();
    await story.sleep(1000);
    await story.write("l", "c");
    await story.write("l", "d");
    await story.sleep(50);
    await story.read("l", NODE_2);
    await story.read("k", NODE_2);
    await story.read("k", NODE_3);
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: ok at 0/1
    node-2 is killed
    write k=b: ok at 0/2
    node-2 comes back
    write l=c: unknown: send-failed
    write l=d: ok at 0/4
    read l from replica 0: ok "d" at 0/2
    read k from replica 0: ok "a" at 0/2
    read k from replica 1: ok "b" at 0/3"
  `);
});
