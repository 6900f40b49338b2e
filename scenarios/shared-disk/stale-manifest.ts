import { defineScenario, hold, MILLISECOND, reader, SECOND, writer } from "../kit.ts";
import { asWritten } from "../raft/expectations.ts";

/**
 * Problem 2 of the evaluated document (see docs/designs.md): a replica uses an older manifest than the files on disk.
 * Writes are so rare that the replica's network mount keeps using its cached MANIFEST for seconds.
 */
export const staleManifest = defineScenario({
  name: "stale-manifest",
  summary: "replicas read through a network mount that caches an old manifest",
  claims: ["SD-3"],
  expectations: [
    [
      "shared-disk:as-written",
      {
        kind: "violates",
        finding: "stale-version",
        claim: "SD-3",
        withinSeeds: 15,
        also: ["table-vanished", "table-stale", "unflushed-read"],
      },
    ],
    ...hold("single", "shared-disk:careful", "wal-stream:async", "raft:read-index", "sharded:read-index"),
    ["raft:as-written", asWritten("nonlinearizable", "lost-write", "resurrected-value")],
  ],

  plan(random) {
    const limits = random("limits");
    const keys = limits.between(3, 8);
    // By default, Linux caches the attributes of a file for 3 s to 60 s.
    const attributes = limits.pick([SECOND, 3 * SECOND, 3 * SECOND]);
    return {
      cluster: {
        replicas: 2,
        engine: {
          writeBufferBytes: limits.pick([256, 512, 1024]),
          tableBytes: limits.pick([2048, 8192]),
          blockBytes: limits.pick([512, 4096]),
          bloomBitsPerKey: limits.pick([0, 10]),
          blockCacheBytes: limits.pick([0, 65_536]),
          level0CompactionTrigger: limits.pick([4, 8]),
          level0SlowdownTrigger: 12,
          level0StopTrigger: 16,
          manifestBytes: limits.pick([4096, 65_536]),
        },
      },
      disks: { local: "ssd", shared: "network" },
      network: "rack",
      mount: { attributeCacheMin: attributes, attributeCacheMax: limits.pick([attributes, 60 * SECOND]) },
      clients: [
        writer("writer", random("writer"), {
          keys,
          steps: limits.between(40, 80),
          pause: [0, 400 * MILLISECOND],
          bytes: [30, 120],
          deleteOneIn: 0,
        }),
        ...["reader-1", "reader-2"].map((name) =>
          reader(name, random(name), { keys, steps: limits.between(15, 30), pause: [200 * MILLISECOND, SECOND] }),
        ),
      ],
    };
  },
});
