import type { StoredRow } from "../../topologies/sharded/procedure-command.ts";
import { ShardMachine } from "../../topologies/sharded/shard/shard-machine.ts";
import { ShardReads } from "../../topologies/sharded/shard/shard-reads.ts";
import type { PlantedDesignBug } from "./planted-bug.ts";
import { planted } from "./shard-plant.ts";

/** Bugs that need a move to fail, or to meet a failover, a restart or a read. */
export const shardMoveBugs: readonly PlantedDesignBug[] = [
  {
    id: "SR-6",
    title: "after a restart, a group does not know that a range is on its way out",
    source: "redis#4627, redis#6339",
    topology: planted("SR-6", {
      parts: {
        ShardMachine: class extends ShardMachine {
          override async load(): Promise<void> {
            await super.load();
            this.hold({ leaving: undefined }, []);
          }
        },
      },
    }),
    hunt: { scenario: "shard-chaos", seeds: 60 },
  },
  {
    id: "SR-11",
    title: "the old owner of a range still answers lease reads",
    source: "tikv#8034",
    topology: planted("SR-11", {
      settings: { reads: "lease" },
      parts: {
        ShardReads: class extends ShardReads {
          protected override elsewhere(): undefined {
            return undefined;
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 10 },
  },
  {
    id: "SR-12",
    title: "a read looks at its route before it waits for the leader, and answers for a range that has moved since",
    source: "tikv#1682",
    topology: planted("SR-12", {
      parts: {
        ShardReads: class extends ShardReads {
          private readonly before = new WeakMap<readonly number[], ShardMachine["ownership"]>();

          override find(request: Parameters<ShardReads["find"]>[0]): ReturnType<ShardReads["find"]> {
            if ("read" in request) this.before.set(request.epochs, this.machineNow().ownership);
            return super.find(request);
          }

          protected override elsewhere(...[ownership, tokens, epochs]: Parameters<ShardReads["elsewhere"]>) {
            return super.elsewhere(this.before.get(epochs) ?? ownership, tokens, epochs);
          }
        },
      },
    }),
    hunt: { scenario: "slow-replicas", seeds: 20 },
  },
  {
    id: "SR-25",
    title: "a repair writes the first copy of a range again, after newer values have arrived",
    source: "scylladb#19378",
    topology: planted("SR-25", {
      parts: {
        ShardMachine: class extends ShardMachine {
          private copied: readonly StoredRow[] = [];

          protected override proceed(...[command, changes, overlay]: Parameters<ShardMachine["proceed"]>) {
            if (command.do !== "fill") return super.proceed(command, changes, overlay);
            const before = command.part === 0 ? [] : this.copied;
            this.copied = [...before, ...command.rows];
            const rows = command.luggage === undefined ? command.rows : [...command.rows, ...before];
            return super.proceed({ ...command, rows }, changes, overlay);
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 10 },
  },
  {
    id: "SR-26",
    title: "deletions are not sent to the new owner of a range, and the rows come back",
    source: "SERVER-130130",
    topology: planted("SR-26", {
      parts: {
        ShardMachine: class extends ShardMachine {
          protected override received(
            rows: Parameters<ShardMachine["received"]>[0],
          ): ReturnType<ShardMachine["received"]> {
            return super.received(rows.filter(([, value]) => value !== null));
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 30 },
  },
];
