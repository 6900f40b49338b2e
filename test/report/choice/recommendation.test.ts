import { describe, expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import { looserNeeds, untestedRemedies } from "../../../evaluation/choice/remedies.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import { MINUTE, SECOND } from "../../../host/time.ts";
import { reasonText } from "../../../report/choice/reason.ts";
import { becauseText, caveatsOf, nextStepText, remedyText, warningsOf } from "../../../report/choice/recommendation.ts";
import { measured, named, type Changes } from "../../evaluation/support/measured.ts";
import { needing } from "../support/changed-measurements.ts";

function caveats(design: string, changes: Changes, system: System = DEFAULT_SYSTEM): string {
  const measurements = measured({ [design]: changes }, system);
  const choice = chooseDesign([named(design)], measurements, { unstated: ["writesBackWithin", "minutesAYear"] });
  return caveatsOf(choice, "en").join("\n");
}

describe("the caveats of a recommendation", () => {
  test("say what a recent read of a replica rests on: a question to the leader, or a clock", () => {
    const busy = { rate: { rate: 3_000 } };
    expect(caveats("raft:stale-reads", busy)).toContain("costs as much as a linearizable one");
    expect(caveats("raft:stale-reads", busy)).not.toContain("clock");
    expect(caveats("wal-stream:semi", busy)).toContain("whose clock has stopped");
  });

  test("speak of rebuilding a replica only if the reader has said how much data there is", () => {
    const large = { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, keys: 1e9 } };
    expect(caveats("raft:read-index", {}, large)).toContain("rebuilding a lost replica");
    expect(caveats("raft:read-index", {})).not.toContain("rebuilding");
  });

  test("speak of a machine that runs alone only if one can", () => {
    const pair = { ...DEFAULT_SYSTEM, machines: { ...DEFAULT_SYSTEM.machines, count: 2, copies: 2, shards: 2 } };
    const raft = caveats("raft:read-index", { machine: { down: 240 * MINUTE, assumed: 1 } }, pair);
    expect(raft).not.toContain("runs alone");
    expect(caveats("wal-stream:standby", {}, pair)).toContain("runs alone");
  });
});

test("an RTO that only our timeout puts beyond the need names that setting", { tags: ["slow"] }, () => {
  const hasty = needing({ writesBackWithin: SECOND }, SHIPPED["three-zones"]);
  const [remedy] = looserNeeds(chooseDesign(MAIN_DESIGNS, hasty), hasty);
  expect(remedyText(remedy, "en")).toMatch(/needs\.writesBackWithin .* follows from a setting, timeouts\.detection/);
});

test("a person who can only wait for the repair is no failover", () => {
  const failoverOf = (machine: Changes["machine"]): string => {
    const { fitting, others } = chooseDesign([named("wal-stream:semi")], measured({ "wal-stream:semi": { machine } }));
    return [...fitting, ...others][0].guarantees.failover;
  };
  expect(failoverOf({ down: 15 * MINUTE, person: 1 })).toBe("person");
  expect(failoverOf({ down: 240 * MINUTE, assumed: 1 })).toBe("none");
});

test("the next step after a standby is told with what it buys and what it costs", () => {
  const choice = chooseDesign(MAIN_DESIGNS, needing({ writesBackWithin: 60 * MINUTE, minutesAYear: 530 }));
  expect(nextStepText(choice, "en")).toMatch(/raft:read-index, buys automatic failover .* 210 a month instead of 140/);
});

test(
  "a wish for no loss and for writes faster than the round trip is called impossible, with both ways out",
  { tags: ["slow"] },
  () => {
    const hasty = needing(
      { writeP99: SECOND / 100, writesBackWithin: 60 * MINUTE, minutesAYear: 530 },
      SHIPPED["three-regions"],
    );
    const choice = chooseDesign(MAIN_DESIGNS, hasty);
    expect(warningsOf(choice, "en").join()).toContain("A write cannot both survive its zone");
    expect(looserNeeds(choice, hasty).map(({ changes }) => changes[0].field.path)).toEqual([
      "needs.writeP99",
      "needs.lost",
    ]);
  },
);

const chooseAmong = (designs: Record<string, Changes>, system?: System) =>
  chooseDesign(MAIN_DESIGNS, measured(designs, system));

test("a gain in throughput has the range of its seeds, and names a simpler mode that matches some of them", () => {
  const textWith = (rate: number): string => {
    const all = measured({
      "raft:read-index": { rate: { rate: 40_000 } },
      "raft:lease": { rate: { rate } },
      "sharded:read-index": {},
    });
    const values = { rate: [80_000, 52_000, 52_000, 52_000, 80_000, 52_000] };
    const batches = all.batches.map((batch) =>
      batch.design === "sharded:read-index" && batch.experiment === "rate" ? { ...batch, values } : batch,
    );
    return nextStepText(chooseDesign(MAIN_DESIGNS, { ...all, batches }), "en");
  };
  expect(textWith(52_000)).toMatch(/buys 1.3–2.0× the throughput .*; raft:lease gives 1.3× without it/);
  expect(textWith(40_000)).not.toContain("raft:lease");
});

test("a design whose seeds fall on both sides of a limit only seems to meet the needs", () => {
  const all = measured({ "raft:read-index": {} });
  const values = { rate: [5_900, 5_500, 5_900, 6_200, 6_100, 7_400] };
  const batches = all.batches.map((batch) => (/rate/i.test(batch.experiment) ? { ...batch, values } : batch));
  expect(becauseText(chooseDesign(MAIN_DESIGNS, { ...all, batches }), "en")).toContain("seems to meet");
  expect(becauseText(chooseDesign(MAIN_DESIGNS, all), "en")).toContain("that meets");
});

test("the largest cause of downtime is told with its own minutes, which need not be most of them", () => {
  const failuresAYear = { ...DEFAULT_SYSTEM.failuresAYear, zone: 4, process: 3, link: 3 };
  const slow = { down: 8 * MINUTE };
  const { others } = chooseAmong(
    { "raft:lease": { zone: slow, process: slow, link: slow } },
    { ...DEFAULT_SYSTEM, failuresAYear },
  );
  expect(others[0].judgements.map((each) => reasonText(each, "en")).join()).toContain(
    "80 minutes a year, 32 of them because a rack or zone",
  );
});

test.each([
  [{ count: 2 }, {}, /^A third machine may let raft:read-index .* This is untested.*machines.count 3/],
  [{ zones: 2 }, {}, /^A third site may .* untested/],
  [{ count: 2 }, { budget: 150 }, /^$/],
  [{ count: 2 }, { writesBackWithin: "1ms" }, /^$/],
])("without runs on machines %o with needs %o, only a change that can help is named", (machines, needs, text) => {
  const { system, defaults } = readSystem({
    machines,
    needs: { lost: 0, writesBackWithin: "1min", writeP99: "10ms", ...needs },
  });
  const choice = chooseDesign(MAIN_DESIGNS, measured({}, system), { unstated: unstatedNeeds(defaults) });
  expect(
    untestedRemedies(choice)
      .map((remedy) => remedyText(remedy, "en"))
      .join(),
  ).toMatch(text);
});

test("no remedy asks the reader to accept lost writes for a design that loses none", { tags: ["slow"] }, () => {
  const strict = needing({ minutesAYear: 5, writesBackWithin: 60 * MINUTE });
  const remedies = looserNeeds(chooseDesign(MAIN_DESIGNS, strict), strict);
  const ofDurable = remedies.filter(({ design }) => !["wal-stream:async", "object-store:backup"].includes(design.id));
  expect(ofDurable.flatMap(({ changes }) => changes.map(({ field }) => field.path))).toEqual(["needs.minutesAYear"]);
});
