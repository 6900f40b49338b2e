import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { buggyTopologies } from "../../scenarios/bugs/catalogue.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import {
  offerParameters,
  parametersOf,
  readChanges,
  writeChange,
  type Parameter,
} from "../../scenarios/definition/parameters.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { resolveSettings, withPinned } from "../../topologies/definition/settings.ts";
import { nameVariant, parseVariant } from "../../topologies/definition/variant-name.ts";
import { runOn } from "../runs/support/scripted.ts";

test.each([
  ["raft", "raft", []],
  ["shared-disk:careful+no-leases+lease=1.5s", "shared-disk:careful", ["no-leases", "lease=1.5s"]],
  ["raft:lease+RF-15+tick=5ms", "raft:lease+RF-15", ["tick=5ms"]],
  ["design.mjs+lease=5s+fencing", "design.mjs", ["lease=5s", "fencing"]],
  ["./c++/a+b.mjs", "./c++/a+b.mjs", []],
  ["v1.js+v2.js", "v1.js+v2.js", []],
  ["./a.js+b/c+d.ts+lease=0.5s", "./a.js+b/c+d.ts", ["lease=0.5s"]],
])("%s has the base %s", (name, base, changes) => {
  expect(parseVariant(name)).toEqual({ base, changes });
  expect(nameVariant({ base, changes })).toBe(name);
  expect(isOwnDesign(name)).toBe(base.includes("."));
});

test("the name of a planted bug is no variant", () => {
  for (const [id, topology] of buggyTopologies) expect(topologyNamed(id)).toBe(topology);
});

test("every design accepts the default value of each switch and setting as a change", { tags: ["slow"] }, () => {
  for (const design of topologies.values()) {
    for (const parameter of parametersOf(design)) {
      const change = writeChange(parameter, parameter.usual);
      expect(readChanges(design, [change])).toEqual({ [parameter.name]: parameter.usual });
      expect(topologyNamed(`${design.id}+${change}`).promises).toEqual(design.promises);
    }
  }
});

test("values are read and written in their units", () => {
  const design = topologyNamed("wal-stream");
  expect(readChanges(design, ["silence=１．５ s"])).toEqual(readChanges(design, ["silence=1.5s"]));
  const values = readChanges(design, ["keptBytes=64KiB", "frameBytes=100", "silence=1.5s", "fallbackAfter=0"]);
  expect(values).toEqual({ keptBytes: 65_536, frameBytes: 100, silence: 1.5 * SECOND, fallbackAfter: 0 });
  const written = parametersOf(design).flatMap((each) =>
    each.name in values ? writeChange(each, values[each.name]) : [],
  );
  expect(written).toEqual(["fallbackAfter=0", "silence=1500ms", "keptBytes=64KiB", "frameBytes=100B"]);
});

test("the operator's settings are offered first, and the internal ones only accepted", () => {
  const names = (parameters: readonly Parameter[]): string[] => parameters.map(({ name }) => name);
  const { main, advanced } = offerParameters(topologyNamed("wal-stream:semi:supervised"));
  expect(names(main)).toEqual(expect.arrayContaining(["leaseTerm", "acknowledge"]));
  expect(names(advanced)).toContain("clockError");
  expect(names([...main, ...advanced])).not.toContain("asWritten");
  expect(topologyNamed("raft+founders=2").id).toBe("raft:read-index+founders=2");
});

test.each([
  ["shared-disk+leses", "unknown"],
  ["shared-disk+", "unknown"],
  ["single+lease=5s", "unknown"],
  ["shared-disk+lease", "value"],
  ["shared-disk+lease=5", "value"],
  ["shared-disk+leases=5s", "value"],
  ["raft+electionTicks=5s", "value"],
  ["wal-stream+mostLag=1s", "value"],
  ["raft+keptBytes=1s", "value"],
  ["sharded+placement=range", "refused"],
  ["sharded+shards=0", "refused"],
  ["sharded+boundaries=p h", "refused"],
  ["sharded:wal-stream+copies=1", "refused"],
  ["raft+tick=0", "refused"],
  ["raft+heartbeatTicks=50", "refused"],
  ["raft+electionTicks=2", "refused"],
  ["raft+electionTicks=14", "refused"],
  ["raft+leaders=node-1,", "refused"],
  ["upgrade:semi+tick=0", "refused"],
  ["wal-stream+fallbackAfter=-1s", "refused"],
  ["wal-stream+fallbackAfter=99999999999h", "refused"],
  ["wal-stream:semi:supervised+leaseTerm=10s", "refused"],
])("%s is refused", (name, kind) => {
  expect(() => topologyNamed(name)).toThrow(
    expect.objectContaining({ problem: expect.objectContaining({ kind }) as unknown }),
  );
});

test("a flaw of the sharded cluster can be switched off", () => {
  const defaultsOf = (id: string) => resolveSettings({ replicas: 2, engine: {} }, topologyNamed(id).settings);
  expect(defaultsOf("sharded:as-written")).toMatchObject({ reads: "local", naiveReads: true });
  expect(defaultsOf("sharded:as-written+no-any-replica")).toMatchObject({ reads: "read-index", naiveReads: true });
});

test("a plan's value that contradicts a variant returns to its default", () => {
  const config = { replicas: 2, engine: {}, settings: { leaseTerm: 3 * SECOND, leaseInterval: SECOND } };
  const usedBy = (change: string) => withPinned(config, topologyNamed(`wal-stream:semi:supervised+${change}`)).settings;
  expect(usedBy("leaseInterval=2s")).toEqual({ leaseTerm: 3 * SECOND, leaseInterval: 2 * SECOND });
  expect(usedBy("leaseInterval=5s")).toEqual({ leaseInterval: 5 * SECOND });
});

test("a variant's setting is never drawn, and neither are those that depend on it", () => {
  const drawn = (id: string): string[] => {
    const scenario = fitToDesign(scenarios.get("failover"), topologyNamed(id));
    const plans = Array.from({ length: 12 }, (_, at) => drawPlan(scenario, id, at + 1));
    return plans.flatMap(({ drawnSettings = [] }) => drawnSettings.flatMap(({ names }) => names));
  };
  expect(drawn("raft")).toEqual(expect.arrayContaining(["keptBytes", "segmentBytes"]));
  expect(drawn("raft+keptBytes=4096").filter((name) => /^(kept|segment)Bytes$/.test(name))).toEqual([]);
});

test("a variant's setting overrides that of a plan", { tags: ["slow"] }, async () => {
  const drawn = drawPlan(scenarios.get("register"), "raft:read-index", 1);
  const run = async (id: string, tick: number): Promise<string> => {
    const plan = { ...drawn, cluster: { ...drawn.cluster, settings: { ...drawn.cluster.settings, tick } } };
    return (await runOn(topologyNamed(id), plan)).fingerprint;
  };
  const asked = await run("raft", 30 * MILLISECOND);
  expect(await run("raft+tick=30ms", SECOND / 10)).toBe(asked);
  expect(await run("raft", SECOND / 10)).not.toBe(asked);
});
