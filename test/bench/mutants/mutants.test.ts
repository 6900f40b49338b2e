import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withSwitches } from "../../../bench/mutants/build-judge.ts";
import { readHarmless } from "../../../bench/mutants/harmless.ts";
import { CommandRecords, JudgeProcess } from "../../../bench/mutants/judge-process.ts";
import { drawSample, Numbering, type Mutant } from "../../../bench/mutants/mutant.ts";
import { assignsEqual, mutatedFiles, reasonToSkip, type SyntaxNode } from "../../../bench/mutants/mutated-code.ts";
import { loadResults, saveResults } from "../../../bench/mutants/saved-results.ts";
import { scoreOf } from "../../../bench/mutants/score.ts";

function mutant(number: number): Mutant {
  return { number, file: "engine/memtable.ts", line: 7, before: "a < b", after: "a <= b", id: String(number) };
}

const MUTANTS = Array.from({ length: 50 }, (_, index) => mutant(index + 1));

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), "faultline-mutants-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

test("a change of the sources replaces few mutants of a sample", () => {
  const before = drawSample(MUTANTS, 20, 1);
  expect(drawSample([...MUTANTS].reverse(), 20, 1)).toEqual(before);
  expect(drawSample(MUTANTS, 20, 2)).not.toEqual(before);
  const after = drawSample(MUTANTS.slice(1), 20, 1);
  expect(after.filter((each) => !before.includes(each)).length).toBeLessThanOrEqual(1);
});

test("equal changes of equal lines have different numbers, which stay the same", () => {
  const traits = ["engine/memtable.ts", "if (a < b) return;", "a < b", "a <= b"];
  const [one, other] = [new Numbering(), new Numbering()];
  const first = [one.numberFor(...traits), one.numberFor(...traits)];
  expect(first[0]).not.toBe(first[1]);
  expect([other.numberFor(...traits), other.numberFor(...traits)]).toEqual(first);
});

test("the engine and the protocols are mutated, settings and invariants are not", () => {
  const files = mutatedFiles(process.cwd());
  expect(files).toContain("engine/memtable.ts");
  expect(files).toContain("topologies/raft/core/leader.ts");
  expect(files).not.toContain("topologies/raft/group/settings.ts");
  expect(files).not.toContain("topologies/raft/checks/core-invariants.ts");
  expect(files).not.toContain("topologies/raft/checks/log-invariants.ts");
  expect(files).not.toContain("topologies/raft/checks/step-effects.ts");
});

test("texts and traces are not mutated", () => {
  const text: SyntaxNode = { type: "StringLiteral" };
  const call = (method: string): SyntaxNode => ({
    type: "CallExpression",
    callee: { type: "MemberExpression", property: { type: "Identifier", name: method } },
    arguments: [text],
  });
  const inside = (node: SyntaxNode) => ({ node: text, parentPath: { node, parentPath: null } });
  const created = (name: string): SyntaxNode => ({ type: "NewExpression", callee: { type: "Identifier", name } });
  expect(reasonToSkip(inside(created("CorruptionError")))).toBe("message of an error");
  expect(reasonToSkip(inside(created("WriteBatch")))).toBeUndefined();
  expect(reasonToSkip(inside(call("spawn")))).toBe("name");
  expect(reasonToSkip(inside(call("get")))).toBeUndefined();
  expect(reasonToSkip({ node: call("trace"), parentPath: null })).toBe("trace");
});

test("sentences are not mutated, and neither is a change that only assigns an equal value", () => {
  const literal = (value: string): SyntaxNode => ({ type: "StringLiteral", value });
  expect(reasonToSkip({ node: literal("it has no data"), parentPath: null })).toBe("text for people");
  expect(reasonToSkip({ node: literal("no-data"), parentPath: null })).toBeUndefined();
  const line = "    if (next > this.last) this.last = next;";
  expect(assignsEqual(line, "next > this.last", "next >= this.last")).toBe(true);
  expect(assignsEqual(line, "next > this.last", "next <= this.last")).toBe(false);
  expect(assignsEqual("if (next > this.last) this.add(next);", "next > this.last", "next >= this.last")).toBe(false);
});

test("only chosen mutants get a switch, and none uses a global", () => {
  const header = `function stryNS_9fa48() {
  return globalThis;
}
stryNS_9fa48();
function stryCov_9fa48() {
}
function stryMutAct_9fa48(id) {
  return false;
}
`;
  const code = `const a = stryMutAct_9fa48("4") ? b - 1 : stryMutAct_9fa48("5") ? f() : (stryCov_9fa48("4", "5"), b + 1);`;
  const [imports, body] = withSwitches(header + code, new Map([["5", 0]]), "/switches.ts").split("\n");
  expect(imports).toMatch(/^import \{ isActive as isActive_9fa48, .* \} from "\/switches.ts";$/);
  expect(body).toBe("const a = false ? b - 1 : isActive_9fa48(0) ? f() : ((affect_9fa48(0)), b + 1);");
  expect(() => withSwitches(code, new Map(), "/switches.ts")).toThrow("adapt HEADER");
});

test("a listed survivor is harmless as long as its code stays, and counts neither way", () => {
  const path = join(folder(), "harmless.json");
  const warnings: string[] = [];
  const warn = (sentence: string): void => void warnings.push(sentence);
  const entry = { mutant: 2, file: "engine/memtable.ts", change: "a < b → a <= b", reason: "they are never equal" };
  writeFileSync(path, JSON.stringify([entry]));
  const results = new Map([
    [1, { alarm: "lost-write", seconds: 1, runs: 1, changed: 1 }],
    [2, { seconds: 1, runs: 1, changed: 0 }],
    [3, { seconds: 1, runs: 1, changed: 1 }],
  ]);
  const score = scoreOf(MUTANTS.slice(0, 3), results, readHarmless(path, MUTANTS, warn));
  expect(score).toEqual({ caught: [mutant(1)], harmless: [mutant(2)], missed: [mutant(3)] });
  expect(warnings).toEqual([]);
  expect(readHarmless(path, MUTANTS.slice(2), warn)).toEqual(new Map());
  expect(warnings).toEqual([`${path}: the code of mutant 2 (engine/memtable.ts) has changed: judge it again`]);
  writeFileSync(path, JSON.stringify([{ ...entry, reason: " " }]));
  expect(() => readHarmless(path, MUTANTS, warn)).toThrow("has no reason");
});

test("results are continued only for the same sources", () => {
  const path = join(folder(), "results.json");
  const here = { state: "a1", seed: 1, budget: 20 };
  expect(loadResults(path, here)).toEqual(new Map());
  const results = new Map([[5, { seconds: 2, runs: 3, changed: 1 }]]);
  saveResults(path, here, results);
  expect(loadResults(path, here)).toEqual(results);
  expect(() => loadResults(path, { ...here, state: "b2" })).toThrow("belongs to other sources (a1, not b2)");
  writeFileSync(path, "{}");
  expect(() => loadResults(path, here)).toThrow("has no results of mutants");
});

test(
  "a mutant of code that only runs while the program loads is judged by a process that starts with it",
  { tags: ["slow"] },
  async () => {
    const bundle = join(folder(), "judge");
    mkdirSync(bundle);
    // Stands for a program that loads mutants 1 and 2; with mutant 2 it does not even start.
    const program = `
    const first = process.env.FAULTLINE_MUTANT;
    if (first === "2") process.exit(1);
    process.on("disconnect", () => process.exit());
    process.on("message", (task) => {
      const found = first === String(task.switch) ? { alarm: "lost-write" } : {};
      const judged = { seconds: 0, runs: first === undefined ? 0 : 1, changed: 0, ...found };
      process.send({ type: "judged", judged, spoilt: first !== undefined, ...(first === undefined ? { load: true } : {}) });
    });`;
    writeFileSync(join(bundle, "judge.mjs"), program);
    const judge = new JudgeProcess(bundle, new CommandRecords(bundle), 3);
    onTestFinished(() => judge.end());
    const verdicts = [];
    for (const each of [1, 2]) {
      verdicts.push(
        await judge.judge({ switch: each, file: "topologies/wal-stream/supervised/supervised.ts", budget: 1 }),
      );
    }
    expect(verdicts.map(({ alarm }) => alarm)).toEqual(["lost-write", "the program does not start"]);
  },
);
