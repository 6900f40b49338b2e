// @module-tag slow
/** Draws tests as users might write them, careless ones too, for three broken stores and their correct baseline. */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { RunReport } from "../../../runs/run.ts";
import type { RandomStream } from "../../../scenarios/index.ts";
import { canaryClient, MILLISECOND as MS, reader, SECOND, writer } from "../../../scenarios/index.ts";
import { plansToTry } from "../../support/thorough.ts";
import { createStore, testPlan, type Flaw } from "./stores.ts";

const pause = fc.constantFrom([0, MS], [5 * MS, 10 * MS], [100 * MS, 200 * MS]);
const activity = fc.record({ keys: fc.constantFrom(1, 3, 30), steps: fc.constantFrom(3, 25), pause });
const fault = fc.record(
  {
    fault: fc.constantFrom("power-loss", "power-loss", "kill", "pause", "wipe"),
    at: fc.constantFrom(200, 20 * MS, 200 * MS, 400 * SECOND),
    on: fc.constantFrom("primary", "primary", "coordinator"),
    duringWrite: fc.boolean(),
  },
  { requiredKeys: ["fault"] },
);
const userTest = fc
  .record({
    clients: fc.option(fc.record({ writes: activity, reads: fc.option(activity), hasCanary: fc.boolean() })),
    fields: fc.record(
      {
        faults: fc.array(fault, { maxLength: 2 }),
        healing: fc.constantFrom(undefined, { after: 10 * MS }),
        limit: fc.constant(300 * SECOND),
      },
      { requiredKeys: ["faults"] },
    ),
    seeds: fc.integer({ min: 1, max: 3 }),
  })
  // The default clients work until the last fault, and a plan is refused if their pauses exceed its limit.
  .filter(({ clients, fields }) => clients !== null || fields.faults.every(({ at = 0 }) => at < SECOND));

type UserTest = typeof userTest extends fc.Arbitrary<infer Drawn> ? Drawn : never;

function planOf({ clients, fields }: UserTest) {
  if (clients === null) return { ...fields };
  const { writes, reads, hasCanary } = clients;
  return (random: (purpose: string) => RandomStream) => ({
    ...fields,
    clients: [
      writer("writer", random("writer"), { ...writes, bytes: [8, 16], deleteOneIn: 0 }),
      ...(reads === null ? [] : [reader("reader", random("reader"), reads)]),
      ...(hasCanary ? [canaryClient({ keys: 4, span: 20 * MS })] : []),
    ],
  });
}

const isWrite = ({ by, op, outcome }: RecordedOperation) => by === "client" && op === "write" && outcome === "ok";
const returns = (write: RecordedOperation) => (read: RecordedOperation) =>
  read.readOnly && read.outcome === "ok" && read.value === write.value;

/** These conditions use only the history, and not the controls, so they can contradict the controls. */
const COULD_SEE: Record<Flaw, (report: RunReport) => boolean> = {
  /** A write from before a power loss was read after it. */
  unsynced: ({ operations, faults }) =>
    faults.some(
      ({ planned, injection }) =>
        ["power-loss", "kill"].includes(planned.fault.kind) &&
        injection !== undefined &&
        operations.some(
          (write) =>
            isWrite(write) &&
            write.completed < injection.to &&
            operations.some((read) => read.completed > injection.from && returns(write)(read)),
        ),
    ),
  /** A client read a key after a write of it had been acknowledged. */
  unreplicated: ({ operations }) =>
    operations.some(
      (read) =>
        read.by === "client" &&
        read.readOnly &&
        operations.some((write) => isWrite(write) && write.key === read.key && write.completed < read.completed),
    ),
  /** A write of the earlier half was read. */
  dropping({ operations }) {
    const writes = operations.filter(isWrite);
    return writes.slice(0, Math.max(4, writes.length / 2)).some((write) => operations.some(returns(write)));
  },
};

const IS_ASKED: Record<Flaw, (drawn: UserTest) => boolean> = {
  unsynced: ({ fields }) => fields.faults.some((each) => each.fault === "power-loss"),
  unreplicated: ({ clients }) => clients?.reads !== null,
  dropping: () => true,
};

test.for(Object.keys(COULD_SEE) as Flaw[])(
  "a store that is %s passes only a test that could have seen it",
  async (flaw) => {
    const results = new Set();
    const property = fc.asyncProperty(userTest.filter(IS_ASKED[flaw]), async (drawn) => {
      const { result, reports } = await testPlan(planOf(drawn), createStore(flaw), drawn.seeds);
      results.add(result);
      if (result === "passes") expect(reports.some(COULD_SEE[flaw])).toBe(true);
    });
    await fc.assert(property, { numRuns: plansToTry(25, 200) });
    expect(results).toContain("undecided");
  },
);

test("a correct store fails no test", async () => {
  const results = new Set();
  const property = fc.asyncProperty(userTest, async (drawn) => {
    const { result } = await testPlan(planOf(drawn), createStore(), drawn.seeds);
    results.add(result);
    expect(result).not.toBe("fails");
  });
  await fc.assert(property, { numRuns: plansToTry(40, 300) });
  expect(results).toEqual(new Set(["passes", "undecided"]));
});
