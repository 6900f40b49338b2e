import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import { looserNeeds, untestedRemedies } from "../../../evaluation/choice/remedies.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import { MINUTE, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { reasonText } from "../../../report/choice/reason.ts";
import { nextStepText, remedyText } from "../../../report/choice/recommendation.ts";
import { measured, named, type Changes } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";
import { needing } from "../support/changed-measurements.ts";

test("an RTO that only our timeout puts beyond the need names that setting", { tags: ["slow"] }, () => {
  const hasty = needing({ writesBackWithin: SECOND }, SHIPPED["three-zones"]);
  const [remedy] = looserNeeds(chooseDesign(MAIN_DESIGNS, hasty), hasty);
  expect(remedyText(remedy, "en")).toContain("needs.writesBackWithin");
  expect(remedyText(remedy, "en")).toMatch(saying("remedy-timeout", { timeout: "timeouts.detection" }));
});

test("an operator who can only wait for the repair is no failover", () => {
  const failoverOf = (machine: Changes["machine"]): string => {
    const { fitting, others } = chooseDesign([named("wal-stream:semi")], measured({ "wal-stream:semi": { machine } }));
    return [...fitting, ...others][0].guarantees.failover;
  };
  expect(failoverOf({ down: 15 * MINUTE, person: 1 })).toBe("person");
  expect(failoverOf({ down: 240 * MINUTE, assumed: 1 })).toBe("none");
});

test("the next step after a standby is told with what it buys and what it costs", { tags: ["slow"] }, () => {
  const choice = chooseDesign(MAIN_DESIGNS, needing({ writesBackWithin: 60 * MINUTE, minutesAYear: 530 }));
  const price = say("en", "next-price", { work: say("en", "work-automatic"), cost: "840", own: "560" });
  expect(nextStepText(choice, "en")).toMatch(saying("next-buys", { design: "raft:read-index", price }));
  expect(nextStepText(choice, "en")).toMatch(saying("has-failover-automatic"));
});

const chooseAmong = (designs: Record<string, Changes>, system?: System) =>
  chooseDesign(MAIN_DESIGNS, measured(designs, system));

test(
  "a gain in throughput has the range of its seeds, and names a simpler mode that matches some of them",
  { tags: ["slow"] },
  () => {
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
    const gains = say("en", "has-throughput", { times: "1.3–2.0" });
    expect(textWith(52_000)).toMatch(saying("next-buys-matched", { gains, other: "raft:lease", times: "1.3" }));
    expect(textWith(40_000)).not.toContain("raft:lease");
  },
);

test("the largest cause of downtime is told with its own minutes, which need not be most of them", () => {
  const failuresAYear = { ...DEFAULT_SYSTEM.failuresAYear, zone: 4, process: 3, link: 3 };
  const slow = { down: 8 * MINUTE };
  const { others } = chooseAmong(
    { "raft:lease": { zone: slow, process: slow, link: slow } },
    { ...DEFAULT_SYSTEM, failuresAYear },
  );
  expect(others[0].judgements.map((each) => reasonText(each, "en")).join()).toMatch(
    saying("choice-miss-minutesAYear", { value: "80", part: "32", failure: say("en", "when-zone") }),
  );
});

test.each([
  [{ count: 2 }, {}, ["third-machine"]],
  [{ zones: 2 }, {}, ["third-site"]],
  [{ count: 2 }, { budget: 150 }, []],
  [{ count: 2 }, { writesBackWithin: "1ms" }, []],
] as const)(
  "without runs on machines %o with needs %o, only a change that can help is named",
  (machines, needs, kinds) => {
    const { system, defaults } = readSystem({
      machines,
      needs: { lost: 0, writesBackWithin: "1min", writeP99: "10ms", ...needs },
    });
    const choice = chooseDesign(MAIN_DESIGNS, measured({}, system), { unstated: unstatedNeeds(defaults) });
    const remedies = untestedRemedies(choice);
    expect(remedies.map(({ kind, design }) => [kind, design.id])).toEqual(
      kinds.map((kind) => [kind, "raft:read-index"]),
    );
    for (const remedy of remedies) {
      expect(remedyText(remedy, "en")).toMatch(saying("remedy-untested", { design: "raft:read-index" }));
      expect(remedyText(remedy, "en")).toContain(`machines.${Object.keys(machines).join()} 3`);
    }
  },
);

test("no remedy asks the reader to accept lost writes for a design that loses none", { tags: ["slow"] }, () => {
  const strict = needing({ minutesAYear: 5, writesBackWithin: 60 * MINUTE });
  const remedies = looserNeeds(chooseDesign(MAIN_DESIGNS, strict), strict);
  const ofDurable = remedies.filter(({ design }) => !["wal-stream:async", "object-store:backup"].includes(design.id));
  expect(ofDurable.flatMap(({ changes }) => changes.map(({ field }) => field.path))).toEqual(["needs.minutesAYear"]);
});
