import { expect, test } from "vitest";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { memberUseOf } from "../../../topologies/definition/members.ts";
import { protocolOf } from "../../../topologies/definition/protocol.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

const CONFIG = { replicas: 4, engine: {} };

const own = (fields: Design): Topology =>
  completeTopology({ serve: async () => async () => ({ ok: true }), ...fields });
const losing = (disks: number | "any" | "minority"): Design => ({ faultModel: { within: new Map([["wipe", disks]]) } });

test.each([
  ["wal-stream:async+sync=full", { writeQuorum: "all" }],
  ["wal-stream:semi+fallbackAfter=1s", { writeQuorum: "two", runsAlone: true }],
  ["raft:read-index+reads=lease", { reads: "lease" }],
  ["sharded:read-index+placement=ranges", { sharding: "ranges" }],
])("the protocol of %s follows its settings", (name, protocol) => {
  expect(protocolOf(topologyNamed(name) as Topology)).toMatchObject(protocol);
});

test.each<[string, Design, object]>([
  ["survives no lost disk", {}, { writeQuorum: "one", storage: "own-disks", reads: "leader", detector: "none" }],
  ["survives one", losing(1), { writeQuorum: "two" }],
  ["survives a minority", losing("minority"), { writeQuorum: "majority" }],
  ["may lose writes", { ...losing("minority"), promises: ["values-written"] }, { writeQuorum: "one" }],
  ["has a store, and survives no lost disk", { services: ["object-store"] }, { storage: "backup" }],
  ["has a store, and survives all", { services: ["object-store"], ...losing("any") }, { storage: "object-store" }],
])("a design that states nothing and %s gets the least that its promises require", (_, fields, protocol) => {
  expect(protocolOf(own(fields), CONFIG)).toMatchObject(protocol);
});

test("what a design states replaces the default, field by field", () => {
  const design = own({ ...losing(1), protocol: ({ replicas }) => ({ reads: replicas > 2 ? "majority" : "leader" }) });
  expect(protocolOf(design, CONFIG)).toMatchObject({ reads: "majority", writeQuorum: "two" });
});

test("a user's setting 'standbys' keeps its own meaning unless the protocol says otherwise", () => {
  const settings = { standbys: 0 };
  expect(memberUseOf(own({ settings })).standbys).toBe("unused");
  expect(memberUseOf(own({ settings, protocol: { memberSettings: true } })).standbys).toBe("standby");
});
