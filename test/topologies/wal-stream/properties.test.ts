import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Fault, PlannedFault } from "../../../runs/faults/fault.ts";
import { compactionRace } from "../../../scenarios/shared-disk/compaction-race.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { PLAN_SCHEMA } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunReport } from "../../../runs/run.ts";
import { staleManifest } from "../../../scenarios/shared-disk/stale-manifest.ts";
import { registerClients } from "../../../scenarios/workloads/register.ts";
import { NamedStream } from "../../../sim/random.ts";
import { type ObservedTrace, RetainedTrace } from "../../../sim/trace.ts";
import { nodeNames } from "../../../topologies/replication/local-disks.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply, RequestTerms } from "../../../topologies/serving/protocol.ts";
import { defaultWalStreamParts, type WalStreamParts } from "../../../topologies/wal-stream/parts.ts";
import { walStream, walStreamAsync, walStreamFull, walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { plansToTry } from "../../support/thorough.ts";

const MODES = [walStreamAsync, walStreamSemi, walStreamFull] as const;
const RUNS = { numRuns: plansToTry(4, 12) };

const mode = fc.constantFrom(...MODES.map(({ id }) => id));
const moment = fc.integer({ min: 0, max: 300 }).map((milliseconds) => milliseconds * MILLISECOND);
const lasting = fc.integer({ min: 1, max: 600 }).map((milliseconds) => milliseconds * MILLISECOND);
const role = fc.constantFrom("primary" as const, "replica" as const);

/** Draws faults of one kind, on any node at any time. */
function injected(fault: fc.Arbitrary<Fault>): fc.Arbitrary<PlannedFault[]> {
  const planned = fc.record({
    at: moment,
    lasts: lasting,
    duringWrite: fc.boolean(),
    on: fc.record({ role, choice: fc.integer({ min: 0, max: 5 }) }),
    fault,
  });
  return fc.array(planned, { minLength: 1, maxLength: 4 });
}

/** A scenario in which clients write and read on all nodes during the faults, and everything is healed at the end. */
function planOf(topology: string, seed: number, faults: readonly PlannedFault[]): Plan {
  const random = (purpose: string): NamedStream => new NamedStream(`${seed}/${purpose}`);
  const common = { keys: 4, pause: [0, 20 * MILLISECOND], bytes: [20, 200] } as const;
  return {
    schema: PLAN_SCHEMA,
    scenario: "property",
    topology,
    seed,
    cluster: { replicas: 2, engine: { writeBufferBytes: 512, tableBytes: 1024, level0CompactionTrigger: 2 } },
    disks: { local: "ssd", shared: "network" },
    network: "rack",
    mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
    clients: [
      ...registerClients(random("writers"), {
        ...common,
        name: "writer",
        clients: 2,
        steps: 15,
        weights: { read: 1, write: 3, delete: 1 },
        readFrom: "primary",
      }),
      ...registerClients(random("readers"), {
        ...common,
        name: "session",
        clients: 1,
        steps: 15,
        weights: { read: 3, write: 1, delete: 0 },
        readFrom: { role: "replica", fresh: "session" },
      }),
    ],
    faults: [...faults].sort((a, b) => a.at - b.at),
    onCall: { reaction: 100 * MILLISECOND },
    healing: { after: 20 * SECOND, core: 0 },
    limit: 300 * SECOND,
  };
}

const run = (plan: Plan): Promise<RunReport> => runPlan(plan, { drain: new NodeDrain() });

// ../hazards/ has crashes and partitions.
test("every mode keeps its promises if one disk is lost", { tags: ["slow"] }, async () => {
  const property = fc.asyncProperty(
    mode,
    fc.nat(1000),
    injected(fc.constant({ kind: "wipe" })),
    async (topology, seed, faults) => {
      const { verdict, findings } = await run(planOf(topology, seed, faults));
      expect({ verdict, findings }).toEqual({ verdict: "holds", findings: [] });
    },
  );
  await fc.assert(property, RUNS);
});

/** The file operations of a node on its own disk and on those of others. */
async function filesOf(plan: Plan, kinds: readonly string[]): Promise<ObservedTrace["records"]> {
  const trace = new RetainedTrace();
  const { verdict } = await runPlan(plan, { drain: new NodeDrain(), trace });
  expect(verdict).toBe("holds");
  return trace.records.filter(({ data }) => kinds.includes(data.kind));
}

describe("the problems of a shared disk cannot occur", () => {
  test(
    "compaction deletes no table that another node reads, because each node has its own disk",
    { tags: ["slow"] },
    async () => {
      const property = fc.asyncProperty(mode, fc.integer({ min: 1, max: 60 }), async (topology, seed) => {
        const plan = drawPlan(compactionRace, topology, seed);
        const { nodes, sharedDisk } = walStreamAsync.place(plan.cluster);
        expect(sharedDisk).toBeUndefined();
        for (const { mounts } of nodes) expect(mounts).toEqual(["local"]);
        const gone = await filesOf(plan, ["table-missing", "get-failed"]);
        expect(gone).toEqual([]);
      });
      await fc.assert(property, RUNS);
    },
  );

  test(
    "no manifest is stale, because a node serves only versions that it installed itself",
    { tags: ["slow"] },
    async () => {
      const property = fc.asyncProperty(mode, fc.integer({ min: 1, max: 60 }), async (topology, seed) => {
        const plan = drawPlan(staleManifest, topology, seed);
        const records = await filesOf(plan, ["version-installed", "get-served", "manifest-read"]);
        const installed = new Map<string, number>();
        for (const { host, data } of records) {
          // No node reads another's manifest, as replicas on a shared disk do.
          expect(data.kind).not.toBe("manifest-read");
          if (data.kind === "version-installed") installed.set(host, Number(data["version"]));
          else if (data.kind === "get-served") expect(data["version"]).toBe(installed.get(host));
        }
        expect(new Set(installed.keys())).toEqual(new Set(nodeNames(plan.cluster)));
      });
      await fc.assert(property, RUNS);
    },
  );
});

describe("a mistake in the design is found while an operator replaces the primary and the data of a replica:", () => {
  const { Failover, Primary, Reads } = defaultWalStreamParts;

  /** Runs semi-synchronous WAL streaming in which some classes are replaced. @returns what was wrong */
  async function foundWith(parts: Partial<WalStreamParts>, limit = 300 * SECOND): Promise<string[]> {
    const topology = walStream({
      ...walStreamSemi,
      settings: { sync: "semi" },
      parts: { ...defaultWalStreamParts, ...parts },
    });
    const step = (at: number, action: string): PlannedFault => ({
      at: at * MILLISECOND,
      lasts: 0,
      duringWrite: false,
      on: { role: "replica", choice: 0 },
      fault: { kind: "operator", action },
    });
    const plan = { ...planOf(topology.id, 1, [step(50, "promote"), step(150, "resync")]), limit };
    const { findings } = await runPlanOn(topology, plan, { drain: new NodeDrain() });
    return findings.map(({ kind, message }) => (kind === "invariant-broken" ? message.id : kind));
  }

  test("none without one", async () => expect(await foundWith({})).toEqual([]));

  test("a replica answers reads that ask the primary", { tags: ["slow"] }, async () => {
    const found = await foundWith({
      Reads: class extends Reads {
        override answer(operation: ClientOperation, { fromPrimary: _, ...terms }: RequestTerms): Promise<ClientReply> {
          return super.answer(operation, terms);
        }
      },
    });
    expect(found).toContain("answered-by-former-primary");
  });

  test("replicas discard sound data, and repair themselves", { tags: ["slow"] }, async () => {
    const parts = {
      Primary: class extends Primary {
        override get publishedDigest(): string {
          return super.publishedDigest.replace(/^./, "x");
        }
      },
    };
    // They repair themselves for ever, so the run lasts until its limit.
    const found = await foundWith(parts, 5 * SECOND);
    expect(found).toContain("sound-data-given-up");
  });

  test("steps report success although nothing has happened", { tags: ["slow"] }, async () => {
    const found = await foundWith({
      Failover: class extends Failover {
        override run(): Promise<string> {
          return Promise.resolve("");
        }
      },
    });
    expect(found).toEqual(["invariant-success-too-early"]);
  });
});
