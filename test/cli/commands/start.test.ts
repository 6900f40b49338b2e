// @module-tag long
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { spawn } from "node:child_process";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { printOverview } from "../../../cli/compare/print-overview.ts";
import { displayWidth, textTerminal } from "../../../terminal/terminal.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { COLUMN_IDS } from "../../../report/comparison/columns.ts";
import { languages, say } from "../../../messages/render.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, faultline, withoutColours } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-start-"));
const json = join(folder, "report.json");
const html = join(folder, "report.html");
let started: Awaited<ReturnType<typeof faultline>>;

beforeAll(async () => {
  started = await faultline(`start --seeds 1 --workers 1 --out ${folder}`);
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const MAX_LINES = 45;

describe("faultline start", () => {
  test("finds nothing unexpected in any mode, whatever fails", () => {
    // With a single seed, some expectations stay undecided.
    expect([0, 2], started.out).toContain(started.code);
  });

  test("prints the table once, then the picks, and finally where the report is", () => {
    const lines = started.out.trimEnd().split("\n");
    expect(started.out).toMatch(pattern`${saying("start-opening")}\s+${saying("hazard-title-replica")}`);
    expect(started.out.match(/^  .* ms$/gm)).toHaveLength(8);
    expect(started.out).not.toMatch(saying("hazard-provisional"));
    expect(started.out).toMatch(
      pattern`${saying("pick-if-automatic")} +${saying("headline-mode", { design: "Raft" })}`,
    );
    // Each command is on a line of its own, so that users can copy it.
    for (const line of lines.filter((each) => !each.includes("npx ") && !each.includes(folder))) {
      expect(displayWidth(line), line).toBeLessThanOrEqual(100);
    }
    expect(lines.at(-1)).toContain(html);
  });

  const windows = languages.flatMap((language) => [80, 100].map((width) => ({ language, width })));
  test.each(windows)("fits 45 lines of $width columns, in $language", ({ language, width }) => {
    const out = textTerminal(language, false, width);
    const report = readSuiteReport(JSON.parse(readFileSync(json, "utf8")));
    // With all its seeds, no expectation is undecided.
    const entries = report.entries.map((entry) => ({ ...entry, agreement: "met" as const }));
    printOverview(out, { ...report, entries }, comparedBy({}), "out");
    expect(`the title\n${out.text}`.trimEnd().split("\n").length).toBeLessThanOrEqual(MAX_LINES);
  });

  test("writes a page that carries the licenses of the code in it", () => {
    const [, notices = ""] = /<template id="licenses">([^<]*)/.exec(readFileSync(html, "utf8")) ?? [];
    const sections = notices.split(/^## /m);
    expect(sections.filter((section) => !/copyright/i.test(section))).toEqual([]);
    const names = sections.map((section) => section.split(" ")[0]);
    expect(names).toEqual(expect.arrayContaining(["preact", "fflate", "seedrandom", "valibot"]));
  });

  test("offers a command that opens the same run as the address of its cell", async () => {
    const [, offered = ""] = /npx faultline (replay .*)\n/.exec(started.out) ?? [];
    for (const words of [offered, `replay D4 --report ${json}`]) {
      const { out, err } = await answer(words);
      expect(err).toBe("");
      expect(out).toMatch(/primary-crash.*wal-stream:async.*seed 1/);
    }
  });

  test("with --json, prints only the report, also if it is interrupted", async () => {
    const { out, err } = await faultline(`start --json --seeds 100000 --workers 1 --out ${folder}/cut`, "worker");
    expect(readSuiteReport(JSON.parse(out)).ended).toBe("interrupted");
    expect(err).toMatch(/^faultline · /);
  });

  test("fails before it runs anything if it could not write the report", async () => {
    const { code, out, err } = await answer(`start --out ${json}/deeper`);
    expect([code, out]).toEqual([255, ""]);
    expect(err).toBe(
      `error: ${say("en", "output-unwritable", { path: `${json}/deeper`, reason: say("en", "output-ENOTDIR") })}\n`,
    );
  });

  test("says how little a single seed proves", () => {
    expect(started.out).toMatch(saying("hazard-legend-none-once"));
  });

  test("writes a report that lists every run with its fingerprint", () => {
    const report = readSuiteReport(JSON.parse(readFileSync(json, "utf8")));
    const entries = report.entries.filter((entry) => entry.case === null);
    expect([...new Set(entries.map(({ topology }) => topology))].toSorted()).toEqual([
      "raft:local-reads",
      "raft:read-index",
      "sharded:as-written",
      "sharded:read-index",
      "shared-disk:as-written",
      "shared-disk:careful",
      "wal-stream:async",
      "wal-stream:standby",
    ]);
    for (const { runs, scenario, topology } of entries) {
      expect(
        runs?.map(({ seed }) => seed),
        `${scenario} on ${topology}`,
      ).toEqual([1]);
      expect(runs?.[0]?.fingerprint).toMatch(/^[0-9a-f]{4}( [0-9a-f]{4}){3}$/);
    }
  });

  test("writes a page of at most two megabytes, whose policy forbids loading anything", () => {
    const page = readFileSync(html, "utf8");
    expect(page.length).toBeLessThan(2_300_000);
    const [, policy = ""] = /http-equiv="Content-Security-Policy"\s+content="([^"]+)"/.exec(page) ?? [];
    expect(policy.split("; ").map((rule) => rule.replaceAll(/'sha256-[^']+'/g, "HASH"))).toEqual([
      "default-src 'none'",
      "script-src 'wasm-unsafe-eval' HASH HASH",
      "style-src HASH",
      "worker-src blob:",
      "img-src data:",
      "base-uri 'none'",
      "form-action 'none'",
    ]);
  });
});

describe("faultline report", () => {
  test("writes a page from a saved report, and the same page each time", async () => {
    const pages = [join(folder, "one.html"), join(folder, "other.html")];
    for (const page of pages) {
      const { code, out } = await faultline(`report ${json} --out ${page}`);
      expect(code).toBe(0);
      expect(out).toContain(page);
    }
    const [one = "", other = ""] = pages.map((page) => readFileSync(page, "utf8"));
    expect(one === other).toBe(true);
    const templateOf = (page: string): string => page.replace(/(<template id="report">)[^<]+/, "$1");
    expect(templateOf(one) === templateOf(readFileSync(html, "utf8"))).toBe(true);
  });

  test("refuses a file that is not a report", async () => {
    const other = join(folder, "other.json");
    writeFileSync(other, '{"format":"something"}');
    const refused = async (words: string) => (await answer(words)).err.split("\n")[0];
    expect(await refused(`report ${other}`)).toBe(`error: report ${other}: ${say("en", "report-foreign")}`);
    expect(await refused(`report ${folder}/none.json`)).toBe(
      `error: report ${folder}/none.json: ${say("en", "file-missing")}`,
    );
    writeFileSync(other, "{");
    expect(await refused(`report ${other}`)).toMatch(pattern`^error: report ${other}: ${saying("file-not-json")}`);
  });
});

describe("faultline why", () => {
  test("explains every cell, and prints the command to replay it", async () => {
    for (const metric of ["consistency", ...COLUMN_IDS]) {
      const { code, out } = await answer(`why raft:local-reads ${metric} --scenario primary-crash --report ${json}`);
      expect(code, metric).toBe(0);
      expect(out).toMatch(pattern`${saying("why-seeds", { runs: "1 run", first: 1, last: 1 })}\n`);
      expect(out).toMatch(pattern`${saying("why-definition")} +\w`);
      expect(out).toContain("npx faultline replay primary-crash --design raft:local-reads --seed 1 --build ");
      for (const line of out.split("\n").slice(0, -3)) expect(displayWidth(line), line).toBeLessThanOrEqual(100);
    }
  });

  test("prints the same text with colours", async () => {
    for (const metric of ["consistency", "recovery"]) {
      const words = `why raft:local-reads ${metric} --report ${json}`;
      const [plain, coloured] = [await answer(words), await answer(words, true)];
      expect(coloured.out).toContain("\u001b[");
      expect(withoutColours(coloured.out)).toBe(plain.out);
    }
  });

  test("suggests valid names if it does not know one", async () => {
    const { code, err } = await answer(`why raft:read-idx recovery --report ${json}`);
    expect(code).toBe(254);
    expect(err).toMatch(
      pattern`^error: ${saying("error-unknown-name", { name: "raft:read-idx" })}\n.*'raft:read-index'`,
    );
  });

  test("says how to get the runs of a design that the first table leaves out", async () => {
    const { code, err } = await answer(`why raft:lease consistency --report ${json}`);
    expect(code).toBe(254);
    expect(err).toMatch(
      pattern`${saying("error-why-no-runs", { design: "raft:lease" })}\s+${saying("error-why-start-all")}`,
    );
  });
});

/** Asks the server at an address under another name. */
function statusFor(address: string, host: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get(address, { headers: { host } }, (response) => {
      response.resume();
      resolve(response.statusCode);
    }).on("error", reject);
  });
}

test("faultline ui serves the page on this machine only, until it is stopped", async () => {
  const launcher = join(import.meta.dirname, "../../../cli/faultline.js");
  const child = spawn(process.execPath, [launcher, "ui", json, "--port", "0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const address = await new Promise<string>((resolve) => {
    let out = "";
    child.stdout.on("data", (data: Buffer) => {
      out += data.toString();
      const [found] = /http:\/\/\S+/.exec(out) ?? [];
      if (found !== undefined) resolve(found);
    });
  });
  expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
  expect(await (await fetch(address)).text()).toMatch(/<template id="report">[^<]{1000}/);
  expect((await fetch(`${address}../etc/passwd`)).status).toBe(404);
  // Another site could point its own name at this machine, and then read the report.
  expect(await statusFor(address, "example.test")).toBe(421);
  expect(await statusFor(address, `localhost:${new URL(address).port}`)).toBe(200);
  const ended = new Promise((resolve) => child.on("close", resolve));
  child.kill("SIGINT");
  expect(await ended).toBe(0);
});
