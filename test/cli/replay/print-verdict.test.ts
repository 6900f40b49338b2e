import { expect, test } from "vitest";
import { printVerdict, type VerdictView } from "../../../cli/replay/print-verdict.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { languages, say, type Language } from "../../../messages/render.ts";
import { HARMS } from "../../../runs/judge/data-outcome.ts";
import type { RunReport } from "../../../runs/run.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import {
  answered,
  clientDoing,
  planOf,
  read,
  registers,
  runOn,
  scripted,
  write,
  type Script,
} from "../../runs/support/scripted.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer } from "../support/faultline.ts";

const plan = planOf([clientDoing("client", [write("k", "a"), read("k")])]);

function linesOf(report: RunReport, view: Partial<VerdictView> = {}, language: Language = "en"): string[] {
  const out = textTerminal(language);
  printVerdict(out, report, { finding: report.findings[0], shows: undefined, verbose: false, ...view });
  return out.text.trim().split(/\n */);
}

test("a safe run says how much it tested and what it did not, and lists its promises only on request", async () => {
  const report = await runOn(scripted(registers), plan);
  const tested = {
    succeeded: 2,
    attempted: 2,
    faults: say("en", "count-fault", { count: 0 }),
    promises: say("en", "count-promise", { count: 3 }),
  };
  const untested = [
    say("en", "untested-promise-one", { name: "progress" }),
    say("en", "untested-power-loss"),
    say("en", "untested-partition"),
    say("en", "untested-lost-disk"),
  ];
  expect(linesOf(report)).toEqual([
    `✔ ${say("en", "data-is-safe")}`,
    say("en", "summary-tested", tested),
    say("en", "summary-untested", { names: untested.join(", ") }),
    say("en", "replay-verdict", { verdict: "holds", fingerprint: report.fingerprint }),
  ]);
  expect(linesOf(report, { verbose: true }).join()).toMatch(
    saying("tested-judged", { names: "linearizable, reads-answered, values-written" }),
  );
  expect(linesOf(report, { shows: { finding: "lost-write" } }).join(" ")).toMatch(saying("summary-one-run"));
});

test.each(languages)("in %s, any harms and many kinds of findings fit into five lines", async (language) => {
  const report = await runOn(
    scripted(() => answered()),
    plan,
  );
  const findings = Array.from({ length: 30 }, (_, at) => ({ ...report.findings[0], kind: `kind-${at}` }));
  for (const standing of [{ allowed: false }, { allowed: true }, { allowed: true, beyondModel: true }]) {
    const all = HARMS.map((harm) => ({ ...report.data.harms[0], ...standing, harm, count: 123 }));
    for (const harms of all.flatMap((_, from) => [all.slice(from), all.slice(from, from + 2)])) {
      const harmed: unknown = { ...report, findings, data: { state: "broken", harms } };
      expect(linesOf(harmed as RunReport, {}, language).slice(5)).toEqual([]);
    }
  }
});

test("an allowed loss is a lower bound, and is not followed by 'durable' or 'holds'", { tags: ["slow"] }, async () => {
  const { code, out } = await answer("replay D4");
  const verdict = out.split("\n\n").at(-1);
  expect(code).toBe(0);
  expect(verdict).toMatch(saying("data-harm-allowed", { harm: saying("harm-lost-writes-many", { count: /\d+/ }) }));
  expect(verdict).not.toMatch(/durable|holds/);
  // A step may go on in the next line, beside the lifelines.
  expect(out.replaceAll(/\n\W+/g, " ")).toMatch(
    saying("story-message-carries", { change: "story-assignment", key: "x", value: 1 }),
  );
});

test("a hunt without a finding has five lines at most, and its lists on request", { tags: ["long"] }, async () => {
  const hunt = "hunt shared-disk --seed 1 --runs 20 --workers 1";
  const [, verdict] = (await answer(hunt)).out.split("\n\n");
  const untested = saying("summary-untested", { names: pattern`.*${saying("untested-lost-disk")}.*` });
  const unreached = saying("hunt-unreached-points", { names: /.*/ });
  const nothing = saying("hunt-nothing-found", { runs: saying("count-run", { count: 20 }) });
  expect(verdict).toMatch(pattern`${saying("summary-tested")}\n.*${untested}\n.*${unreached}\n.*${nothing}`);
  // The counts of a hunt that is long enough to pass may wrap their line.
  expect(verdict.split(/\n(?! {4})/).slice(5)).toEqual([]);
  expect((await answer(`${hunt} --verbose`)).out).toMatch(
    pattern`${saying("tested-judged", { names: /[^]*?durable/ })}[^]*${saying("hunt-untried-beyond-model")}`,
  );
});

test("one read that breaks two promises is not listed as a further finding, but another read is", async () => {
  const forgetful = scripted(() => answered(), { promises: [{ property: "durable" }, { property: "linearizable" }] });
  const healing = { after: 100 * MILLISECOND, core: 0 };
  const report = await runOn(forgetful, planOf([clientDoing("client", [write("k", "a")])], { healing }));
  expect(report.findings).toHaveLength(2);
  for (const finding of report.findings)
    expect(linesOf(report, { finding }).join()).not.toMatch(saying("summary-other-findings"));
  expect(linesOf(await runOn(forgetful, { ...plan, healing })).join()).toMatch(
    saying("summary-other-findings", { names: /.*lost-write/ }),
  );
});

test("a crash is said to leave the data unchecked only if the final reads did not succeed", async () => {
  const healing = { after: 100 * MILLISECOND, core: 0 };
  const promises = [{ property: "durable" }, { property: "progress", within: 2 * SECOND }] as const;
  const crashing: Script = (operation, node) => {
    if (operation.op === "read") node.host.fatal(new Error("bug"));
    return registers(operation, node);
  };
  const writing = planOf([clientDoing("client", [write("k", "a")])], { healing });
  const report = await runOn(scripted(crashing, { promises }), writing);
  expect(linesOf(report)[0]).toMatch(saying("data-is-unchecked-after-crash"));
  const { tested } = await runOn(scripted(registers, { promises }), writing);
  expect(linesOf({ ...report, tested })[0]).toMatch(saying("data-is-broken"));
});

test("a replay names the faults of its plan that were withheld", async () => {
  const wipe = {
    at: 0,
    lasts: 1,
    duringWrite: false,
    on: { role: "node", choice: 0 },
    fault: { kind: "wipe" },
  } as const;
  const report = await runOn(scripted(registers), { ...plan, faults: [wipe] });
  expect(report.faults.map(({ fate }) => fate)).toEqual(["withheld"]);
  expect(linesOf(report).join(" ")).toMatch(saying("summary-withheld", { count: 1, all: 1 }));
});

test("a lost write that also counts as a stale read gets one line", async () => {
  const report = await runOn(
    scripted(() => answered()),
    plan,
  );
  const [found] = report.data.harms;
  const evidence = { ...found.evidence, finding: { ...found.evidence.finding, name: "lost-write" } };
  const harms = ["lost-writes", "stale-reads"].map((harm) => ({ ...found, harm, evidence, allowed: false }));
  const linesWith = (some: unknown[]) => linesOf({ ...report, data: { state: "broken", harms: some } } as RunReport);
  expect(linesWith(harms)).toEqual(linesWith(harms.slice(0, 1)));
});
