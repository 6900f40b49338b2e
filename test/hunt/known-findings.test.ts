import { expect, test } from "vitest";
import type { SearchedRun } from "../../hunt/plan-runner.ts";
import { KnownFindings } from "../../hunt/known-findings.ts";
import type { Need } from "../../runs/faults/needs.ts";
import type { FindingIdentity } from "../../runs/judge/naming/finding-identity.ts";
import type { Plan } from "../../runs/plans/plan.ts";

const BAD_LOG = { kind: "node-crashed", detail: "Error: the log is damaged" } as const;
const NO_TABLE = { kind: "node-crashed", detail: "Error: table # is missing" } as const;
const LOSS = { kind: "lost-write" } as const;
const DISORDER = { kind: "nonlinearizable" } as const;
const STALL = { kind: "no-recovery" } as const;

function runWith(...identities: FindingIdentity[]): SearchedRun {
  return { verdict: "violated", findings: identities, identities } as Partial<SearchedRun> as SearchedRun;
}

test("a known loss accounts for the disorder of its own run, but not for that of another run", () => {
  const known = new KnownFindings([LOSS]);
  expect(known.findNew(runWith(DISORDER, LOSS, STALL))).toBeUndefined();
  expect(known.findNew(runWith(DISORDER))).toBe(DISORDER);
});

test("a known finding hides nothing graver", () => {
  expect(new KnownFindings([DISORDER]).findNew(runWith(DISORDER, LOSS))).toBe(LOSS);
});

test("a known crash accounts for a stall, but neither for another crash nor for lost data", () => {
  const known = new KnownFindings([BAD_LOG]);
  expect(known.findNew(runWith(BAD_LOG, STALL))).toBeUndefined();
  expect(known.findNew(runWith(BAD_LOG, NO_TABLE))).toBe(NO_TABLE);
  expect(known.findNew(runWith(BAD_LOG, STALL, LOSS))).toBe(LOSS);
});

test("a known assertion accounts for no stall, because it does not stop its node", () => {
  const broken = { kind: "assertion-broken", detail: "the log is sorted" } as const;
  const known = new KnownFindings([broken]);
  expect(known.findNew(runWith(broken))).toBeUndefined();
  expect(known.findNew(runWith(broken, STALL))).toBe(STALL);
});

test("a known loss of the old build hides no loss of the new one", () => {
  const known = new KnownFindings([{ ...LOSS, build: "old" }]);
  expect(known.findNew(runWith({ ...LOSS, build: "old" }))).toBeUndefined();
  expect(known.findNew(runWith(LOSS))).toBe(LOSS);
});

test("only the findings that the user has named account for a run, and not those that the hunt has reported", () => {
  const known = new KnownFindings([BAD_LOG]);
  known.add(LOSS);
  const runs = [runWith(BAD_LOG, STALL), runWith(BAD_LOG, LOSS), runWith(LOSS)];
  expect(runs.map((run) => known.hasOnlyNamed(run))).toEqual([true, false, false]);
});

test("shrinking may keep a known finding of the original run, but may not add one", async () => {
  const known = new KnownFindings([BAD_LOG, LOSS]);
  const seenIn = async (smaller: SearchedRun): Promise<unknown> => {
    const run = known.avoidedBy(() => Promise.resolve(smaller), runWith(BAD_LOG, DISORDER));
    return (await run({} as Plan))?.identities;
  };
  expect(await seenIn(runWith(BAD_LOG, DISORDER))).toContain(DISORDER);
  expect(await seenIn(runWith(LOSS, DISORDER))).toEqual([]);
});

/** Returns a run with a copy of a finding, because each real run has objects of its own. */
function runMeeting(found: FindingIdentity, ...needs: Need[]): SearchedRun {
  return { ...runWith({ ...found }), needs };
}

test("a known finding accounts only for runs that have met its need, unless its case does not record one", () => {
  const runs = [runMeeting(LOSS, "power-loss"), runMeeting(LOSS, "kill-or-network", "disk-error")];
  const listNew = (known: FindingIdentity) => runs.map((run) => new KnownFindings([known]).findNew(run));
  expect(listNew({ ...LOSS, needs: "power-loss" })).toEqual([undefined, LOSS]);
  expect(listNew(LOSS)).toEqual([undefined, undefined]);
});

test("the finding of a milder run is new, even if the known one may need less or comes from a case", () => {
  const open = { ...LOSS, needs: "power-loss", mayNeedLess: true } as const;
  const milder = runMeeting(LOSS, "kill-or-network");
  expect(new KnownFindings([open]).findNew(milder)).toEqual(LOSS);
  expect(new KnownFindings([{ ...open, isSaved: true }]).findNew(milder)).toEqual(LOSS);
  const crash = { ...BAD_LOG, needs: "power-loss", isSaved: true } as const;
  expect(new KnownFindings([crash]).findNew(runMeeting(BAD_LOG))).toEqual(BAD_LOG);
});

test("a lost write that another check has found is not listed again", () => {
  const known = new KnownFindings([{ ...LOSS, needs: "power-loss" }]);
  expect(known.findNew(runMeeting({ ...DISORDER, name: "lost-write" }, "power-loss"))).toBeUndefined();
});

test("a frequent known finding is examined ever more rarely in runs with rarer faults", () => {
  const known = new KnownFindings([{ ...LOSS, needs: "kill-or-network" }]);
  const examined = [];
  for (let number = 1; number <= 40; number++) {
    const run = runMeeting(LOSS, "power-loss");
    const doubt = known.findDoubt(run, number);
    if (doubt === undefined) continue;
    examined.push(number);
    known.dismiss(doubt, run, number);
  }
  expect(examined).toEqual([1, 3, 7, 15, 31]);
});

test("a crash without faults is the same flaw under any fault", () => {
  const known = new KnownFindings([{ ...BAD_LOG, needs: "no-fault" }]);
  const run = runMeeting(BAD_LOG, "power-loss");
  expect([known.findNew(run), known.findDoubt(run, 1)]).toEqual([undefined, undefined]);
});
