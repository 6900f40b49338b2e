import { expect, test } from "vitest";
import { OpenFlag } from "../../../host/file-system.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { aimAtMount } from "../../../runs/faults/draw-faults.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { logStore, writesUnder } from "../support/log-store.ts";
import { answered, clientDoing, planOf, read, runOn, scripted, type Script } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

const FULL = planned({ kind: "disk-full" }, { at: 250, lasts: 200 });

test.each([
  [["shared"], undefined, ["disk"], "violated"],
  [["shared"], "local", undefined, "holds"],
  [["local", "shared"], undefined, ["node"], "holds"],
  [["local", "shared"], "shared", ["disk"], "violated"],
  [["local"], "shared", ["node"], "violated"],
] as const)("on a node with the disks %j, a fault for the mount %s hits %j", async (mounts, mount, hosts, verdict) => {
  const faults = mount === undefined ? [FULL] : aimAtMount([FULL], mount);
  const report = await runOn(logStore({ mounts, onError: "acknowledge" }), writesUnder(...faults));
  expect(report.faults[0]?.injection?.hosts).toEqual(hosts);
  expect(report.verdict).toBe(verdict);
});

test("a disk fault reaches a cluster file system, which has no server, and can wait for a call on it", async () => {
  const design = logStore({
    mounts: ["shared"],
    onError: "acknowledge",
    place: () => ({ nodes: [{ name: "node", mounts: ["shared"] }], sharedDisk: undefined, mount: { posix: true } }),
  });
  const trigger = { step: { call: "fsync", edge: "ends" }, nth: 3 } as const;
  for (const fault of [FULL, { ...FULL, trigger }])
    expect((await runOn(design, writesUnder(fault))).data.harms[0]?.harm).toBe("lost-writes");
});

test.each([
  [{ kind: "wipe" }, ["k0", "k1", "k2", "k3"]],
  [{ kind: "restore", age: 200 * MILLISECOND }, ["k2", "k3"]],
] as const)("%j takes writes from the shared disk", async (fault, lost) => {
  const faults = [planned(fault, { at: 460, lasts: 5 }), planned({ kind: "kill" }, { at: 470, lasts: 5 })];
  const { operations } = await runOn(logStore({ mounts: ["shared"] }), writesUnder(...faults));
  const missing = operations.filter(({ op, value }) => op === "read" && value === null).map(({ key }) => key);
  const acknowledged = operations.filter(({ op, outcome }) => op === "write" && outcome === "ok");
  expect(acknowledged.map(({ key }) => key).filter((key) => missing.includes(key))).toEqual(lost);
});

test.each([{ kind: "wipe" }, { kind: "restore", age: 200 * MILLISECOND }] as const)(
  "%j cannot hit a shared disk without a server",
  async (fault) => {
    const place = () => ({ nodes: [{ name: "node", mounts: ["shared" as const] }], mount: { posix: true } });
    const design = logStore({ mounts: ["shared"], place });
    const { faults } = await runOn(design, writesUnder(planned(fault, { at: 460, lasts: 5 })));
    expect(faults[0].injection).toBeUndefined();
  },
);

test("a design with both disks that tolerates a wipe need not survive that of the shared disk", async () => {
  const faultModel = tolerates(...COMMON_FAULTS, "wipe");
  const plan = { ...writesUnder(...aimAtMount([planned({ kind: "wipe" }, { at: 450 })], "shared")), unbounded: false };
  expect((await runOn(logStore({ faultModel, mounts: ["local", "shared"] }), plan)).faults[0]?.fate).toBe("withheld");
  expect((await runOn(logStore({ faultModel, mounts: ["shared"] }), plan)).faults[0]?.fate).toBe("fired");
});

test("a disk fault can wait for a node's call on the shared disk", async () => {
  const trigger = { step: { call: "fsync", edge: "ends" }, nth: 3 } as const;
  const { operations } = await runOn(logStore({ mounts: ["shared"] }), writesUnder({ ...FULL, trigger }));
  expect(operations.find(({ outcome }) => outcome !== "ok")?.key).toBe("k5");
});

test("the healing repairs the shared disk, even if the design's cores leave it out", async () => {
  const design = logStore({ mounts: ["shared"], cores: () => [["node"]] });
  const { data } = await runOn(design, writesUnder(planned({ kind: "disk-full" }, { at: 250, lasts: 200_000 })));
  expect(data.state).toBe("safe");
});

test("a machine's cache does not keep bytes that the server has refused", async () => {
  const byte = new Uint8Array(1);
  const overwrite: Script = async (_operation, { host }) => {
    const file = await host.fs("shared").open("/file", OpenFlag.READ_WRITE | OpenFlag.CREATE);
    for (const value of [1, 2]) {
      await file
        .write(Uint8Array.of(value), 0, 1, 0)
        .then(() => file.sync())
        .catch(() => undefined);
      await file.read(byte, 0, 1, 0);
    }
    return answered();
  };
  const error = planned(
    { kind: "disk-error", code: "EIO", when: "before", perMillion: 1_000_000, times: 1 },
    { at: 0 },
  );
  const faults = [{ ...error, trigger: { step: { call: "pwrite", edge: "begins" }, nth: 2 } } as const];
  const design = scripted(overwrite, {
    place: () => ({ nodes: [{ name: "primary", mounts: ["shared"] }], sharedDisk: "disk" }),
  });
  const client = clientDoing("client", [read("k")], { wait: 50 * MILLISECOND });
  const report = await runOn(design, planOf([client], { faults, unbounded: true }));
  expect(report.faults[0]?.fate).toBe("fired");
  expect(report.operations[0]?.outcome).toBe("ok");
  expect(byte[0]).toBe(1);
});
