import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-cases-"));
const at = (name: string): string => join(folder, name);

beforeAll(bundled);

afterAll(() => {
  rmSync(folder, { recursive: true });
});

test("a plan printed by replay can be run from a file, with the same fingerprint", { tags: ["slow"] }, async () => {
  const printed = await answer("replay register --seed 5 --plan");
  expect([printed.code, printed.err]).toEqual([0, ""]);
  writeFileSync(at("plan.json"), printed.out);
  const fingerprint = (text: string): string | undefined => /fingerprint ([0-9a-f ]+)/.exec(text)?.[1];
  const [drawn, read] = [await answer("replay register --seed 5"), await answer(`replay ${at("plan.json")}`)];
  expect([drawn.code, read.code]).toEqual([0, 0]);
  expect(fingerprint(drawn.out)).toBeDefined();
  expect(fingerprint(read.out)).toBe(fingerprint(drawn.out));
});

test("a plan of a mode with switches can be run from a file too", { tags: ["slow"] }, async () => {
  const mode = "shared-disk:careful+no-epochs";
  writeFileSync(at("switches.json"), (await answer(`replay reader-cache --design ${mode} --seed 1 --plan`)).out);
  const { code, out, err } = await answer(`replay ${at("switches.json")}`);
  expect([code, err]).toEqual([0, ""]);
  expect(out).toContain(mode);
});

test("a saved case still shows its finding, and its history can be checked", { tags: ["slow"] }, async () => {
  const words = `replay scenarios/cases/stale-manifest.json --history ${at("history.jsonl")}`;
  const { code, out } = await answer(words);
  expect(code).toBe(1);
  expect(out).toMatch(saying("story-title-stale-version"));
  const judged = await answer(`check ${at("history.jsonl")} --model register`);
  expect([judged.code, judged.err]).toEqual([1, ""]);
});

test("a case has its own seed, so replaying or shrinking it with another one is refused", async () => {
  for (const command of ["replay", "shrink"]) {
    const { code, err } = await answer(`${command} scenarios/cases/stale-manifest.json --seed 3`);
    expect([code, err.split("\n")[0]]).toEqual([254, `error: ${say("en", "error-case-option", { option: "seed" })}`]);
  }
});

test.each([
  ["nowhere.json", undefined, saying("file-missing")],
  ["text.json", "once upon a time", saying("file-not-json")],
  ["other.json", '{"a":1}', saying("case-invalid")],
  ["report.json", '{\n  "format": "faultline-report"}', pattern`report\.json: ${saying("file-is-report")}`],
])("%s is refused in one line with exit code 254", async (name, content, complaint) => {
  if (content !== undefined) writeFileSync(at(name), content);
  const { code, out, err } = await answer(`replay ${at(name)}`);
  expect([code, out]).toEqual([254, ""]);
  expect(err.split("\n")[0]).toMatch(complaint);
});

test("a plan is refused before it runs if a client has the name of a node", async () => {
  const printed = await answer("replay register --seed 5 --plan");
  writeFileSync(at("named.json"), printed.out.replaceAll('"name": "register-1"', '"name": "primary"'));
  expect(readFileSync(at("named.json"), "utf8")).toContain('"name": "primary"');
  const { code, out, err } = await answer(`replay ${at("named.json")}`);
  expect([code, out]).toEqual([254, ""]);
  expect(err).toContain("a client cannot be called 'primary'");
});

test(
  "replay writes the files of each machine as they were at the finding, but only into an empty folder",
  { tags: ["slow"] },
  async () => {
    const files = at("files");
    const words = `replay scenarios/cases/stale-manifest.json --files ${files}`;
    const { code, out } = await answer(words);
    expect(code).toBe(1);
    // The moment of the finding is the marked step of the story.
    const [, seconds] = saying("story-times-from", { step: /\d+/, time: /([\d.]+) s/ }).exec(out) ?? [];
    const [, moment] = saying("files-written", { time: /([\d.]+) ms/ }).exec(out) ?? [];
    expect((Number(moment) / 1000).toPrecision(3)).toBe(seconds);
    expect(out).toMatch(saying("files-written", { time: `${moment} ms`, folder: files, machines: "disk" }));
    expect(readdirSync(files)).toEqual(["durable", "live"]);
    expect(readFileSync(join(files, "live/disk/db/CURRENT"), "utf8")).toContain("MANIFEST-000002");
    const again = await answer(words);
    expect([again.code, again.out]).toEqual([254, ""]);
    expect(again.err).toMatch(saying("folder-not-empty", { option: "files", path: files }));

    // Before the disk server's first answer there is no database.
    const early = await answer(`replay scenarios/cases/stale-manifest.json --to 1us --files ${at("early")}`);
    expect(early.code).toBe(1);
    expect(readdirSync(at("early/live/disk"))).toEqual([]);
  },
);

test("a failing plan is saved once and runs first the next time", { tags: ["long"] }, async () => {
  // The scenario does not list this design, so it is expected to hold. It does not.
  const words = "run compaction-race --design wal-stream:full:as-written --seed 1 --workers 1";
  const first = await answer(`${words} --cases ${at("kept")}`);
  expect(first.code).toBe(1);
  const names = readdirSync(at("kept"));
  expect(names.length).toBeGreaterThan(0);
  expect(first.err).toContain(names[0]);
  const second = await answer(`${words} --cases ${at("kept")}`);
  expect(second.out).toContain(names[0]);
  expect(readdirSync(at("kept"))).toEqual(names);
});

test("cause says whether chance had a part in a failure", { tags: ["long"] }, async () => {
  const words = "cause scenarios/cases/vanishing-table.json --futures 1 --workers 1";
  const { code, out } = await answer(words);
  expect(code).toBe(0);
  expect(out).toMatch(saying("story-title-table-vanished"));
  const causes = (["plan", "gradual", "turn", "likely", "rise"] as const).map((id) => saying(`cause-${id}`).source);
  expect(out).toMatch(new RegExp(`100 %[^]*(${causes.join("|")})`));
  const absent = await answer(`${words} --finding lost-write`);
  const refusal = pattern`${saying("error-no-finding", { kind: "lost-write" })}\s+${saying("error-findings", { kinds: "table-vanished" })}`;
  expect([absent.code, absent.err]).toEqual([254, expect.stringMatching(refusal)]);
});
