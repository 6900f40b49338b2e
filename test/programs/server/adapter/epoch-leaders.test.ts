// @module-tag slow
import { expect, test } from "vitest";
import { postgresProtocol, type ServerOptions } from "../../../../programs/server/index.ts";
import { findIdleInvariants } from "../../../../runs/results/tested.ts";
import { designOf, run, storeSource } from "../../node/hosted/support.ts";

const LOGS_EPOCH = storeSource({ start: "console.log(process.argv[2])" });

/** Runs two nodes that say that they lead these epochs. */
async function lead(epochs: readonly number[], options: Partial<ServerOptions>) {
  const design = designOf(LOGS_EPOCH, {
    nodes: 2,
    args: ({ index }) => [String(epochs[index])],
    leads: (line) => ({ epoch: Number(line) }),
    ...options,
  });
  const { findings, tested } = await run(design);
  return {
    broken: findings.filter(({ kind }) => kind === "invariant-broken").map(({ message }) => message),
    held: tested.invariants,
    idle: findIdleInvariants(tested),
  };
}

test.each([{}, { oneLeaderPerEpoch: true }])("two leaders in one epoch are a finding (%j)", async (options) => {
  expect((await lead([3, 3], options)).broken).toMatchObject([{ id: "invariant-two-primaries", params: { epoch: 3 } }]);
});

test("PostgreSQL's protocol allows them", async () => {
  expect((await lead([3, 3], { oneLeaderPerEpoch: postgresProtocol.oneLeaderPerEpoch })).broken).toEqual([]);
});

test("leaders of different epochs are no finding", async () => {
  expect((await lead([3, 4], {})).broken).toEqual([]);
});

test("leaders without epochs leave the invariant untested only if the adapter declares it", async () => {
  const leads = () => true;
  expect(await lead([3, 3], { leads })).toEqual({ broken: [], held: 0, idle: [] });
  expect((await lead([3, 3], { leads, oneLeaderPerEpoch: true })).idle).toEqual(["one-leader-per-epoch"]);
});

test("the declaration needs leads", () => {
  expect(() => designOf(LOGS_EPOCH, { oneLeaderPerEpoch: true })).toThrow(/'leads'/);
});
