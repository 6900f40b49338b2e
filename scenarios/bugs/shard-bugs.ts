import { ShardMachine } from "../../topologies/sharded/shard/shard-machine.ts";
import type { ExcludedBug, PlantedDesignBug } from "./planted-bug.ts";
import { planted } from "./shard-plant.ts";

/** Bugs of clusters in which ranges change their owners. */
export const shardBugs: readonly PlantedDesignBug[] = [
  {
    id: "SR-1",
    title: "changes made while a range is copied are lost",
    source: "dgraph#2338, dgraph#4538",
    topology: planted("SR-1", {
      parts: {
        ShardMachine: class extends ShardMachine {
          override changesOf(procedure: number): ReturnType<ShardMachine["changesOf"]> {
            // Not as a literal: V8 doubles the size of the whole bundle if it contains a wide character.
            return super.changesOf(procedure, String.fromCharCode(0xffff));
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 10 },
  },
  {
    id: "SR-2",
    title: "a range's old owner accepts changes for too long",
    source: "dgraph#4496",
    topology: planted("SR-2", {
      parts: {
        ShardMachine: class extends ShardMachine {
          protected override notOwned(keys: readonly string[]): ReturnType<ShardMachine["notOwned"]> {
            const refusal = super.notOwned(keys);
            return refusal?.ok === false && refusal.code === "moving" ? undefined : refusal;
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 5 },
  },
  {
    id: "SR-7",
    title: "the old owner of a range accepts changes along an old route",
    source: "SERVER-54711, tikv#4125",
    topology: planted("SR-7", {
      parts: {
        ShardMachine: class extends ShardMachine {
          protected override notOwned(): undefined {
            return undefined;
          }

          protected override isCurrent(): boolean {
            return true;
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 5 },
  },
  {
    id: "SR-9",
    title: "a range's new owner does not know which requests were carried out: a retry is applied twice",
    source: "Raft dissertation, section 6.3",
    topology: planted("SR-9", {
      parts: {
        ShardMachine: class extends ShardMachine {
          override metadataOf(
            range: Parameters<ShardMachine["metadataOf"]>[0],
          ): ReturnType<ShardMachine["metadataOf"]> {
            return { ...super.metadataOf(range), clients: [0, []] };
          }
        },
      },
    }),
    hunt: { scenario: "lost-answers", seeds: 8 },
  },
  {
    id: "SR-10",
    title: "a read of several groups is no snapshot",
    source: "by construction",
    topology: planted("SR-10", { settings: { reads: "read-index", naiveReads: true } }),
    hunt: { scenario: "moving-accounts", seeds: 5 },
  },
  {
    id: "SR-29",
    title: "a new owner does not get a higher epoch, so the old one is believed",
    source: "valkey#974",
    topology: planted("SR-29", {
      parts: {
        ShardMachine: class extends ShardMachine {
          protected override proceed(...[command, changes, overlay]: Parameters<ShardMachine["proceed"]>) {
            if (command.do !== "hand-over") return super.proceed(command, changes, overlay);
            const [from, to, epoch, group] = command.route;
            return super.proceed({ ...command, route: [from, to, epoch - 1, group] }, changes, overlay);
          }
        },
      },
    }),
    hunt: { scenario: "moving-accounts", seeds: 5 },
  },
];

/** Published bugs of sharded systems that cannot occur in this design. */
export const excludedShardBugs: readonly ExcludedBug[] = [
  {
    id: "SR-4",
    title: "a snapshot of a wide range overwrites a part that has been split off",
    source: "cockroach#36611",
    reason: "each group has a database of its own, and a snapshot replaces only that",
  },
  {
    id: "SR-13",
    title: "an overlapped replica is destroyed apart from the snapshot that replaces it",
    source: "tikv#7027, tikv#7002",
    reason: "no two groups share a database, so no snapshot overlaps another replica",
  },
  {
    id: "SR-15",
    title: "a leader hands over during a split, and nobody campaigns in the new group",
    source: "tikv#12410, tikv#17602",
    reason: "a split divides a range within its group and creates no group",
  },
  {
    id: "SR-16",
    title: "a replica of a merged group stays for ever",
    source: "tikv#15919",
    reason: "a merge joins ranges, and all groups continue to exist",
  },
  {
    id: "SR-18",
    title: "a new leader does not know the newest read timestamp",
    source: "tikv#8468, tikv#8508",
    reason: "reads leave no timestamps: a transaction locks what it reads, and the locks are in the group's log",
  },
  {
    id: "SR-19",
    title: "after a merge, the clock of the other side decides what is old",
    source: "cockroach#83345",
    reason: "positions are made of epochs and log indexes, never of clocks",
  },
  {
    id: "SR-20",
    title: "a split range forgets which old versions are deleted",
    source: "cockroach#16216",
    reason: "there are no reads of old versions",
  },
  {
    id: "SR-24",
    title: "a split is given up half way, and its parts are never opened",
    source: "yugabyte#32438",
    reason: "a group splits a range by a single log entry, so there is nothing half way",
  },
  {
    id: "SR-32",
    title: "a short stall makes the balancer merge ranges, which makes them slower still",
    source: "cockroach#62700, cockroach#41317",
    reason: "ranges are merged only if they were cold at three looks in a row",
  },
];
