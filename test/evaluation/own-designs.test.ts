import { describe, expect, test } from "vitest";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { judgementOf, type Candidate } from "../../evaluation/choice/judgements.ts";
import { exposureOf, machinesOf } from "../../evaluation/deployment.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import { parseMeasurements, withOutline } from "../../evaluation/saved/measurements.ts";
import { outlinedDesign, outlineOf } from "../../evaluation/saved/outline.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type FailureKind, type System } from "../../evaluation/system.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MINUTE, SECOND } from "../../host/time.ts";
import { say } from "../../messages/render.ts";
import { reasonText } from "../../report/choice/reason.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/figure-text.ts";
import { ownTopologies } from "../../scenarios/definition/own-topologies.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { completeTopology, type Design } from "../../topologies/definition/design.ts";
import { COMMON_FAULTS, tolerates } from "../../topologies/definition/fault-model.ts";
import { openDatabase } from "../../topologies/index.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { heldBy, measured } from "./support/measured.ts";

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

/** One node with the database on its own disk. Every half hour it copies all values to the shared disk. */
function backedUp(id: string, fields: Partial<Design> = {}): Topology {
  const topology = completeTopology({
    id,
    operations: ["read", "write"],
    faultModel: tolerates(...COMMON_FAULTS, "wipe"),
    roles: [{ role: "primary", holders: () => ["node"], whenVacant: "nobody" }],
    place: () => ({ nodes: [{ name: "node", mounts: ["local", "shared"] }], sharedDisk: "storage" }),
    async serve(host) {
      const own = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: {} });
      const backup = await openDatabase({ host, fs: host.fs("shared"), directory: "/backup", options: {} });
      const changed = new Map<string, string>();
      host.spawn("backup", async () => {
        while (!host.stop.requested) {
          await host.clock.sleep(30 * MINUTE);
          for (const [key, value] of changed)
            await backup.put(encoder.encode(key), encoder.encode(value), { sync: true });
          changed.clear();
        }
      });
      return async (operation) => {
        if (operation.op === "write") {
          await own.put(encoder.encode(operation.key), encoder.encode(operation.value), { sync: true });
          changed.set(operation.key, operation.value);
          return { ok: true };
        }
        if (operation.op !== "read") throw new TypeError(`${operation.op} was not declared`);
        const key = encoder.encode(operation.key);
        const stored = (await own.get(key)) ?? (await backup.get(key));
        return { ok: true, value: stored === undefined ? null : decoder.decode(stored) };
      };
    },
    ...fields,
  });
  ownTopologies.add(id, topology);
  return topology;
}

describe("a design with a disk of its own and a shared one", () => {
  const topology = backedUp("./backed-up.mjs");
  const conditions = { system: DEFAULT_SYSTEM, topology, size: "quick", seed: 1 } as const;
  const run = async (kind: FailureKind) => {
    const { faults, metrics } = await runPlan(EXPERIMENTS[kind].plan(conditions), {
      drain: new NodeDrain(),
      answersOnly: true,
    });
    const wiped = faults.flatMap(({ planned, injection }) =>
      planned.fault.kind === "wipe" ? (injection?.hosts ?? []) : [],
    );
    return { wiped, values: EXPERIMENTS[kind].values(metrics, conditions) };
  };

  test("loses the writes since its last backup with its own disk, but not all data", { tags: ["slow"] }, async () => {
    const { wiped, values } = await run("disk");
    expect(wiped).toEqual(["node"]);
    expect(values["lost"]).toBeGreaterThan(0);
    expect(values["everything"]).toBe(0);
  });

  test("loses its shared disk in an experiment that none of ours has", { tags: ["slow"] }, async () => {
    expect((await run("sharedDisk")).wiped).toEqual(["storage"]);
    expect(exposureOf(topology, DEFAULT_SYSTEM)).toEqual(expect.arrayContaining(["disk", "sharedDisk"]));
    expect(MAIN_DESIGNS.flatMap((design) => exposureOf(design, DEFAULT_SYSTEM))).not.toContain("sharedDisk");
  });

  test("pays for the machines that it places, also if it says how many copies it keeps", () => {
    expect(machinesOf(backedUp("./one-copy.mjs", { copies: () => 1 }), DEFAULT_SYSTEM)).toBe(2);
  });
});

test("a design that has lost old data is not said to have lost all of it", () => {
  const topology = backedUp("./one-shard-lost.mjs");
  const runs = measured({ [topology.id]: { disk: { lost: 200, everything: 1 } } });
  const measurements = { ...runs, designs: [outlineOf(topology, DEFAULT_SYSTEM)] };
  const [candidate] = chooseDesign([topology], measurements).others;
  expect(reasonText(judgementOf(candidate, "lost"), "en")).toBe(
    say("en", "choice-miss-old-data", { failure: say("en", "when-disk") }),
  );
  expect(designRows(measurements).map((row) => cellText(row, "lost-writes", "en").value)).toEqual([
    say("en", "measured-old-data"),
  ]);
});

describe("a loss that the lag does not explain", () => {
  const bounded = backedUp("./bounded.mjs", {
    promises: ["linearizable", { property: "loss-bounded", bound: 30 * MINUTE }],
  });
  const measuredFor = ({ id }: Topology, needs: Partial<System["needs"]> = {}) =>
    measured(
      { [id]: { disk: { lost: 900, lostTime: SECOND } } },
      { ...DEFAULT_SYSTEM, needs: { ...DEFAULT_SYSTEM.needs, ...needs } },
    );
  const judged = (topology: Topology, needs: Partial<System["needs"]>) => {
    const { fitting, others } = chooseDesign([topology], {
      ...measuredFor(topology, needs),
      verdicts: [heldBy(topology.id)],
    });
    return judgementOf([...fitting, ...others][0] as Candidate, "lost");
  };

  test("is judged by the promised bound, because runs are shorter than that", () => {
    expect(judged(bounded, { lostTime: 60 * MINUTE })?.is).toBe("met");
    expect(judged(bounded, { lost: 5_000 })?.is).toBe("missed");
    const tooMuch = judged(bounded, { lostTime: MINUTE });
    expect([tooMuch?.is, tooMuch && reasonText(tooMuch, "en")]).toEqual([
      "missed",
      say("en", "choice-miss-lost-bound", { bound: "30 min", limit: "1 min" }),
    ]);
  });

  test("never surely meets a limit without such a promise, and its cell says that it may be greater", () => {
    const silent = backedUp("./silent.mjs");
    expect(judged(silent, { lostTime: 60 * MINUTE })?.is).toBe("unsure");
    const below = [silent, bounded].flatMap((each) =>
      designRows(measuredFor(each)).map((row) => cellText(row, "lost-time", "en").below),
    );
    expect(below).toEqual([
      say("en", "measured-loss-or-more"),
      say("en", "measured-promised-loss", { value: "30 min" }),
    ]);
  });

  test("is in the shipped figures only if a promise bounds it", () => {
    const losses = Object.values(SHIPPED)
      .flatMap((measurements) => MAIN_DESIGNS.flatMap((design) => figureOf("lost-time", design, measurements) ?? []))
      .filter(({ value }) => value > 0 && value < Infinity);
    expect(new Set(losses.map(({ setting }) => setting?.path))).toEqual(new Set(["replication.lag", "loss-bounded"]));
  });
});

describe("saved measurements of a user's design", () => {
  const topology = backedUp("./saved.mjs");
  const [before, outline] = [measured({ [topology.id]: {}, single: {} }), outlineOf(topology, DEFAULT_SYSTEM)];

  test("give the same choice without its code", () => {
    const read = parseMeasurements(JSON.parse(JSON.stringify(withOutline(before, outline, "1234567"))));
    const judge = (designs: readonly Topology[]) =>
      chooseDesign(designs, read).fitting.map(({ topology: _, ...rest }) => rest);
    expect(judge([topology])).toHaveLength(1);
    expect(judge(read.designs?.map(outlinedDesign) ?? [])).toEqual(judge([topology]));
  });

  test("are removed when its code has changed", () => {
    expect(new Set(withOutline(before, outline, "changed").batches.map(({ design }) => design))).toEqual(
      new Set(["single"]),
    );
  });
});
