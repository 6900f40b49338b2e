import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadSuite } from "../../../cli/inputs/load-suite.ts";
import { designNamed, registered, scenarioAtOnce } from "../../../loading/subjects.ts";
import { answer } from "../../cli/support/faultline.ts";
import { saying } from "../../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-names-"));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: object): string {
  writeFileSync(join(folder, name), JSON.stringify(content));
  return join(folder, name);
}

test.each([
  ["raft", "raft:read-index"],
  ["sharded", "sharded:read-index"],
  ["wal-stream", "wal-stream:semi"],
  ["shared-disk", "shared-disk:careful"],
])("%s means %s, which a command says once and outside its JSON", async (word, mode) => {
  const { out, err } = await answer(`replay failover --design ${word} --seed 1 --plan`);
  expect(JSON.parse(out)).toMatchObject({ topology: mode });
  const notes = [...err.matchAll(new RegExp(saying("warning-short-name", { where: /(\S+)/, key: /(\S+)/ }), "g"))];
  expect(notes.map((note) => note.slice(1))).toEqual([[word, mode]]);
});

test("suites, scenarios, plans and tests get the full name", { tags: ["slow"] }, async () => {
  const suite = await loadSuite(save("suite.json", { designs: ["raft"], scenarios: ["failover"] }));
  expect(suite[0].topologies).toEqual(["raft:read-index"]);
  expect([...scenarioAtOnce({ expectations: ["raft"] }).expectations.keys()]).toEqual(["raft:read-index"]);
  expect(registered("raft")).toBe("raft:read-index");
  const plan = JSON.parse((await answer("replay D4 --plan")).out) as object;
  const { out } = await answer(`replay ${save("plan.json", { ...plan, topology: "raft" })} --plan`);
  expect(JSON.parse(out)).toMatchObject({ topology: "raft:read-index" });
});

test("a design that is named in both ways is named twice", async () => {
  expect((await answer("run failover --design raft --design raft:read-index")).code).toBe(254);
});

test("a test's own design keeps an id that is also a short name", async () => {
  const id = registered({ id: "sharded", summary: "mine", serve: async () => async () => ({ ok: true }) });
  expect((await designNamed(registered(id))).summary).toBe("mine");
});
