import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { plantFlaw, sourceWith } from "../../bench/protocols/plant-flaw.ts";
import { PROTOCOLS } from "../../bench/protocols/protocols.ts";
import { LOCKS } from "../../bench/protocols/raft/lock-flaws.ts";
import { QUEUE } from "../../bench/protocols/raft/queue-flaws.ts";
import { conclusionOf } from "../../runs/results/gaps.ts";
import type { Design } from "../../topologies/definition/design.ts";
import { runSeed } from "../library/workloads/support.ts";

describe.each(PROTOCOLS)("the flaws of $name", (protocol) => {
  it("all fit the design, and each changes it in a way of its own", () => {
    const sources = [sourceWith(protocol), ...protocol.flaws.map((flaw) => sourceWith(protocol, flaw))];
    expect(new Set(sources).size).toBe(sources.length);
  });

  it("have different names, under which the benchmark keeps their results", () => {
    expect(new Set(protocol.flaws.map(({ name }) => name)).size).toBe(protocol.flaws.length);
  });
});

it.for([QUEUE, LOCKS])(
  "the correct $name keeps its promises through a failover",
  { tags: ["slow"] },
  async (protocol) => {
    const folder = resolve("out/protocol-tests", protocol.name);
    const module = (await import(join(folder, plantFlaw(folder, protocol)))) as { default: Design };
    const { report } = await runSeed(module.default, "failover", 1);
    expect(conclusionOf(report).verdict).toBe("holds");
  },
);
