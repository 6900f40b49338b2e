// @module-tag slow
import { expect, test } from "vitest";
import { ContentIndex } from "../../../explain/contents/content-index.ts";
import { HeldData } from "../../../explain/facts/held-data.ts";
import { RunRecorder } from "../../../explain/facts/run-recorder.ts";
import { OpenFlag } from "../../../host/file-system.ts";
import { fieldsOf } from "../../../host/message-name.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace, type TraceRecord } from "../../../sim/trace.ts";
import { openLog } from "../../../topologies/blocks/log.ts";
import { connectObjectStore } from "../../../topologies/blocks/services.ts";
import { openValues } from "../../../topologies/blocks/values.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

const drain = new NodeDrain();

/** Records a run, and checks that it is the same as without a recorder. */
async function record(scenario: string, name: string, own?: Topology) {
  const plan = drawPlan(scenarios.get(scenario) as Scenario, name, 1);
  const topology = own ?? topologyOf(plan);
  const trace = new RunRecorder(topology, plan);
  const report = await runPlanOn(topology, plan, { drain, trace, unmeasured: true });
  const { fingerprint, nodeDigest, verdict } = await runPlanOn(topology, plan, { drain, unmeasured: true });
  expect(report).toMatchObject({ fingerprint, nodeDigest, verdict });
  const { records } = trace;
  const contents = new ContentIndex(records, trace.contentsOf(report));
  const ofKind = (kind: string): TraceRecord[] => records.filter(({ data }) => data.kind === kind);
  return { plan, records, contents, ofKind };
}

test.each([
  ["primary-crash", "wal-stream:async"],
  ["hazard-compaction", "wal-stream:async:as-written"],
  ["primary-partition", "raft:lease"],
  ["calm-move-shard", "sharded:read-index"],
  ["hazard-compaction", "shared-disk:as-written"],
])("in %s on %s, a node stores only values that a message has brought it", async (scenario, design) => {
  const { records, contents, ofKind } = await record(scenario, design);
  const written = new Set(ofKind("client-invoked").map(({ data }) => data["value"]));
  const known = new Set<string>();
  const unexplained: TraceRecord[] = [];
  for (const each of records) {
    const { index, host, data } = each;
    const carried = (contents.of(index)?.writes ?? []).map(({ key, value }) => `${host} ${key} ${value}`);
    if (data.kind === "message-delivered") for (const write of carried) known.add(write);
    const isOfClient = data.kind === "key-stored" && written.has(data["value"]);
    if (isOfClient && !known.has(`${host} ${data["key"]} ${data["value"]}`)) unexplained.push(each);
  }
  expect(ofKind("key-stored").filter(({ data }) => written.has(data["value"])).length).toBeGreaterThan(10);
  expect(unexplained).toEqual([]);

  // Only the bytes of tables, and pieces of other files, stay undecoded.
  const messages = ofKind("message-sent").filter(({ data }) => data["name"] !== undefined);
  const unread = messages.filter(({ index }) => {
    const { body, gaps, files } = contents.of(index) ?? {};
    return body === undefined || (gaps?.includes("undecoded") === true && files === undefined);
  });
  expect(unread).toEqual([]);

  const replies = messages.flatMap(({ index, data }) => {
    const request = records[contents.of(index)?.answers ?? -1]?.data;
    return request === undefined ? [] : { request, reply: data };
  });
  expect(replies.length).toBeGreaterThan(10);
  for (const { request, reply } of replies)
    expect([request["from"], request["to"], request["name"]]).toEqual([reply["to"], reply["from"], reply["name"]]);
});

test("a shared disk's messages show the manifest's edits, and none finds a table after its removal", async () => {
  const { contents, ofKind } = await record("hazard-compaction", "shared-disk:as-written");
  const removals = ofKind("file-unlinked").filter(({ data }) => String(data["path"]).endsWith(".sst"));
  expect(removals).not.toEqual([]);
  const sent = ofKind("message-sent");
  for (const removal of removals) {
    const file = String(removal.data["path"]).slice("/db/".length);
    const found = sent.filter(({ data }) => data["name"] === `GETATTR ${file}` && data["outcome"] === "ok");
    expect(found.filter(({ index }) => index > removal.index)).toEqual([]);
    const edits = sent.filter(({ data }) => String(data["name"]).startsWith("WRITE MANIFEST"));
    expect(edits.flatMap(({ index }) => contents.of(index)?.files)).toContain(file);
  }
  expect(sent.map(({ data }) => data["name"])).toContain("GETATTR /db/");
});

test("each entry of a replicated log appears in one sync, in order", async () => {
  const { contents, ofKind } = await record("hazard-compaction", "raft:lease");
  const syncs = ofKind("file-synced").filter(({ host }) => host === "node-1");
  const indexes = syncs
    .flatMap(({ index }) => contents.of(index)?.body)
    .flatMap((part) => fieldsOf(part)["index"] ?? []);
  expect(indexes.length).toBeGreaterThan(10);
  expect(indexes).toEqual(indexes.map((_, at) => at + 1));
});

test("what a user's node holds is known at every moment, also after crashes", async () => {
  const design = completeTopology({
    operations: ["read", "write"],
    services: ["object-store"],
    async serve(host, _, report) {
      const log = await openLog<{ key: string; note: number }>(host);
      const values = await openValues(host, { starts: 0 });
      await values.set({ starts: values.get("starts") + 1 });
      const file = await host.fs("local").open("/own", OpenFlag.WRITE | OpenFlag.CREATE);
      await file.write(encodeUtf8('{"a":1}'), 0, 7, 0);
      await connectObjectStore(host).put(host.name, { up: true });
      return async () => {
        report({ isAsked: true });
        await log.append([{ key: "own", note: log.entries.length }]);
        if (log.entries.length > 3) await log.truncate(1);
        host.recorder?.trace({ kind: "truth" }, { log: log.entries, values: { starts: values.get("starts") } });
        return { ok: true };
      };
    },
  });
  const { plan, records, contents, ofKind } = await record("hazard-crash", "./own.ts", design);
  const held = new HeldData(records, contents);
  expect(ofKind("log-shortened")).not.toEqual([]);
  expect(ofKind("log-opened").length).toBeGreaterThan(3);
  for (const { host, index } of ofKind("truth")) {
    const { log, values, files } = held.at(host, index);
    expect({ log, values }).toEqual(contents.of(index)?.body);
    expect([...files.keys()]).toEqual(["/own"]);
    expect(contents.of(files.get("/own")?.lastWrite ?? -1)?.body).toEqual({ a: 1 });
  }
  expect(held.at("object-store", Infinity).items.get("node-2")).toEqual({ up: true });
  // Only a change of the state is recorded, which is one for each start.
  expect(ofKind("state-reported").length).toBeLessThanOrEqual(ofKind("log-opened").length);
  expect(contents.of(ofKind("state-reported")[0]?.index ?? -1)?.body).toEqual({ isAsked: true });

  // Stories repeat a run with other traces, and rely on the same indexes.
  const trace = new RetainedTrace();
  await runPlanOn(design, plan, { drain, trace });
  expect(trace.records).toEqual(records);
  expect(new HeldData(records, new ContentIndex(records, undefined)).at("node-1", Infinity).values).toBeUndefined();
});
