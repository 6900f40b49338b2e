import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import { isRoutineMessage } from "../../../explain/facts/traffic.ts";
import { messageName, withoutAbout } from "../../../explain/wording/message-name.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { register } from "../../../scenarios/client-traffic/register.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

const drain = new NodeDrain();

/** Runs a few operations without faults, and names each message that was sent. */
async function sentBy(id: string, changes: Partial<Topology> = {}) {
  const topology = { ...(topologyNamed(id) as Topology), ...changes };
  const drawn = drawPlan(register, id, 1);
  const clients = drawn.clients.map((client) => ({ ...client, steps: client.steps.slice(0, 6) }));
  const plan = { ...drawn, cluster: { ...drawn.cluster, replicas: 2 }, clients, faults: [] };
  const trace = new RetainedTrace();
  const traced = await runPlanOn(topology, plan, { drain, trace });
  const untraced = await runPlanOn(topology, plan, { drain });
  expect(traced.fingerprint).toBe(untraced.fingerprint);
  const sent = trace.records.filter(({ data }) => data.kind === "message-sent");
  for (const { data } of sent) if ("name" in data) expectFieldsToFitName(data);
  return sent.map((record) => ({ name: messageName(record.data), routine: isRoutineMessage(record) }));
}

/** A story chooses a message by its fields and shows its name, so the two must agree. */
function expectFieldsToFitName(data: TraceEvent): void {
  const { name, aboutType, aboutKey, aboutFile, aboutGroup, aboutEntries } = data;
  const text = String(name);
  const [type, subject] = text.split(" ");
  expect([aboutType, aboutGroup?.toString(), Number(aboutEntries) > 0]).toEqual([
    type,
    / g(\d+)/.exec(text)?.[1],
    /^(WAL|AppendEntries) \d/.test(text),
  ]);
  if (type === "read" || type === "write") expect(aboutKey).toBe(subject);
  if (/MANIFEST|\.log/.test(text)) expect(aboutFile).toBe(text.split(" ").at(-1));
  expect(Object.keys(withoutAbout(data)).join()).not.toContain("about");
}

describe("the messages of a run", () => {
  test.each([
    ["single", [/^write k\d+$/, /^write k\d+ ok$/]],
    ["shared-disk:as-written", [/^LOOKUP \S+$/, /^LOOKUP \S+ refused: ENOENT$/, /^WRITE \d+\.log ok$/]],
    ["wal-stream:semi", [/^hello LSN \d+$/, /^WAL \d+/, /^ack \d+$/]],
    ["wal-stream:async:as-written", [/^WAL entry$/]],
    ["raft:read-index", [/^RequestVote term 1$/, /^vote granted$/, /^AppendEntries \d+/, /^ack \d+$/]],
    ["upgrade:single", [/^write k\d+$/]],
    ["sharded:read-index", [/^AppendEntries \d+ g\d+$/, /^write k\d+ g\d+$/]],
  ])("of %s all have names", { tags: ["slow"] }, async (id, patterns) => {
    const names = await sentBy(id);
    const notable = names.filter(({ routine }) => !routine).map(({ name }) => name);
    for (const pattern of patterns) expect(notable).toContainEqual(expect.stringMatching(pattern));
    expect(names.filter(({ name }) => /^(data|datagram|raw|request) /.test(name))).toEqual([]);
    expect(notable.filter((name) => /^(heartbeat|SYN|ACK)/.test(name))).toEqual([]);
  });

  test("have the names that a design gives them, and it cannot change the run by naming them", async () => {
    const names = await sentBy("single", {
      nameMessage: ({ bytes, request }) => {
        bytes.fill(0);
        if (request !== undefined) throw new Error("no replies");
        return { name: "Put" };
      },
    });
    expect(names).toContainEqual({ name: "Put", routine: false });
    expect(names).toContainEqual({ name: "nameMessage failed: no replies", routine: false });
  });
});

test("the words of a name are translated, and a protocol's names are not", () => {
  const inChinese = (fields: object): string => messageName({ kind: "message-sent", ...fields }, "zh-CN");
  expect(inChinese({ name: "vote", outcome: "refused" })).toBe("投票被拒绝");
  expect(inChinese({ name: "AppendEntries 12" })).toBe("AppendEntries 12");
});

test("a client's transfer of money is not taken for the word that says why a role changed", () => {
  expect(messageName({ kind: "message-sent", name: "transfer" })).toBe("transfer");
});
