import { defineScenario, MILLISECOND, reader, SECOND, writer } from "../kit.ts";
import type { Duration, Expectation, Fault, FaultSubject, FindingKind, PlannedFault, RandomStream } from "../kit.ts";
import { AS_WRITTEN, CAREFUL, SWITCH_NAMES, type SwitchName } from "../../topologies/shared-disk/switches.ts";
import type { TableDefinition } from "../../runs/results/comparison-table.ts";
import { UNPROTECTED } from "./expectations.ts";

/** The time in which faults begin. */
const SPAN: Duration = 4 * SECOND;
/** The time until the operator reacts, so short that primaries that only pause are replaced as well. */
const REACTION: Duration = 200 * MILLISECOND;

/** Switches that do not mitigate the problems of sharing a disk: they change how the disk is used or what it is. */
const NO_MITIGATIONS: readonly SwitchName[] = [
  "direct-io",
  "mapped-reads",
  "concurrent-background",
  "unsynced-writes",
  "lock",
  "exclusive-open",
  "two-groups",
  "posix-disk",
  // This is the default of NFS exports, so every mode has it.
  "sync-export",
];

const MITIGATIONS: readonly SwitchName[] = SWITCH_NAMES.filter((name) => !NO_MITIGATIONS.includes(name));

/**
 * The baseline, the mode without mitigations, the same with each mitigation alone, the careful mode, and the same
 * without each of its mitigations.
 */
export const ABLATION_TOPOLOGIES: readonly string[] = [
  "single",
  "shared-disk:as-written",
  ...MITIGATIONS.map((name) => `shared-disk:as-written+${name}`),
  "shared-disk:careful",
  ...MITIGATIONS.filter((name) => CAREFUL[name] && !AS_WRITTEN[name]).map((name) => `shared-disk:careful+no-${name}`),
];

/** The findings that the mitigations should prevent, and that the table counts. */
const UNMITIGATED: readonly FindingKind[] = [
  ...UNPROTECTED,
  ...(["stale-read", "session-broken", "nonlinearizable", "lost-write", "resurrected-value"] as const),
];

function expectationOf(topology: string): Expectation {
  // Without fencing, two primaries write to one database, and can leave logs with which it never opens again.
  if (topology === "shared-disk:careful+no-epochs") return { kind: "holds", except: [...UNMITIGATED, "no-recovery"] };
  const isComplete = topology === "single" || topology === "shared-disk:careful";
  return isComplete ? { kind: "holds" } : { kind: "holds", except: UNMITIGATED };
}

/**
 * Combines everything that a mitigation may help against: compactions, attribute caches, paused replicas, lost notices,
 * a full disk, and primaries that fail or are slow, which an operator replaces if the mode allows it.
 *
 * All modes run the same plans, whether their fault model covers the faults or not. The table compares the results.
 */
export const ablation = defineScenario({
  name: "ablation",
  summary: "compactions, caches, pauses, lost notices and failovers, with each mitigation alone and with all but one",
  expectations: ABLATION_TOPOLOGIES.map((topology) => [topology, expectationOf(topology)]),

  plan(random) {
    const limits = random("limits");
    const keys = limits.between(6, 16);
    const attributes = limits.pick([0, 100, 1000]) * MILLISECOND;
    const faults = random("faults");
    return {
      cluster: {
        replicas: 2,
        engine: {
          writeBufferBytes: limits.pick([512, 1024]),
          tableBytes: 2048,
          blockBytes: 512,
          bloomBitsPerKey: limits.pick([0, 10]),
          blockCacheBytes: limits.pick([0, 2048]),
          maxOpenTables: limits.pick([1, 64]),
          level0CompactionTrigger: 2,
          level1Bytes: 2048,
          levelSizeMultiplier: 2,
        },
        settings: { deletionDelay: SECOND, lease: SECOND },
      },
      disks: { local: "ssd", shared: "network" },
      network: "rack",
      mount: { attributeCacheMin: attributes, attributeCacheMax: 3 * attributes },
      clients: [
        ...["writer-1", "writer-2"].map((name) =>
          writer(name, random(name), {
            keys,
            steps: 100,
            pause: [0, 80 * MILLISECOND],
            bytes: [20, 200],
            deleteOneIn: 0,
          }),
        ),
        ...["reader-1", "reader-2", "reader-3"].map((name) =>
          reader(name, random(name), { keys, steps: 60, pause: [0, 120 * MILLISECOND] }),
        ),
      ],
      faults: [
        ...several(faults, 1, 3, () => faultWithinSpan(faults, "replica", { kind: "pause" }, [200, 2_000])),
        // Files kept for readers need space. No mode tolerates a full disk, so it affects all modes alike. It comes
        // last, because a database that failed to write its log accepts no more writes.
        { ...faultWithinSpan(faults, "disk", { kind: "disk-full" }, [50, 200]), at: SPAN },
        ...several(faults, 0, 1, () =>
          faultWithinSpan(faults, "primary", { kind: "packet-loss", perMillion: 400_000 }, [500, 2_000]),
        ),
        ...several(faults, 0, 1, () =>
          faultWithinSpan(
            faults,
            "primary",
            faults.pick<Fault>([{ kind: "kill" }, { kind: "pause" }, { kind: "partition", shape: "isolate" }]),
            [1_500, 3_000],
          ),
        ),
      ].sort((a, b) => a.at - b.at),
      unbounded: true,
      onCall: { reaction: REACTION },
      healing: { after: 2 * SPAN + 10 * SECOND, core: 0 },
    };
  },
});

export const ablationTable: TableDefinition = {
  title: { id: "table-ablation", params: {} },
  scenario: "ablation",
  topologies: ABLATION_TOPOLOGIES,
  measures: [
    { of: "metric", metric: "reads-failed", take: "total" },
    { of: "metric", metric: "wrong-reads", take: "total" },
    { of: "ratio", ratio: "stale-replica-read-share" },
    { of: "metric", metric: "replica-staleness", take: "p99" },
    // All rows run the same plans, so the additional bytes compared with the row without a switch are those that the
    // switch keeps for readers.
    { of: "metric", metric: "most-stored-bytes", take: "mean" },
    { of: "metric", metric: "stored-bytes", take: "mean" },
    { of: "ratio", ratio: "metadata-per-second" },
    { of: "metric", metric: "lost-writes", take: "total" },
  ],
};

function several<T>(random: RandomStream, min: number, max: number, draw: () => T): T[] {
  return Array.from({ length: random.between(min, max) }, draw);
}

/** Draws a fault that starts while clients are active, with a duration in milliseconds. */
function faultWithinSpan(
  random: RandomStream,
  role: FaultSubject["role"],
  fault: Fault,
  [min, max]: readonly [number, number],
): PlannedFault {
  return {
    at: random.below(SPAN),
    lasts: random.between(min, max) * MILLISECOND,
    duringWrite: random.chance(1, 2),
    on: { role, choice: random.choice() },
    fault,
  };
}
