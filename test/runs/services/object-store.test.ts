import { expect, test } from "vitest";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { completeTopology, connectObjectStore, MILLISECOND, SECOND } from "../../../topologies/index.ts";
import type { Host, ServiceClient } from "../../../topologies/index.ts";
import { clientDoing, planOf, read, runOn } from "../support/scripted.ts";

const CLIENTS = [clientDoing("client", [read("a")])];

/** Runs a program on a node before the node is ready. Returns its result and the sums of the run's metrics. */
async function runWith<Result>(
  numbers: Pick<Plan, "objectStore">,
  program: (store: ServiceClient, host: Host) => Promise<Result>,
) {
  let result: Result | undefined;
  const topology = completeTopology({
    services: ["object-store"],
    async serve(host) {
      if (host.name === "node-1") result = await program(connectObjectStore(host), host);
      return async () => ({ ok: true });
    },
  });
  const { metrics } = await runOn(topology, { ...planOf(CLIENTS), limit: 600 * SECOND, ...numbers });
  const sums = Object.fromEntries(metrics.map(({ name, values }) => [name, Distribution.of(values).sum]));
  return { result: result as Result, sums };
}

/** Returns the milliseconds that a number of requests take, from the fastest to the slowest. */
async function timesOf(host: Host, count: number, request: () => Promise<unknown>) {
  const times = [];
  for (let done = 0; done < count; done++) {
    const start = host.clock.monotonic();
    await request();
    times.push((host.clock.monotonic() - start) / MILLISECOND);
  }
  return times.sort((a, b) => a - b);
}

test("the store answers at once unless the plan describes it", async () => {
  const { result } = await runWith({}, (store, host) => timesOf(host, 11, () => store.put("a", 1)));
  expect(result[5]).toBeLessThan(5);
});

test("puts and gets have the median and the tail of S3", { tags: ["slow"] }, async () => {
  const { result } = await runWith({ objectStore: {} }, async (store, host) => ({
    puts: await timesOf(host, 2_000, () => store.put("a", 1)),
    gets: await timesOf(host, 2_000, () => store.get("a")),
  }));
  const { puts, gets } = result;
  const shares = [puts[1_000]! / 70, gets[1_000]! / 26, puts[1_980]! / 137, gets[1_980]! / 86];
  for (const share of shares) expect(Math.abs(share - 1)).toBeLessThan(0.2);
});

test("a large object takes the time that its bytes need, in both directions", async () => {
  const objectStore = { read: 0, write: 0, bandwidth: 100_000 };
  const { result } = await runWith({ objectStore }, async (store, host) => [
    ...(await timesOf(host, 1, () => store.put("a", new Uint8Array(30_000)))),
    ...(await timesOf(host, 1, () => store.get("a"))),
  ]);
  expect(result.map((time) => Math.floor(time / 100))).toEqual([3, 3]);
});

test("a put that fails may or may not have been made", async () => {
  const { result } = await runWith({ objectStore: { errorsPerMillion: 500_000 } }, async (store) => {
    const failed = [];
    for (let key = 0; key < 40; key++) if ((await store.put(`${key}`, 1)) === undefined) failed.push(`${key}`);
    let listed: Awaited<ReturnType<typeof store.list>>;
    while (listed === undefined) listed = await store.list("");
    return new Set(failed.map((key) => listed.some((each) => each.key === key)));
  });
  expect(result).toEqual(new Set([true, false]));
});

test("requests are counted by price class, and a list costs as much as a put", async () => {
  const { sums } = await runWith({}, async (store) => {
    for (const key of ["a", "b"]) await store.put(key, new Uint8Array(98));
    for (const key of ["a", "b", "c", "d"]) await store.get(key);
    await store.list("");
    await store.delete("a");
  });
  expect(sums).toMatchObject({ "object-writes": 3, "object-reads": 4, "object-deletes": 1, "object-bytes": 100 });
});

test("a plan whose tail is below its median is refused", () => {
  const plan = { ...planOf(CLIENTS), objectStore: { writeP99: MILLISECOND } };
  expect(() => parsePlan(plan)).toThrow("objectStore.writeP99: is less than the median");
});
