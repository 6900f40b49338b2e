// @module-tag slow
import { afterEach, expect, test } from "vitest";
import { OpenFlag } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { printToConsole, warnings } from "../../host/warnings.ts";
import { huntDesign } from "../../hunt/hunt-design.ts";
import { toCase } from "../../hunt/make-case.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import type { Program, ProgramArguments } from "../../programs/program.ts";
import { designOfServer } from "../../programs/server/adapter/server-design.ts";
import type { ServerOptions } from "../../programs/server/index.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import type { Finding, Scenario } from "../../runs/scenario.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { faultFreePlan } from "../../scenarios/profile/profile-plan.ts";
import { folderWith } from "../programs/node/support/programs.ts";
import { ADAPTER, createProgram } from "../programs/server/adapter/fake-server.ts";

interface Start {
  readonly host: Host;
  readonly given: ProgramArguments;
  readonly isEmpty: boolean;
}

afterEach(() => warnings.printWith(printToConsole));

async function work({ clock }: Host, events: number): Promise<void> {
  for (let event = 0; event < events; event++) await clock.sleep(MILLISECOND / 10);
}

const costlyFirstStart = ({ host, isEmpty }: Start): Promise<void> => work(host, isEmpty ? 11_000 : 0);

/** The server calls `start` before it listens, and then creates a file by which it knows a used disk. */
function createServer(start: (start: Start) => Promise<void>, adapter: Partial<ServerOptions> = {}) {
  const plain = createProgram(() => undefined);
  const starts: ("empty" | "used")[] = [];
  const begin = async (host: Host, given: ProgramArguments): Promise<void> => {
    const disk = host.fs("local");
    const isEmpty = (await disk.readdir("/")).length === 0;
    starts.push(isEmpty ? "empty" : "used");
    await start({ host, given, isEmpty });
    if (isEmpty) await (await disk.open("/formatted", OpenFlag.WRITE | OpenFlag.CREATE)).close();
  };
  const open: Program["open"] = async (...placement) => {
    const launcher = await plain.open(...placement);
    return {
      ...launcher,
      createProcess(host, listener) {
        const process = launcher.createProcess(host, listener);
        return { ...process, run: (given) => begin(host, given).then(() => process.run(given)) };
      },
    };
  };
  const design = checkedTopology("fake", designOfServer({ ...plain, libraries: {}, open }, { ...ADAPTER, ...adapter }));
  const run = (changes: Partial<Plan> = {}) =>
    runPlanOn(design, { ...faultFreePlan(design), ...changes }, { drain: new NodeDrain() });
  return { design, starts, run };
}

test("a costly first start is made once, and a machine that makes it again gets the same run", async () => {
  const { starts, run } = createServer(costlyFirstStart);
  const reports = [await run(), await run({ seed: 1 })];
  // The second start shows that the cluster comes back.
  expect(starts).toEqual(["empty", "used", "used", "used"]);
  expect(reports).toMatchObject(Array(2).fill({ verdict: "holds", beganPrepared: true }));
  expect((await createServer(costlyFirstStart).run({ seed: 1 })).fingerprint).toBe(reports[1]?.fingerprint);
});

test("no start from prepared disks draws the random numbers of the set-up again", async () => {
  const drawn = { empty: [] as number[], used: [] as number[] };
  const { run } = createServer((start) => {
    drawn[start.isEmpty ? "empty" : "used"].push(start.host.random("id").uint32());
    return costlyFirstStart(start);
  });
  await run({ seed: 0 });
  expect([drawn.empty.length, drawn.used.length]).toEqual([1, 2]);
  expect(drawn.used).not.toContain(drawn.empty[0]);
});

test("a case uses the set-up of its hunt, and begins from prepared disks even if that is no longer worthwhile", async () => {
  const { starts, run } = createServer(costlyFirstStart);
  const { fingerprint } = await run();
  expect((await run({ preparedDisks: "always" })).fingerprint).toBe(fingerprint);
  expect(starts).toEqual(["empty", "used", "used", "used"]);
  expect((await createServer(() => Promise.resolve()).run({ preparedDisks: "always" })).beganPrepared).toBe(true);
});

test.each([
  ["is cheap", () => Promise.resolve()],
  ["costs no more than a restart", ({ host }: Start) => work(host, 11_000)],
])("a server whose first start %s runs as it does without prepared disks", async (_, start) => {
  const report = await createServer(start).run();
  expect(report.beganPrepared).toBeUndefined();
  expect(report.fingerprint).toBe((await createServer(start, { preparedDisks: false }).run()).fingerprint);
});

test("the clock, the times of files and the given files go on from the set-up, and 'setup' is repeated", async () => {
  const seen: { age: number; note: string }[] = [];
  const setups: boolean[] = [];
  const { run } = createServer(
    async ({ host, given, isEmpty }) => {
      if (isEmpty) return void given.files.set("/etc/note", Buffer.from("changed"));
      const { modified } = await host.fs("local").stat("/formatted");
      const note = Buffer.from(given.files.get("/etc/note") ?? []).toString();
      seen.push({ age: Math.round(((host.clock.wall() - modified) * 1000) / SECOND), note });
    },
    {
      preparedDisks: true,
      files: { "/etc/note": "given" },
      setup: ({ restarted }) => Promise.resolve(setups.push(restarted) > 0),
    },
  );
  await run();
  expect(seen.at(-1)).toEqual({ age: 6, note: "changed" });
  expect(setups).toEqual([false, true, true]);
});

test("a wiped node starts from an empty disk", async () => {
  const { starts, run } = createServer(() => Promise.resolve(), { preparedDisks: true });
  const wipe = { at: SECOND, lasts: MILLISECOND, on: { role: "node", choice: 0 }, fault: { kind: "wipe" } } as const;
  await run({ faults: [wipe], unbounded: true, healing: { after: 2 * SECOND, notBefore: 2 * SECOND, core: 0 } });
  expect(starts).toEqual(["empty", "used", "used", "empty"]);
});

test("a server that does not come back from its disks gets a warning, and runs from empty ones", async () => {
  const warned: string[] = [];
  warnings.printWith(({ kind }) => warned.push(kind));
  const fail = ({ isEmpty }: Start) => (isEmpty ? Promise.resolve() : Promise.reject(new Error("bad log")));
  const report = await createServer(fail, { preparedDisks: true }).run();
  expect([report.verdict, report.beganPrepared, warned]).toEqual(["holds", undefined, ["no-restart"]]);
});

test("a crash on prepared disks that only some runs have is a finding, whose case says how the run began", async () => {
  const { design, starts, run } = createServer((start) =>
    starts.length > 2 ? Promise.reject(new Error("bad log")) : costlyFirstStart(start),
  );
  const report = await run();
  const finding = report.findings[0] as Finding;
  expect(finding.kind).toBe("node-crashed");
  const saved = toCase({ design, designWord: "fake", plan: faultFreePlan(design), report, finding });
  expect(saved.plan.preparedDisks).toBe("always");
});

test("a short hunt of a costly cluster counts its whole checklist", async () => {
  const { design } = createServer(costlyFirstStart, { nodes: 2 });
  const limits = { search: { runs: 1, seconds: Infinity }, shrinking: { runs: 0, seconds: Infinity } };
  const run = runOnThisThread(design);
  const outcome = await huntDesign({
    ...limits,
    design,
    word: "fake",
    seed: 1,
    cases: folderWith({}),
    workers: 1,
    run,
  });
  expect([outcome.findings, outcome.checklist?.isPartial]).toEqual([[], undefined]);
  expect(outcome.checklist?.kinds.map(({ kind }) => kind)).toContain("check-first-start");
});

test("most plans may begin from prepared disks, but none that hits the first start", () => {
  const { design } = createServer(costlyFirstStart);
  const register = scenarios.get("register") as Scenario;
  const countPrepared = (scenario: Scenario): number =>
    Array.from({ length: 64 }, (_, seed) => drawPlan(fitToDesign(scenario, design), "fake", seed)).filter(
      ({ preparedDisks }) => preparedDisks !== undefined,
    ).length;
  expect(countPrepared(register)).toBeGreaterThan(50);
  expect(countPrepared(register)).toBeLessThan(64);
  const kill = { at: 0, lasts: 0, on: { role: "node", choice: 0 }, fault: { kind: "kill" }, fromStart: true } as const;
  expect(countPrepared({ ...register, plan: (...given) => ({ ...register.plan(...given), faults: [kill] }) })).toBe(0);
});
