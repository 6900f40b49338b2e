import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { OutputError } from "../../../files/output-file.ts";
import { fitSummary, GitHubReporter } from "../../../cli/reporters/github.ts";
import { render, say } from "../../../messages/render.ts";
import type { EntryRun } from "../../../report/entry-record.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { failing, holding, reportOf, shared, single, violating } from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";
import { word } from "../../../explain/story/words/word.ts";

const onSingle = say("en", "github-entry", { scenario: "compaction-race", topology: "single" });
const broken = reportOf([
  [single, Array.from({ length: 15 }, (_, index) => failing(index + 1, `100% wrong,\nseed: ${index + 1}`))],
  [shared, Array.from({ length: 30 }, (_, index) => holding(index + 1))],
]);

function temporary(): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-github-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  return folder;
}

test("ten errors become annotations, and the job's summary lists the others", () => {
  const file = join(temporary(), "summary.md");
  writeFileSync(file, "# another step's\n");
  const buffer = textTerminal();
  new GitHubReporter(buffer, file).end(broken);
  const lines = buffer.text.trimEnd().split("\n");
  expect(lines).toHaveLength(11);
  expect(lines.at(-1)).toMatch(pattern`^::notice::${saying("github-more", { count: 6 })}`);
  expect(lines[0]).toMatch(
    pattern`^::error title=✘ ${onSingle}%3A seed 1::npx --no-install faultline replay compaction-race .*%0A100%25 wrong,%0Aseed: 1$`,
  );
  const summary = readFileSync(file, "utf8");
  expect(summary).toMatch(
    pattern`^# another step's\n### ${saying("results-missed")} · Faultline: ci · ${saying("run-some-not-judged")}`,
  );
  expect(summary).toMatch(
    pattern`\| ✘ \| compaction-race · shared-disk:as-written \| ${saying("data-is-safe")}.* \| ${saying("run-unexpected")} · .*SD-2.* \| 30 \|`,
  );
  expect(summary).toMatch(saying("github-more-than-shown", { count: 6 }));
  expect(summary).toContain(`- ✘ ${onSingle}: seed 15: 100% wrong, · seed: 15`);
});

test("the name of a design stays text in the job's summary", () => {
  const file = join(temporary(), "summary.md");
  const report = reportOf([[{ ...single, topology: "./[see here](notes) *x*.mjs" }, [holding(1)]]]);
  new GitHubReporter(textTerminal(), file).end(report);
  const summary = readFileSync(file, "utf8");
  expect(summary).toContain(String.raw`./\[see here\](notes) \*x\*.mjs |`);
  expect(summary).not.toContain("[see here]");
});

test("an annotation has no control characters and no second command", () => {
  const out = textTerminal();
  new GitHubReporter(out, undefined).end(reportOf([[single, [failing(1, "a\u001b[2J\r##[error]b")]]]));
  expect(out.text).toContain("[error]b");
  expect(out.text).not.toMatch(/[^\P{Cc}\n]|##\[/u);
});

test("the job's summary explains a violation and links its run", () => {
  const report = reportOf([[single, [violating(7, { kind: "stale-read", claim: undefined })]]]);
  const [entry] = report.entries;
  if (entry === undefined) throw new Error("the report is empty");
  const explained = [{ entry, seed: 7, text: "replica ```js``` <b>reads\n" }];
  const summaryWith = (page?: string): string => {
    const file = join(temporary(), "summary.md");
    new GitHubReporter(textTerminal(), file, page).end(report, { explained });
    return readFileSync(file, "utf8");
  };
  const summary = summaryWith("https://example.test/report/");
  expect(summary).toContain("#### ✘ compaction-race · single · seed 7\n");
  expect(summary).toContain("(<https://example.test/report/#m1/abc1234/compaction-race/single/7/story>)");
  // Nothing in the text can end its block.
  expect(summary).toMatch(/\n````text\nreplica ```js``` <b>reads\n\n.*\n(.* --against \S+\n)?````\n/);
  expect(summary).toMatch(/ npx --no-install faultline replay compaction-race --design single --seed 7 --build \w+\n/);
  for (const page of [undefined, "", "javascript:alert(1)", "https://a> <b"]) {
    expect(summaryWith(page)).toContain(
      `${say("en", "github-enter-code")} \`#m1/abc1234/compaction-race/single/7/story\``,
    );
  }
});

test("the job's summary links a saved case to its result, because its seed gives another run", () => {
  const report = reportOf([[{ ...single, case: "cases/a b.json" }, [violating(1, { kind: "stale-read" })]]]);
  const file = join(temporary(), "summary.md");
  const explained = [{ entry: report.entries[0], seed: 1, text: "" }];
  new GitHubReporter(textTerminal(), file, "https://example.test/").end(report, { explained });
  expect(readFileSync(file, "utf8")).toContain("(<https://example.test/#verdicts?text=cases%2Fa+b.json>)");
});

test("the annotation of an explained seed tells its story", () => {
  const report = reportOf([[single, [violating(7, { kind: "stale-read", claim: undefined })]]]);
  const steps = [{ time: 1_000_000, hosts: ["primary"], wrong: true, fact: { kind: "clock-stops", host: "primary" } }];
  const story = {
    title: { id: "story-title-stale-read", params: {} },
    steps,
    why: { kind: "own-files", hazard: "manifest" },
    explained: true,
  };
  const buffer = textTerminal();
  const explained = [{ entry: report.entries[0], seed: 7, text: "", story }];
  new GitHubReporter(buffer, undefined).end(report, { explained });
  const [title, step, why] = [story.title, word(steps[0].fact), word(story.why)].map((message) => render(message));
  expect(buffer.text).toContain(`%0A${title}%0A1. 0 ms ${step} ✘%0A${say("en", "story-why")}: ${why}`);
});

/** Reports a hunt that has saved a lost write of seed 3, and whose scenario had these runs. */
function reportHunt(...runs: EntryRun[]): { errors: string[]; summary: string } {
  const report = reportOf([
    [{ ...single, case: "cases/lost.json", firstSeed: 3 }, [violating(3, { kind: "lost-write" })]],
    [single, runs],
    [{ ...single, scenario: "register" }, [holding(2)]],
  ]);
  const [saved, ...scenarios] = report.entries;
  const entries = [{ ...saved, found: { kind: "lost-write", huntRuns: 3 } as const }, ...scenarios];
  const file = join(temporary(), "summary.md");
  const buffer = textTerminal();
  new GitHubReporter(buffer, file).end({ ...report, suite: "hunt", entries });
  return { errors: buffer.text.match(/^::error .*/gm) ?? [], summary: readFileSync(file, "utf8") };
}

test("the finding of a hunt has one annotation and one row, which name its case", () => {
  const { errors, summary } = reportHunt(holding(1), violating(3, { kind: "lost-write" }));
  expect(errors).toEqual([expect.stringContaining("faultline replay cases/lost.json")]);
  expect(summary).toMatch(saying("run-failed-entries", { failed: 1, all: 2 }));
  expect(summary.match(/^\| ✘ \|[^|]*/gm)).toEqual(["| ✘ | cases/lost.json · single "]);
});

test.each([
  ["a finding without a case", violating(1, { kind: "stale-read" })],
  ["a run that could not be judged", failing(1, "an endless loop")],
])("the scenario of a hunt is still shown if it also had %s", (_, other) => {
  const { errors } = reportHunt(other, violating(3, { kind: "lost-write" }));
  expect(errors).toContainEqual(expect.stringContaining("faultline replay compaction-race --design single --seed 1 "));
});

test("without a summary file, the other errors are only counted, and nothing is printed if all is as expected", () => {
  const buffer = textTerminal();
  new GitHubReporter(buffer, undefined).end(broken);
  expect(buffer.text).toMatch(pattern`\n::notice::${saying("github-more", { count: 6 })}\n$`);
  const silent = textTerminal();
  new GitHubReporter(silent, "").end(reportOf([[single, [holding(1)]]]));
  expect(silent.text).toBe("");
});

test("an expected violation has a tick in the job's summary, which has passed", () => {
  const file = join(temporary(), "summary.md");
  const report = reportOf([[shared, [violating(1, { kind: "table-vanished", claim: "SD-2" })]]]);
  new GitHubReporter(textTerminal("en", true), file).end(report);
  const summary = readFileSync(file, "utf8");
  expect(summary).toMatch(pattern`^### ${saying("results-met")} · [^]*\n\| ✔ \| compaction-race `);
  expect(summary).not.toContain("✘");
});

test("an undecided expectation is a warning", () => {
  const buffer = textTerminal();
  new GitHubReporter(buffer, undefined).end(reportOf([[shared, [holding(1)]]]));
  const title = saying("github-entry", { scenario: "compaction-race", topology: "shared-disk%3Aas-written" });
  expect(buffer.text).toMatch(
    pattern`^::warning title=\? ${title}::${saying("problem-too-few-seeds", { seeds: 1, needed: 30 })}`,
  );
});

test("an error is reported if the summary cannot be written", () => {
  const reporter = new GitHubReporter(textTerminal(), join(temporary(), "missing/summary.md"));
  expect(() => reporter.end(broken)).toThrow(OutputError);
});

test("the error of a crash is in its annotation and in the job's summary, also without a story", () => {
  const file = join(temporary(), "summary.md");
  const crash = { id: "finding-node-crashed", params: { host: "n0", error: "panic: no log" } };
  const out = textTerminal();
  new GitHubReporter(out, file).end(
    reportOf([[single, [{ ...violating(1, { kind: "node-crashed", claim: undefined }), crash }]]]),
  );
  expect(out.text).toContain("panic: no log");
  expect(readFileSync(file, "utf8")).toContain("panic: no log");
});

test("a summary stays below the size at which GitHub drops it", () => {
  const line = `${"é".repeat(99)}\n`;
  const [table, story] = [line.repeat(2_000), line.repeat(2_500)];
  expect(fitSummary([table, story, story])).toBe(table + story);
  const cut = fitSummary([table.repeat(3), story]);
  expect([Buffer.byteLength(cut) < 2 ** 20, cut.endsWith(line)]).toEqual([true, true]);
});
