import { describe, expect, test } from "vitest";
import { readSystem, readWith } from "../../../evaluation/choice/read-system.ts";
import { REQUEST_COST, SYSTEM_FIELDS, valueOfField, valueText } from "../../../evaluation/choice/system-fields.ts";
import { consistencyOf, DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";

describe("a system file", () => {
  test("gives durations with units, and everything else its default", () => {
    const { system, defaults, mistakes } = readSystem({
      disk: { sync: { p50: "0.08ms" } },
      roundTrip: { "node-node": "20 ms" },
      repair: { machine: "1.5h" },
      load: { reads: 0.9 },
    });
    expect(mistakes).toEqual([]);
    expect(system.disk.sync.p50).toBe(80 * MICROSECOND);
    // Slow operations are slower in proportion, unless the file names them too.
    const { p50, p99 } = DEFAULT_SYSTEM.disk.sync;
    expect(system.disk.sync.p99).toBeCloseTo((80 * MICROSECOND * p99) / p50, -1);
    expect(system.roundTrip).toEqual({ ...DEFAULT_SYSTEM.roundTrip, "node-node": 20 * MILLISECOND });
    expect(system.repair.machine).toBe(90 * MINUTE);
    expect(defaults).toHaveLength(SYSTEM_FIELDS.length - 4);
  });

  test("may be empty, and its fields cover the whole system", () => {
    expect(readSystem({}).system).toEqual(DEFAULT_SYSTEM);
    const leaves = (value: object): number =>
      Object.values(value as Record<string, number | object>).reduce<number>(
        (sum, each) => sum + (typeof each === "object" ? leaves(each) : 1),
        0,
      );
    expect(SYSTEM_FIELDS).toHaveLength(leaves(DEFAULT_SYSTEM));
    for (const field of SYSTEM_FIELDS) {
      const value = valueOfField(DEFAULT_SYSTEM, field);
      expect(value, field.path).toBeGreaterThanOrEqual(field.min);
      expect(value, field.path).toBeLessThanOrEqual(field.max);
      // The shared disk follows it, as a test below shows.
      if (field.path === "failuresAYear.disk") continue;
      expect(readSystem(nested(field.path, literal(valueText(field, value)))).system, field.path).toEqual(
        DEFAULT_SYSTEM,
      );
    }
  });

  test("infers copies, shards and zones from the machines, and takes a loss as a time", () => {
    const large = readSystem({ machines: { count: 24 }, roundTrip: { "node-node": "1ms" }, needs: { lost: "2s" } });
    expect(large.system.machines).toMatchObject({ count: 24, copies: 3, shards: 24, zones: 3 });
    expect(large.system.needs).toMatchObject({ lost: 0, lostTime: 2 * SECOND });
    expect(readSystem({ machines: { count: 2 } }).system.machines).toMatchObject({ copies: 2, shards: 2, zones: 1 });
    const { mistakes } = readSystem({ machines: { count: 2, copies: 3, zones: 3 } });
    expect(mistakes.map(({ params }) => params["place"])).toEqual(["machines.copies", "machines.zones"]);
  });

  test("names a consistency, which is linearizable if reads may not be old at all", () => {
    const neededBy = (needs: object) => consistencyOf(readSystem({ needs }).system);
    expect([{}, { readAge: "5s" }, { readAge: "0s" }, { consistency: "any" }].map(neededBy)).toEqual([
      "bounded",
      "bounded",
      "linearizable",
      "any",
    ]);
    const mistakesIn = (needs: object) => readSystem({ needs }).mistakes.map(({ id }) => id);
    expect(mistakesIn({ consistency: "strong" })).toEqual(["system-file-consistency"]);
    expect(mistakesIn({ consistency: "any", readAge: 0 })).toEqual(["system-file-read-age"]);
  });

  test("from before costs and the shared disk had their own fields keeps its meaning", () => {
    const old = readSystem({ machines: { requestCost: "50us" }, failuresAYear: { disk: 0.1 } });
    expect(old.mistakes).toEqual([]);
    expect(old.system.costs).toEqual({ request: 30 * MICROSECOND, message: 10 * MICROSECOND, engine: 2 * MICROSECOND });
    expect(old.system.failuresAYear.sharedDisk).toBe(0.1);
    expect(readWith(old, REQUEST_COST, 125 * MICROSECOND).system.costs).toEqual(DEFAULT_SYSTEM.costs);
  });

  test("sets the cost of a request alone", () => {
    const { costs } = readSystem({ costs: { request: "150us" } }).system;
    expect(costs).toEqual({ ...DEFAULT_SYSTEM.costs, request: 150 * MICROSECOND });
  });

  test("without a timeout gets one that is long enough for its distances", () => {
    const detection = (apart: string) => readSystem({ roundTrip: { "node-node": apart } }).system.timeouts.detection;
    expect(["2ms", "70ms"].map(detection)).toEqual([SECOND, 4 * SECOND]);
  });

  test("is refused if the timeout of one design is shorter than that of all may be", () => {
    expect(readSystem({ timeouts: { election: "1ms", lease: "0s" } }).mistakes).toMatchObject([
      { id: "system-file-duration", params: { place: "timeouts.election", text: '"1ms"', least: "100ms" } },
    ]);
    expect(readSystem({ timeouts: { lease: "100ms" } }).mistakes).toEqual([]);
  });

  test("is refused with all its mistakes at once, each with its place", () => {
    const { mistakes } = readSystem({
      disk: { sync: { p50: 5, p99: "1h" }, read: { p50: "2ms", p99: "1ms" } },
      load: { reads: 90, rate: 1.5 },
      needs: [],
      rate: 4_000,
    });
    expect(mistakes.map(({ id, params }) => [id, params["place"]])).toEqual([
      ["system-file-duration", "disk.sync.p50"],
      ["system-file-duration", "disk.sync.p99"],
      ["system-file-number", "load.reads"],
      ["system-file-whole", "load.rate"],
      ["system-file-group", "needs"],
      ["system-file-unknown", "rate"],
      ["system-file-p99", "disk.read.p99"],
    ]);
    expect(mistakes.find(({ id }) => id === "system-file-unknown")?.known).toEqual(["load.rate"]);
  });
});

/** A value as JSON has it: text only if it has a unit. */
const literal = (text: string): string | number => (Number.isNaN(Number(text)) ? text : Number(text));

const nested = (path: string, value: unknown): unknown =>
  path.split(".").reduceRight((inner, name) => ({ [name]: inner }), value);

describe("values as people type them", () => {
  test.each([
    ["needs", "writesBackWithin", "3 Minutes", 180 * SECOND],
    ["needs", "readAge", "1.5 secs", 1.5 * SECOND],
    ["repair", "person", "2 小时", 7_200 * SECOND],
    ["needs", "lost", "12", 12],
    ["load", "reads", "57 %", 0.57],
    ["load", "reads", "９０％", 0.9],
    ["load", "rate", "２５，０００", 25_000],
    ["needs", "readAge", "1。5　秒", 1.5 * SECOND],
    ["load", "bytes", "1.1kB", 1_100],
    ["load", "bytes", "4 KiB", 4_096],
    ["load", "rate", "25k/s", 25_000],
    ["load", "keys", "10,000,000", 1e7],
    ["load", "rate", "2.5万/s", 25_000],
    ["needs", "budget", "$500", 500],
    ["needs", "budget", "¥1.5万", 15_000],
    ["prices", "machineMonth", "280 EUR", 280],
    ["replication", "bandwidth", "1 Gbit/s", 125e6],
    ["replication", "bandwidth", "100MB/s", 1e8],
  ])("%s.%s may be %s", (group, name, text, value) => {
    expect(readSystem({ [group]: { [name]: text } })).toMatchObject({
      mistakes: [],
      system: { [group]: { [name]: value } },
    });
  });

  test.each([
    ["load", "bytes", "50%"],
    ["load", "rate", "$500"],
    ["load", "bytes", "1kb"],
    ["load", "reads", "90"],
    ["load", "rate", "1,250"],
    ["load", "rate", "10²"],
    ["needs", "readAge", "2 months"],
    ["needs", "lost", "5 apples"],
    ["needs", "lost", "999d"],
  ])("%s.%s may not be %s, and the mistake names that field", (group, name, text) => {
    expect(readSystem({ [group]: { [name]: text } }).mistakes).toMatchObject([
      { params: { place: `${group}.${name}` } },
    ]);
  });

  test("a refused value is quoted as the file has it, on one line", () => {
    const { mistakes } = readSystem({ load: { reads: Infinity, bytes: "4\nlines" } });
    expect(mistakes.map(({ params }) => params["text"])).toEqual(["Infinity", String.raw`"4\nlines"`]);
  });

  test("two different times for what may be lost are refused", () => {
    expect(readSystem({ needs: { lost: "5s", lostTime: "1s" } }).mistakes).toMatchObject([
      { id: "system-file-lost-twice" },
    ]);
  });
});
