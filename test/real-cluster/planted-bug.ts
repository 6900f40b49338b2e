import { type DatabaseSettings, openDatabase } from "../../engine/index.ts";
import { planted } from "../../scenarios/bugs/raft-plant.ts";
import { ReplicatedStore } from "../../topologies/replication/replicated-store.ts";
import { isStateKey } from "../../topologies/replication/store-state.ts";

/**
 * Raft with a bug that only a restart reveals, and every restart does: a node loses its data, but keeps the position up
 * to which it has applied the log. The published bugs need luck in timing, which a gate cannot rely on.
 */
export const forgetfulRaft = planted("forgetful", {
  parts: {
    ReplicatedStore: class extends ReplicatedStore {
      static override async open(settings: DatabaseSettings): Promise<ReplicatedStore> {
        const database = await openDatabase(settings);
        for await (const [key] of database.iterator()) if (!isStateKey(key)) await database.delete(key);
        await database.close();
        return super.open(settings);
      }
    },
  },
});
