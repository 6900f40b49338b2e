import { describe, expect, test } from "vitest";
import { chooseDesign, type ChoiceOptions } from "../../../evaluation/choice/choose.ts";
import { missedBy } from "../../../evaluation/choice/judge-needs.ts";
import { withSeed } from "../../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { measured, named, type Changes } from "../support/measured.ts";

const [ASYNC, SEMI, RAFT, LEASE] = ["wal-stream:async", "wal-stream:semi", "raft:read-index", "raft:lease"] as const;

function choose(
  designs: Readonly<Record<string, Changes>>,
  needs: Partial<System["needs"]> = {},
  options: ChoiceOptions = {},
  base = DEFAULT_SYSTEM,
) {
  const system = { ...base, needs: { ...base.needs, ...needs } };
  const choice = chooseDesign(Object.keys(designs).map(named), measured(designs, system), options);
  return { ...choice, ids: choice.fitting.map(({ topology }) => topology.id), missed: choice.others.map(missedBy) };
}

describe("a choice", () => {
  test("goes to a design that misses no need, and names what the others miss", () => {
    const { ids, missed } = choose({
      single: { disk: { everything: 1 } },
      [SEMI]: { machine: { down: 2 * MINUTE } },
      [RAFT]: {},
    });
    expect(ids).toEqual([RAFT]);
    expect(missed).toMatchObject([
      [{ need: "lost", figure: { value: Infinity }, failure: "disk", proven: true }],
      [{ need: "writesBackWithin", figure: { value: 2 * MINUTE }, failure: "machine", proven: true }],
    ]);
  });

  test("between equals goes to the simpler one: a supervisor needs WAL streaming and a whole Raft group", () => {
    const SUPERVISED = "wal-stream:semi:supervised";
    expect(choose({ [SUPERVISED]: {}, [RAFT]: {} }).ids).toEqual([RAFT, SUPERVISED]);
  });

  test.each([{ assumed: 1 }, { person: 1 }])("never calls an assumed time a proof: %o", (flag) => {
    const { missed } = choose({ [SEMI]: { diskFull: { down: 15 * MINUTE, ...flag } } });
    expect(missed).toMatchObject([[{ need: "writesBackWithin", failure: "diskFull", proven: false }]]);
  });

  test("prefers the cheaper design, then the one that is clearly faster under the load, then the earlier", () => {
    expect(choose({ [RAFT]: {}, [LEASE]: { load: { readP50: 0.9 * MILLISECOND } } }).ids).toEqual([RAFT, LEASE]);
    expect(choose({ [RAFT]: {}, [LEASE]: { load: { readP50: 0.1 * MILLISECOND } } }).ids).toEqual([LEASE, RAFT]);
    const slow = { load: { writeP50: 3 * MILLISECOND } };
    expect(choose({ [RAFT]: {}, single: slow }, { lost: 10 }).ids).toEqual(["single", RAFT]);
  });

  test("does not put a slower design first because the faster one promises less than it showed", () => {
    const { ids } = choose({ [SEMI]: { load: { writeP50: 3 * MILLISECOND } }, [ASYNC]: {} }, { lost: 100 });
    expect(ids).toEqual([ASYNC, SEMI]);
  });

  test("takes no design that may lose writes by design, however lucky its runs were", () => {
    expect(choose({ [ASYNC]: {} }).missed).toMatchObject([[{ need: "lost", figure: { value: 0 }, proven: false }]]);
    expect(choose({ [ASYNC]: {} }, { lost: 100 }).fitting[0]?.judgements[0]?.is).toBe("unsure");
  });

  test("judges a loss by its time, its number or both, as the needs say", () => {
    const lossy = { [ASYNC]: { machine: { lost: 200, lostTime: 100 * MILLISECOND } } };
    expect(choose(lossy, { lostTime: SECOND }).ids).toEqual([ASYNC]);
    expect(choose(lossy, { lostTime: 50 * MILLISECOND, lost: 500 }).missed).toMatchObject([
      [{ figure: { unit: "ns" } }],
    ]);
    expect(choose(lossy, { lostTime: SECOND, lost: 100 }).missed).toMatchObject([[{ figure: { unit: "count" } }]]);
  });

  test("holds the budget, the limit for reads, and room for more than the load", () => {
    const needOf = (...words: Parameters<typeof choose>) =>
      choose(...words)
        .missed.flat()
        .map(({ need }) => need);
    expect(needOf({ [RAFT]: {} }, { budget: 200 })).toEqual(["budget"]);
    expect(needOf({ [RAFT]: {} }, { readP99: MILLISECOND })).toEqual(["readP99"]);
    expect(needOf({ [RAFT]: { rate: { rate: 5_000 }, replicaRate: { rate: 5_000 } } })).toEqual(["rate"]);
  });

  test("lets replicas answer reads if the primary cannot keep up, and only if their data is recent enough", () => {
    const busy = { [SEMI]: { rate: { rate: 3_000 }, age: { p99: 10 * MILLISECOND } } };
    expect(choose(busy).fitting).toMatchObject([{ readsFrom: "replica" }]);
    expect(choose(busy, { readAge: 0 }).missed).toMatchObject([[{ need: "rate" }]]);
  });

  test("counts the loss of a zone against the RTO only where there is another zone", () => {
    const down = { [RAFT]: { zone: { down: 240 * MINUTE, assumed: 1 } } };
    const zones = { ...DEFAULT_SYSTEM, machines: { ...DEFAULT_SYSTEM.machines, zones: 3 } };
    expect(choose(down).ids).toEqual([RAFT]);
    expect(choose(down, {}, {}, zones).missed).toMatchObject([[{ need: "writesBackWithin", failure: "zone" }]]);
    expect(choose(down, { minutesAYear: 20 }).missed).toMatchObject([[{ need: "minutesAYear", failure: "zone" }]]);
  });

  test("gives up a default that no design meets, latency before durability, but never a stated need", () => {
    const slow = { writeP99: 50 * MILLISECOND };
    const designs = { [ASYNC]: {}, [RAFT]: { load: slow, replicaLoad: slow } };
    expect(choose(designs, {}, { unstated: ["lost", "writeP99"] })).toMatchObject({
      ids: [RAFT],
      waived: ["writeP99"],
    });
    expect(choose(designs, {}, { unstated: ["minutesAYear"] })).toMatchObject({ ids: [], waived: [] });
  });

  test("is not sure that a design loses nothing if a run could not read the data again", () => {
    const { fitting } = choose({ [RAFT]: { link: { lost: null, lostTime: null, everything: null } } });
    expect(fitting[0]?.judgements[0]).toMatchObject({ need: "lost", is: "unsure", failure: "link" });
  });

  test("calls no number of lost writes a proof that was calculated for a higher rate", () => {
    const { missed } = choose({ [ASYNC]: { machine: { lost: 200 } } }, { lost: 100 });
    expect(missed).toMatchObject([[{ need: "lost", proven: false }]]);
  });

  test("counts an outage until the repair in full, even if only one seed shows it", () => {
    const series = { design: RAFT, experiment: "link" } as const;
    const values = { down: 5 * MINUTE, assumed: 1, lost: 0 };
    const mixed = withSeed(measured({ [RAFT]: {} }), series, { seed: 2, build: "1234567", date: "", values });
    expect(chooseDesign([named(RAFT)], mixed).others.map(missedBy)).toMatchObject([
      [{ figure: { value: 5 * MINUTE } }],
    ]);
  });

  test("relies on replicas for reads only if the others could stand in for a lost one", () => {
    expect(choose({ [RAFT]: { rate: { rate: 3_000 }, replicaRate: { rate: 8_000 } } }).ids).toEqual([]);
  });
});
