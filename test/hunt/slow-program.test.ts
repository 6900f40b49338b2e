// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { shrinkFailure, type ShrunkFailure } from "../../hunt/make-case.ts";
import { runOnThisThread, runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { printHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign, type HuntRequest } from "../../hunt/hunt-design.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { wasiDesign } from "../../programs/server/maelstrom/index.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { scenarios as catalogue } from "../../scenarios/catalogue.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../scenarios/profile/profile-plan.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { bundled, faultline } from "../cli/support/faultline.ts";
import { assemble, storeSource, WRITE_TABLE, type StoreParts } from "../programs/wasi/programs.ts";
import { pattern, saying } from "../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-slow-"));
/** The items for short writes fill a page with keys, which the store's small table cannot tell apart. */
const OPTIONS = { nodes: 1, operations: ["read", "write"], withoutFaults: ["short-transfer"] } as const;
/** It stops unless it has written its whole table, so that only a power loss can lose its data. */
const UNSYNCED = {
  save: `(i32.store (i32.const 8) (i32.const 0)) ${WRITE_TABLE}
    (if (i32.ne (i32.load (i32.const 8)) (i32.const 512)) (then unreachable))`,
};
beforeAll(bundled, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

/** Makes a small store pass for a Go server. */
function createSlowStore(parts: StoreParts, onRun?: () => void) {
  const plain = wasiDesign(assemble(join(folder, "store.wasm"), storeSource(parts)), OPTIONS);
  const open: typeof plain.wasiProgram.open = (config) => {
    onRun?.();
    return plain.wasiProgram.open(config);
  };
  return checkedTopology("store", { ...plain, wasiProgram: { ...plain.wasiProgram, open, interleaves: true } });
}

/** `totals` has the number of all runs so far, after each run of the search. */
async function huntStore(parts: StoreParts, runs: number) {
  let total = 0;
  const design = createSlowStore(parts, () => total++);
  const totals: number[] = [];
  const controls: unknown[] = [];
  const request: HuntRequest = {
    design,
    word: join(folder, "design.mjs"),
    seed: 1,
    search: { runs, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    cases: folder,
    workers: 1,
    run: runOnThisThread(design),
    onCounted(attempt) {
      totals.push(total);
      controls.push(attempt.controls);
    },
  };
  const outcome = await huntDesign(request);
  return { outcome, totals, total, firstControls: controls[0] };
}

test(
  "a slow program is profiled once, and after its checklist it is told how long to hunt",
  { tags: ["long"] },
  async () => {
    const { outcome, totals, firstControls } = await huntStore({}, 3);
    // The profiles of the storage, the phases and the traffic, and the first run with its repetition and its control.
    expect(totals[0]).toBe(6);
    expect(firstControls).toContainEqual(expect.objectContaining({ name: "lost-write" }));
    const afterChecklist = {
      ...outcome,
      verdict: "nothing-found",
      problems: [],
      ledger: [],
      checklistSeconds: undefined,
    };
    const print = (search: HuntRequest["search"]): string => {
      const out = textTerminal();
      printHunt(out, { ...afterChecklist, request: { ...outcome.request, search } });
      return out.text;
    };
    const longer = saying("hunt-next-longer", { runs: saying("count-run", { count: 3 }) });
    expect(print({ runs: Infinity, seconds: 18 })).toMatch(pattern`${longer}\n.* --time 100m\n`);
    expect(print({ runs: 3, seconds: 18 })).not.toContain("--time");
  },
);

test.each([
  ["never compacts", {}, 5],
  ["writes no file", { save: "" }, 6],
])(
  "a slow program that %s gets the same profile of its storage as a quick one, with fewer starts",
  async (_, parts, wanted) => {
    const slow = createSlowStore(parts);
    let starts = 0;
    const open: typeof slow.wasiProgram.open = async (config) => {
      const run = await slow.wasiProgram.open(config);
      const start = run.startNode.bind(run);
      const startNode: typeof start = (host) => {
        starts++;
        return start(host);
      };
      return Object.assign(run, { startNode });
    };
    const design = { ...slow, wasiProgram: { ...slow.wasiProgram, open } };
    const { profile } = await runOnThisThread(design)(faultFreePlan(design), undefined, { profiles: "basic" });
    expect(starts).toBe(wanted);
    expect(profile.usual.some((step) => "message" in step)).toBe(true);
    expect(profile.rare).toContainEqual({ call: "pread", edge: "ends" });
    const quick = await profileDesign(
      { ...slow, wasiProgram: { ...slow.wasiProgram, interleaves: false } },
      thisThread,
    );
    expect(profile.storage).toEqual(quick.storage);
  },
);

test("a hunt says to build a program again before its repair is checked, and that its promises are the defaults", async () => {
  const out = textTerminal();
  printHunt(out, (await huntStore(UNSYNCED, 20)).outcome, true);
  expect(out.text).toMatch(saying("hunt-next-promises"));
  const build = saying("hunt-next-build", { file: "store.wasm" });
  expect(out.text).toMatch(pattern`${build}\s+npx faultline run --cases[^]*${saying("hunt-next-replay-built")}`);
  expect(out.text).not.toContain("--against HEAD");
});

test(
  "the need and the story of a finding cost a slow program few runs, and a replay repeats none of its reruns",
  { tags: ["long"] },
  async () => {
    const { outcome, totals, total } = await huntStore(UNSYNCED, 20);
    expect(outcome.findings[0].story.faults).toMatchObject({ needed: 1, complete: true });
    expect(outcome.findings[0].need).toEqual({ needs: "power-loss" });
    // One run uses ext4, two try kills in place of the power loss, and one is their control. One run judges the plan, one
    // records it, one spares the file, and two leave out one of the two faults each.
    expect(total - totals.at(-1)).toBe(9);
    // A replay runs on two threads, so a file counts its runs.
    const source = `
    import { appendFileSync } from "node:fs";
    import { wasiDesign } from "faultline/wasi";
    const plain = wasiDesign(new URL("./store.wasm", import.meta.url), ${JSON.stringify(OPTIONS)});
    function open(config) {
      appendFileSync(new URL("./runs", import.meta.url), "x");
      return plain.wasiProgram.open(config);
    }
    export default { ...plain, wasiProgram: { ...plain.wasiProgram, open, interleaves: true } };`;
    writeFileSync(outcome.request.word, source);
    expect((await faultline(`replay ${outcome.findings[0].file as string}`)).code).toBe(1);
    expect(readFileSync(join(folder, "runs"), "utf8")).toBe("xx");
  },
);

test("the first try of shrinking drops what came after the finding, and changes nothing before it", async () => {
  const design = createSlowStore({ load: "" });
  const plan = drawPlan(catalogue.get("stalled-disk"), design.id, 1);
  const report = await runQuickly(design, plan);
  const finding = report.findings.find(({ kind }) => kind === "nonlinearizable");
  const failing = { design, designWord: design.id, plan, report, finding };
  const shrunk = (await shrinkFailure(failing, { run: runOnThisThread(design), budget: 1 })) as ShrunkFailure;
  expect(planSize(shrunk.plan)).toBeLessThan(planSize(plan));
  expect(shrunk.finding.time).toBe(finding.time);
});
