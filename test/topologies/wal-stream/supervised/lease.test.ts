import { expect, test } from "vitest";
import type { Host } from "../../../../host/host.ts";
import type { ClusterClient } from "../../../../topologies/clients/client-interface.ts";
import { Lease } from "../../../../topologies/wal-stream/supervised/lease.ts";

test("a lease keeps its latest epoch when it is released, and when a replaced primary takes it", async () => {
  let value: string | null = null;
  const store: ClusterClient = {
    execute(operation) {
      if (operation.op === "cas") value = operation.to;
      return Promise.resolve({ value, node: "store" });
    },
  };
  const leaseOn = (name: string) =>
    new Lease({ name, incarnation: 1, clock: { monotonic: () => 0 } } as Host, store, 30);
  const [replaced, successor] = [leaseOn("node-1"), leaseOn("node-2")];
  await successor.take(5);
  await successor.release();
  expect(await replaced.holder()).toBe("nobody");
  await replaced.take(1);
  expect(replaced.epoch).toBe(5);
});
