import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { DraftCase, saveCase } from "../../hunt/case-file.ts";
import { parseCase, type Case } from "../../runs/plans/case.ts";
import released from "./fixtures/kafka-1.0.0.json" with { type: "json" };

const home = mkdtempSync(join(tmpdir(), "faultline-case-file-"));
afterAll(() => rmSync(home, { recursive: true }));

const first = parseCase(released);
const otherFinding: Case = { ...first, shows: { finding: "invariant-broken", detail: "deep" } };
const read = (path: string): unknown => JSON.parse(readFileSync(path, "utf8"));

test("cases of one seed with another finding or plan all stay, and saving them again adds no file", () => {
  const folder = join(home, "several");
  const all = [first, otherFinding, { ...first, plan: { ...first.plan, faults: [] } }, first.plan];
  const paths = all.map((each) => saveCase(each, { folder }));
  expect(paths.map(read)).toEqual(all);
  expect(all.map((each) => saveCase(each, { folder }))).toEqual(paths);
  expect(saveCase({ ...first, build: "later", fingerprint: "other" }, { folder })).toBe(paths[0]);
});

test("a file that is no case is replaced only if the user names it", () => {
  const folder = join(home, "foreign");
  const file = saveCase(first, { folder });
  writeFileSync(file, "notes");
  saveCase(first, { folder });
  expect(readFileSync(file, "utf8")).toBe("notes");
  saveCase(otherFinding, { file });
  expect(read(file)).toEqual(otherFinding);
});

const shrunk: Case = { ...first, plan: { ...first.plan, faults: [] } };

test("a shrunk case replaces its draft, also when the hunt is repeated", () => {
  const folder = join(home, "drafts");
  for (const draft of [new DraftCase(folder), new DraftCase(folder)]) {
    expect(read(draft.save(first))).toEqual(first);
    draft.save(shrunk);
    expect(readdirSync(folder).map((name) => read(join(folder, name)))).toEqual([shrunk]);
  }
});

test("a case that the folder had before stays, although it equals the draft", () => {
  const folder = join(home, "earlier");
  const earlier = saveCase(first, { folder });
  const draft = new DraftCase(folder);
  draft.save(first);
  expect([read(draft.save(shrunk)), read(earlier)]).toEqual([shrunk, first]);
});
