import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, type TestSuites } from "junit2json";
import { expect, test } from "vitest";
import { validateXML } from "xmllint-wasm";
import { JUnitReporter } from "../../../cli/reporters/junit.ts";
import { escapeXml } from "../../../cli/reporters/junit-document.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { pattern, saying } from "../../support/saying.ts";
import { failing, holding, reportOf, shared, single, untested, violating } from "../../report/support/suite-reports.ts";

const NASTY = `<a href="x">&amp; 'q' ]]> \u0000\u001b[31m\r\n\t\ud800 \ufffe 漢字 😀 &#13;`;

/** A report with everything that one can contain, including characters that XML does not allow. */
const report = reportOf([
  [single, [holding(1), failing(2, NASTY), violating(3, { kind: "read-refused", claim: undefined })]],
  [shared, [violating(4, { kind: "table-vanished", claim: "SD-2" })]],
  [{ ...shared, scenario: "stale-manifest" }, [holding(1)]],
  [{ ...single, scenario: "other" }, [holding(1)]],
]);

function xmlOf(content: SuiteReport): string {
  const buffer = textTerminal();
  new JUnitReporter(buffer).end(content);
  return buffer.text;
}

test("the document is well-formed and matches the schema of Jenkins and Surefire", { tags: ["slow"] }, async () => {
  const schema = readFileSync(join(import.meta.dirname, "junit.xsd"), "utf8");
  const problems = async (contents: string) =>
    (await validateXML({ xml: [{ fileName: "junit.xml", contents }], schema: [schema] })).errors;
  expect(await problems(xmlOf(report))).toEqual([]);
  // Check the XML reader itself: it must find the problem in a damaged file.
  expect(await problems(xmlOf(report).replace("</error>", "\u0001</error>"))).not.toEqual([]);
  expect(await problems(xmlOf(report).replace(' classname="', ' class="'))).not.toEqual([]);
});

test("a JUnit parser finds one case for each entry, with the commands that replay its unexpected seeds", async () => {
  const suites = await parse(xmlOf(report));
  const [suite] = suites !== null && suites !== undefined && "testsuite" in suites ? (suites.testsuite ?? []) : [];
  expect(suite).toMatchObject({ name: "ci", tests: 4, failures: 0, errors: 1, skipped: 1 });
  const cases = suite?.testcase ?? [];
  expect(cases.map(({ classname, name }) => [classname, name])).toEqual([
    ["single", "compaction-race"],
    ["shared-disk:as-written", "compaction-race"],
    ["shared-disk:as-written", "stale-manifest"],
    ["single", "other"],
  ]);
  const [mode, met, undecided, valid] = cases;
  expect(mode?.error).toHaveLength(1);
  expect(mode?.error?.[0]?.inner).toContain("漢字 😀");
  expect(mode?.error?.[0]?.inner).toContain("fingerprint print-3");
  expect(mode?.error?.[0]?.inner).toMatch(/\nnpx faultline replay compaction-race --design single --seed 3/);
  expect([met?.failure, met?.error, met?.skipped]).toEqual([undefined, undefined, undefined]);
  expect(met?.["system-out"]?.[0]).toContain("--seed 4");
  expect(undecided?.skipped).toHaveLength(1);
  expect(Object.keys(valid ?? {}).sort()).toEqual(["classname", "name", "system-out", "time"]);
  expect(valid?.["system-out"]?.[0]).toMatch(pattern`^data: ${saying("data-is-safe")}`);
});

test("a result whose data was not tested is undecided, and skipped with its reason", async () => {
  const content = reportOf([[single, [untested(1)]]]);
  expect(content.entries[0].agreement).toBe("undecided");
  const [suite] = ((await parse(xmlOf(content))) as TestSuites).testsuite ?? [];
  expect(suite).toMatchObject({ tests: 1, failures: 0, errors: 0, skipped: 1 });
  expect(suite?.testcase?.[0]?.skipped?.[0]?.message).toMatch(saying("gap-no-reads"));
});

test("a failure tells its story, in which the user's names stay text", async () => {
  const failed = reportOf([[single, [violating(7, { kind: "stale-read", claim: undefined })]]]);
  const down = { kind: "clock-stops", host: "</failure><b>&" };
  const steps = [{ time: 0, hosts: [], wrong: true, fact: down }];
  const story = { title: { id: "story-title-stale-read", params: {} }, steps, why: down, explained: true };
  const buffer = textTerminal();
  new JUnitReporter(buffer).end(failed, { explained: [{ entry: failed.entries[0], seed: 7, text: "", story }] });
  const { testsuite } = (await parse(buffer.text)) as TestSuites;
  expect(testsuite[0].testcase[0].failure[0].inner).toMatch(
    pattern`${saying("story-title-stale-read")}\n1\. .*${saying("story-clock-stops", { host: down.host })}[^]*\nnpx faultline replay .* --seed 7`,
  );
});

test("characters that XML does not allow are shown as codes, and all others are kept", () => {
  expect(escapeXml(NASTY)).toBe(
    "&lt;a href=&quot;x&quot;&gt;&amp;amp; 'q' ]]&gt; \\u0000\\u001b[31m&#13;\n\t\\ud800 \\ufffe 漢字 😀 &amp;#13;",
  );
});

test("the class of a design from a file has no dot, at which Jenkins would split it", () => {
  const entries = report.entries.slice(0, 1).map((entry) => ({ ...entry, topology: "./designs/v1.2.mjs:fast" }));
  const classes = xmlOf({ ...report, entries }).match(/(?<=classname=")[^"]*/g);
  expect(classes).toEqual(["designs/v1_2_mjs:fast"]);
});

test("the error of a crash is in its case, also without a story", () => {
  const crash = { id: "finding-node-crashed", params: { host: "n0", error: "panic: no log" } };
  const run = { ...violating(1, { kind: "node-crashed", claim: undefined }), crash };
  expect(xmlOf(reportOf([[single, [run]]]))).toContain("panic: no log");
});
