import { describe, expect, test } from "vitest";
import { chooseDesign, doubtOf, missingRuns, type ChoiceOptions } from "../../../evaluation/choice/choose.ts";
import { missedBy } from "../../../evaluation/choice/judgements.ts";
import { withSeed } from "../../../evaluation/saved/measurements.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { measured, named, type Changes } from "../support/measured.ts";

const [ASYNC, SEMI, RAFT] = ["wal-stream:async", "wal-stream:semi", "raft:read-index"] as const;
const [SUPERVISED, SHARDED] = ["wal-stream:semi:supervised", "sharded:read-index"] as const;
const [STANDBY, STALE] = ["wal-stream:standby", "raft:stale-reads"] as const;

const spread = (count: number, zones: number): System => ({
  ...DEFAULT_SYSTEM,
  machines: { ...DEFAULT_SYSTEM.machines, count, copies: count, zones },
});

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
      [{ need: "writesBackWithin", figure: { value: 2 * MINUTE }, failure: "machine", proven: true }],
      [{ need: "lost", figure: { value: Infinity }, failure: "disk", proven: true }],
    ]);
  });

  test("takes no design whose primary may return old values, if no read may be old", { tags: ["slow"] }, () => {
    for (const needs of [{ readAge: 0 }, { consistency: "linearizable" }] as const) {
      const { ids, missed } = choose({ [SEMI]: {}, [SUPERVISED]: {}, [RAFT]: {} }, needs);
      expect(ids).toEqual([RAFT, SUPERVISED]);
      expect(missed.flat()).toMatchObject([{ need: "consistency", promised: "between-failovers" }]);
    }
  });

  test("judges the promises of a mode, whatever its name", () => {
    const promises = named(RAFT).promises.filter(({ property }) => property !== "linearizable");
    const system = { ...DEFAULT_SYSTEM, needs: { ...DEFAULT_SYSTEM.needs, readAge: 0 } };
    expect(chooseDesign([{ ...named(RAFT), promises }], measured({ [RAFT]: {} }, system)).fitting).toEqual([]);
  });

  test(
    "prefers the simplest design, then one without a lease, then fewer machines, however fast the others are",
    { tags: ["slow"] },
    () => {
      const fast = { rate: { rate: 1_000_000 } };
      const { ids } = choose({ [SHARDED]: fast, [SUPERVISED]: fast, [RAFT]: {}, [SEMI]: fast, [STANDBY]: {} });
      expect(ids).toEqual([STANDBY, SEMI, RAFT, SUPERVISED, SHARDED]);
    },
  );

  test("follows the default RTO only if the reader has said nothing about outages", { tags: ["slow"] }, () => {
    const designs = { [RAFT]: {}, [STANDBY]: { machine: { down: 60 * MINUTE, person: 1 } } };
    expect(choose(designs, {}, { unstated: ["writesBackWithin", "minutesAYear"] }).ids[0]).toBe(RAFT);
    expect(choose(designs, { minutesAYear: 500 }, { unstated: ["writesBackWithin"] }).ids[0]).toBe(STANDBY);
    expect(choose(designs, { writesBackWithin: 90 * MINUTE }, { unstated: ["minutesAYear"] }).ids[0]).toBe(STANDBY);
  });

  test.each([
    [3, 1, [STANDBY, RAFT, SUPERVISED]],
    [3, 2, [STANDBY]],
    [3, 3, [STANDBY, RAFT, SUPERVISED]],
    [4, 2, [STANDBY, RAFT]],
    [5, 2, [STANDBY]],
    [5, 3, [STANDBY, RAFT]],
  ])("with %i copies in %i zones, grants no lost writes only to %o", (count, zones, ids) => {
    expect(choose({ [STANDBY]: {}, [RAFT]: {}, [SUPERVISED]: {} }, {}, {}, spread(count, zones)).ids).toEqual(ids);
  });

  test("takes no design that carries less than the load, even if lower costs would mend that", () => {
    const slow = { rate: { rate: 3_900 }, "rate request-halved": { rate: 7_000 }, replicaRate: { rate: 1 } };
    expect(choose({ [RAFT]: slow }).ids).toEqual([]);
  });

  test("does not doubt a stated cost of a request", () => {
    const stated = { ...DEFAULT_SYSTEM, costs: { ...DEFAULT_SYSTEM.costs, request: 150_000 } };
    const slow = { rate: { rate: 5_000 }, "rate request-halved": { rate: 7_000 }, replicaRate: { rate: 1 } };
    expect(choose({ [RAFT]: slow }, {}, {}, stated).ids).toEqual([]);
  });

  test("counts it as an assumption if a stated limit on the age of reads rests on a clock", () => {
    const assumes = (...rest: [Partial<System["needs"]>, ChoiceOptions?]) =>
      choose({ [SEMI]: {} }, ...rest).fitting[0]?.guarantees.assumesClocks;
    expect([assumes({}), assumes({ consistency: "any" }), assumes({}, { unstated: ["consistency"] })]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test("does not take more machines because other costs might slow down a design that carries the load", () => {
    const tight = { rate: { rate: 6_100 }, "rate request-doubled": { rate: 3_000 } };
    expect(choose({ [SEMI]: {}, [STANDBY]: tight }).ids).toEqual([STANDBY, SEMI]);
  });

  test.each([
    [5_700, RAFT],
    [5_200, SHARDED],
  ])("after one run with %i of the needed 6,000 operations per second, goes to %s", (rate, design) => {
    const slow = { rate: { rate }, "rate request-halved": { rate: 7_000 }, replicaRate: { rate: 1 } };
    const oneSeed = measured({ [RAFT]: slow, [SHARDED]: {} }, DEFAULT_SYSTEM, 1);
    expect(chooseDesign([SHARDED, RAFT].map(named), oneSeed).fitting[0]?.topology.id).toBe(design);
  });

  test("prefers a failover by an operator to a majority of two machines, which has none", () => {
    const stuck = { machine: { down: 240 * MINUTE, assumed: 1 } };
    const { ids } = choose({ [RAFT]: stuck, [SEMI]: {} }, {}, { unstated: ["writesBackWithin", "minutesAYear"] });
    expect(ids).toEqual([SEMI, RAFT]);
  });

  test(
    "depends on a cost constant that moves a figure across its limit, and names the design for that case",
    { tags: ["slow"] },
    () => {
      const tight = { rate: { rate: 7_000 }, "rate message-doubled": { rate: 5_000 }, replicaRate: { rate: 1 } };
      expect(doubtOf(choose({ [RAFT]: tight, [SUPERVISED]: {} }))).toMatchObject({
        about: { topology: { id: RAFT } },
        judgement: { need: "rate", robustness: { variation: "message-doubled" } },
        instead: { topology: { id: SUPERVISED } },
      });
      expect(doubtOf(choose({ [RAFT]: {}, [SUPERVISED]: tight }))).toBeUndefined();
    },
  );

  test("rules out a design that would meet a limit only with lower costs, and names it for that case", () => {
    const slow = { rate: { rate: 5_000 }, "rate request-halved": { rate: 7_000 }, replicaRate: { rate: 1 } };
    const choice = choose({ [RAFT]: slow, [SUPERVISED]: {} });
    expect(choice.ids).toEqual([SUPERVISED]);
    expect(doubtOf(choice)?.instead?.topology.id).toBe(RAFT);
  });

  test("does not pass a limit of latency that no run could test", () => {
    expect(choose({ [RAFT]: { load: { writeP99: null } } }).fitting[0]?.untested).toEqual(["writeP99"]);
  });

  test("rules a design out by its median if no run could test the p99", () => {
    const rare = { load: { writeP99: null, writeP50: 70 * MILLISECOND }, replicaRate: { rate: 1 } };
    expect(choose({ [RAFT]: { ...rare, replicaLoad: rare.load } }).missed).toMatchObject([
      [{ need: "writeP99", isMedian: true }],
    ]);
  });

  test("asks for runs with other costs only where they could change it", () => {
    const choice = choose({ [RAFT]: {}, [ASYNC]: {} });
    expect(choice.fitting.flatMap(missingRuns)).toEqual([
      { design: RAFT, experiment: "load", variation: "all-doubled" },
    ]);
    expect(missingRuns(choose({ [RAFT]: {} }, {}, { unstated: ["writeP99"] }).fitting[0])).toEqual([]);
  });

  test.each([{ assumed: 1 }, { person: 1 }])("never calls an assumed time a proof: %o", (flag) => {
    const { missed } = choose({ [SEMI]: { diskFull: { down: 15 * MINUTE, ...flag } } });
    expect(missed).toMatchObject([[{ need: "writesBackWithin", failure: "diskFull", proven: false }]]);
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
    expect(choose(busy, { readAge: MILLISECOND }).missed).toMatchObject([[{ need: "rate" }]]);
  });

  test("counts the loss of a zone against the RTO only where there is another zone", () => {
    const down = { [RAFT]: { zone: { down: 240 * MINUTE, assumed: 1 } } };
    const zones = { ...DEFAULT_SYSTEM, machines: { ...DEFAULT_SYSTEM.machines, zones: 3 } };
    expect(choose(down).ids).toEqual([RAFT]);
    expect(choose(down, {}, {}, zones).missed).toMatchObject([[{ need: "writesBackWithin", failure: "zone" }]]);
    expect(choose(down, { minutesAYear: 20 }).missed).toMatchObject([[{ need: "minutesAYear", failure: "zone" }]]);
  });

  test("lets no default rule a design out, but every stated need", () => {
    const slow = { writeP99: 50 * MILLISECOND };
    const designs = { [ASYNC]: {}, [RAFT]: { load: slow, replicaLoad: slow } };
    const { ids, fitting } = choose(designs, {}, { unstated: ["lost", "writeP99"] });
    expect(ids).toEqual([RAFT, ASYNC]);
    expect(fitting[0]?.judgements.filter(({ is }) => is === "waived")).toMatchObject([{ need: "writeP99" }]);
    expect(choose(designs, {}, { unstated: ["minutesAYear"] }).ids).toEqual([]);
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

  test("does not say that a design cannot carry a load that its replicas carry too slowly", () => {
    const slow = { rate: { rate: 1_000 }, replicaLoad: { readP99: 9 * MILLISECOND } };
    expect(choose({ [RAFT]: slow }, { readP99: 5 * MILLISECOND }).missed).toMatchObject([[{ need: "readP99" }]]);
  });

  test("does not give up on replicas that nearly carry the load because their latency is in doubt", () => {
    const close = { rate: { rate: 3_000 }, replicaRate: { rate: 6_500 }, replicaLoad: { writeP99: 9.5 * MILLISECOND } };
    const [candidate] = chooseDesign([named(RAFT)], measured({ [RAFT]: close }, DEFAULT_SYSTEM, 1)).others;
    expect(candidate.readsFrom).toBe("replica");
  });

  test("relies on replicas for reads only if the others could stand in for a lost one", () => {
    const idsAt = (rate: number) => choose({ [RAFT]: { rate: { rate: 3_000 }, replicaRate: { rate } } }).ids;
    expect([7_900, 8_000].map(idsAt)).toEqual([[], [RAFT]]);
  });

  test("counts the speed of followers that answer at once only if reads may have any age", () => {
    const busy = { [STALE]: { rate: { rate: 3_000 } } };
    expect(CONSISTENCIES.filter((consistency) => choose(busy, { consistency }).ids.length > 0)).toEqual(["any"]);
  });
});
