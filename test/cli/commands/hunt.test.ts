// @module-tag slow
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../../../cli/run-command.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { hunt } from "../../../library/test/index.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const VOLATILE = "./test/cli/fixtures/volatile-design.mjs";
const THREE_BUGS = "./test/cli/fixtures/three-bugs.mjs";
const home = mkdtempSync(join(tmpdir(), "faultline-hunt-"));
beforeAll(bundled, 120_000);
afterAll(() => rmSync(home, { recursive: true }));

const casesIn = (name: string): string[] =>
  readdirSync(join(home, name)).map((file) => readFileSync(join(home, name, file), "utf8"));

test(
  "the printed command repeats a hunt on more workers, and a test saves the same case",
  { tags: ["long"] },
  async () => {
    const first = await answer(`hunt ${VOLATILE} --seed 1 --runs 50 --tries 15 --workers 1 --cases ${home}/one`);
    const [, repeat] = /npx faultline (hunt .*)/.exec(first.out);
    const again = await answer(`${repeat} --workers 3 --cases ${home}/three --json`);
    expect([first.code, again.code, JSON.parse(again.out)]).toMatchObject([1, 1, { verdict: "found" }]);
    await expect(hunt(VOLATILE, { tries: 15, cases: `${home}/test` })).rejects.toThrow(saying("hunt-shrunk"));
    expect([casesIn("three"), casesIn("test")]).toEqual([casesIn("one"), casesIn("one")]);
    expect(first.out).toMatch(/\n {2}1 run · .* · \S+one\S+json\n$/);
    expect((await answer(/npx faultline (replay .*)/.exec(first.out)[1])).code).toBe(1);
  },
);

test.each([VOLATILE, "./examples/quorum/wall-clock.ts"])(
  "an unshrunk finding of %s fits 40 lines",
  { tags: ["long"] },
  async (design) => {
    const command = `hunt ${design} --seed 1 --runs 200 --tries 0 --workers 1 --cases ${home}/long`;
    const { code, out } = await answer(command);
    expect(code).toBe(1);
    // Two more lines announce the finding and name the page.
    expect(out.trimEnd().split("\n").length + 2).toBeLessThanOrEqual(40);
    expect(out).not.toContain("--known");
  },
);

test("a second case of the same seed is saved beside the first, under a name without spaces", async () => {
  for (const tries of [0, 15]) await answer(`hunt ${VOLATILE} --seed 1 --runs 50 --tries ${tries} --cases ${home}/two`);
  expect(readdirSync(join(home, "two")).map((name) => name.includes(" "))).toEqual([false, false]);
});

test("a hunt repeats its time limit as given, and announces no shrinking with --tries 0", async () => {
  const { out, err } = await answer(`hunt ${VOLATILE} --seed 1 --time 100s --tries 0 --workers 1 --cases ${home}/none`);
  expect(out).toMatch(saying("hunt-up-to", { time: "100 s" }));
  expect(err).toMatch(saying("hunt-attempt"));
  expect(err).not.toMatch(saying("hunt-shrinking"));
});

test("Ctrl-C after a finding still saves it, and tells its story", async () => {
  const interruption = new AbortController();
  const out = textTerminal();
  const err = { ...out, write: (text: string) => void (saying("hunt-shrinking").test(text) && interruption.abort()) };
  const words = `hunt ${VOLATILE} --seed 1 --runs 50 --workers 1 --cases ${home}/stopped`.split(" ");
  expect(await runCommand(words, { out, err, interrupted: interruption.signal })).toBe(130);
  expect(out.text).toMatch(saying("hunt-attempt"));
  expect(out.text).toMatch(/^ +1 .*●/m);
  expect(casesIn("stopped")).toHaveLength(1);
});

test("a finding has a case when it is announced, and the shrunk case replaces that", async () => {
  let announced: string[] = [];
  const out = textTerminal();
  const err = {
    ...out,
    write: (text: string) => void (saying("hunt-attempt").test(text) && (announced = casesIn("early"))),
  };
  const words = `hunt ${VOLATILE} --seed 1 --runs 50 --tries 15 --workers 1 --cases ${home}/early`.split(" ");
  await runCommand(words, { out, err, interrupted: new AbortController().signal });
  expect([announced.length, casesIn("early").length]).toEqual([1, 1]);
  expect(casesIn("early")[0].length).toBeLessThan(announced[0].length);
  writeFileSync(`${home}/announced.json`, announced[0]);
  const replayed = await answer(`replay ${home}/announced.json --json`);
  const { fingerprint } = JSON.parse(announced[0]) as { fingerprint: string };
  expect([replayed.code, JSON.parse(replayed.out)]).toMatchObject([1, { fingerprint }]);
});

test(
  "a model's crashes are known by their functions, also after an edit has moved them",
  { tags: ["long"] },
  async () => {
    const source = `const fail = (message) => { throw new Error(message); };
    function parse(op) { fail("cannot parse a " + op); }
    function erase() { fail("cannot parse a read"); }
    export default {
      promises: ["values-written"],
      operations: ["read", "write", "delete"],
      serve: async (host) => async ({ op }) => {
        if (op === "delete") erase();
        if (host.incarnation > 1) parse(op);
        return { ok: true, value: null };
      },
    };`;
    mkdirSync(`${home}/edited`);
    writeFileSync(`${home}/places.mjs`, source);
    writeFileSync(`${home}/edited/places.mjs`, `\n\n${source.replaceAll("cannot parse", "no room for")}`);
    const limits = "--seed 1 --runs 6 --tries 0 --workers 1 --json";
    const first = await answer(`hunt ${home}/places.mjs ${limits} --keep-going --cases ${home}/places`);
    const { findings } = JSON.parse(first.out) as { findings: { stack?: string[]; case: string }[] };
    expect(findings.flatMap(({ stack }) => stack?.join(" ") ?? []).sort()).toEqual([
      "fail erase places.mjs",
      "fail parse places.mjs",
    ]);
    const known = findings.map((each) => each.case).join(" ");
    const again = await answer(`hunt ${home}/edited/places.mjs ${limits} --known ${known} --cases ${home}/places`);
    expect(JSON.parse(again.out)).toMatchObject({ findings: [], known: findings.map((each) => ({ case: each.case })) });
  },
);

test("a design that keeps its data in a variable of its module is told which", async () => {
  const shared = "const data = new Map();";
  writeFileSync(`${home}/shared.mjs`, shared + readFileSync(VOLATILE, "utf8").replace(shared, ""));
  const { code, out } = await answer(`hunt ${home}/shared.mjs --seed 1 --runs 40 --workers 1 --cases ${home}/none`);
  expect([code, out]).toEqual([255, expect.stringMatching(/outside\s+its\s+nodes,\s+in\s+'data'/)]);
});

test(
  "a hunt that finds nothing suggests the invariants that fit, in the line that switches them on",
  { tags: ["long"] },
  async () => {
    const line = "invariants: [oneLeaderPerEpoch, oneEntryPerIndex],";
    writeFileSync(`${home}/raft.ts`, readFileSync("cli/project/templates/designs/raft.ts", "utf8").replace(line, ""));
    const command = `hunt ${home}/raft.ts --seed 1 --runs 3 --workers 1`;
    expect((await answer(command)).out).toContain(line);
    const { out } = await answer(`${command} --json`);
    expect(JSON.parse(out)).toMatchObject({ suggestedInvariants: ["oneLeaderPerEpoch", "oneEntryPerIndex"] });
  },
);

describe("a hunt that goes on past findings", () => {
  const HUNT = `hunt ${THREE_BUGS} --seed 1 --runs 8 --tries 2`;
  let all: { findings: { kind: string; text: string; case: string; runs: number }[] };
  const casesOf = (kind: string): string[] => all.findings.flatMap((each) => (each.kind === kind ? each.case : []));

  beforeAll(async () => {
    const { code, out } = await answer(`${HUNT} --keep-going --workers 1 --cases ${home}/all --json`);
    expect(code).toBe(1);
    all = JSON.parse(out) as typeof all;
  }, 120_000);

  test("saves each of two crashes and a loss once, and the same on more workers", { tags: ["long"] }, async () => {
    expect(all.findings.map(({ kind }) => kind).sort()).toEqual(["lost-write", "node-crashed", "node-crashed"]);
    expect(all.findings.some(({ runs }) => runs > 1)).toBe(true);
    const [junit, json] = [join(home, "all.xml"), join(home, "all.json")];
    const reporters = `--reporter junit=${junit} --reporter json=${json}`;
    const { out } = await answer(`${HUNT} --keep-going --workers 3 --cases ${home}/again ${reporters}`);
    expect(out).toMatch(
      saying("hunt-new", {
        findings: saying("count-new-finding", { count: 3 }),
        runs: saying("count-run", { count: 8 }),
      }),
    );
    expect(casesIn("again")).toEqual(casesIn("all"));
    const lines = out.trimEnd().split("\n").slice(-3);
    for (const { runs, case: file } of all.findings)
      expect(lines).toContainEqual(expect.stringMatching(`^  ${runs} runs? · .* · .*${basename(file)}$`));
    for (const error of ["is damaged", "has no value"]) expect(lines).toContainEqual(expect.stringContaining(error));
    const { entries } = readSuiteReport(JSON.parse(readFileSync(json, "utf8")));
    const [findings, scenarios] = [entries.slice(0, 3), entries.slice(3)];
    expect(findings.map(({ counts }) => counts.findings[0].seeds)).toEqual(all.findings.map(({ runs }) => runs));
    expect(scenarios.reduce((sum, { counts }) => sum + counts.seeds, 0)).toBe(8);
    const violated = entries.filter(({ counts }) => counts.verdicts.violated > 0);
    expect(entries.filter(({ agreement }) => agreement === "missed")).toEqual(violated);
    const xml = readFileSync(junit, "utf8");
    // The scenarios that met the findings do not count them again.
    expect([xml.match(/<testcase classname="(?!limits")/g)?.length, xml.match(/<failure /g)?.length]).toEqual([
      entries.length - violated.length + 3,
      3,
    ]);
  });

  test("finds the loss behind the known crashes, given as a shell expands a pattern", { tags: ["long"] }, async () => {
    const known = casesOf("node-crashed");
    const { code, out } = await answer(`${HUNT} --known ${known.join(" ")} --workers 1 --cases ${home}/new --json`);
    expect([code, JSON.parse(out)]).toMatchObject([
      1,
      { verdict: "found", findings: [{ kind: "lost-write" }], known: known.map((file) => ({ case: file })) },
    ]);
  });

  test(
    "passes if all findings are known, without saying that the design kept its promises",
    { tags: ["long"] },
    async () => {
      const [crash] = casesOf("node-crashed");
      const repaired = join(home, "repaired.json");
      const shows = { finding: "node-crashed", detail: "Error: repaired" };
      writeFileSync(repaired, JSON.stringify({ ...(JSON.parse(readFileSync(crash, "utf8")) as object), shows }));
      const reporters = `--reporter github --reporter junit=${home}/known.xml --reporter json=${home}/known.json`;
      const { code, out } = await answer(`${HUNT} --known ${home}/all --known ${repaired} --workers 1 ${reporters}`);
      expect(code).toBe(0);
      expect(out).toMatch(
        saying("hunt-nothing-new", {
          // Before it passes, the hunt adds the runs of its opening.
          runs: saying("count-run", { count: 20 }),
          known: saying("count-run", { count: /\d+/ }),
        }),
      );
      const finding = saying("hunt-known-detail", {
        title: saying("story-title-node-crashed"),
        detail: "Error: repaired",
      });
      expect(out).toMatch(saying("hunt-known-passes", { finding }));
      expect(out).not.toMatch(pattern`${saying("hunt-nothing-found")}|::error`);
      expect(out.match(new RegExp(pattern`::warning title=${saying("github-known")}`, "g"))).toHaveLength(4);
      const junit = readFileSync(join(home, "known.xml"), "utf8");
      expect([junit.match(/type="known"/g)?.length, junit.includes("<failure")]).toEqual([3, false]);
      expect(readSuiteReport(JSON.parse(readFileSync(join(home, "known.json"), "utf8"))).known).toHaveLength(4);
    },
  );

  test("lets a test pass with known findings, and fail for the others", async () => {
    const options = { runs: 8, tries: 0, cases: `${home}/tested` };
    expect((await hunt(THREE_BUGS, { ...options, known: `${home}/all` })).knownRuns).toBeGreaterThan(0);
    await expect(hunt(THREE_BUGS, { ...options, known: casesOf("lost-write") })).rejects.toThrow(
      saying("count-new-finding", { count: 2 }),
    );
    await expect(hunt(THREE_BUGS, { known: [], keepGoing: false })).rejects.toThrow("leave out 'keepGoing'");
  });
});
