// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { displayWidth, DEFAULT_WIDTH } from "../../../terminal/terminal.ts";
import { saying } from "../../support/saying.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-sites-"));
const home = process.cwd();
const ODD = "<b>|*东京* {design}";

// The formula rules out every design for two and one, so the command needs no runs.
beforeAll(() => {
  process.chdir(folder);
  const sites = { [ODD]: { machines: 2, clients: 1, to: { b: "12ms" } }, b: { machines: 1, clients: 1 } };
  const needs = { lost: 0, writeP99: "50ms", writesBackWithin: "1min" };
  writeFileSync("sites.json5", JSON.stringify({ sites, leader: ODD, objectStore: false, needs }));
});

afterAll(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

test("the terminal and the review give the answer by site, and keep the names of sites as text", async () => {
  const { code, out } = await answer("compare --system sites.json5 --quick --markdown review.md");
  expect(code).toBe(0);
  const sentences = out.replaceAll(/\n +/g, " ");
  expect(sentences).toContain(say("en", "sites-blocker-no-majority", { sites: ODD }));
  expect(sentences).toMatch(saying("sites-change-move", { from: ODD }));
  expect(out).toMatch(saying("sites-source-formula"));
  expect(out.split("\n").filter((line) => displayWidth(line) > DEFAULT_WIDTH)).toEqual([]);
  const rows = readFileSync("review.md", "utf8").split("\n");
  const escaped = String.raw`| \<b\>\|\*东京\* {design} |`;
  expect(rows.filter((row) => row.startsWith(escaped))).toHaveLength(2);
});

test("the review says that the system has no object store, and which designs that leaves out", async () => {
  await answer("compare --system sites.json5 --quick --markdown review.md");
  const review = readFileSync("review.md", "utf8");
  expect(review).toMatch(/^\| objectStore +\| false +\| +\|$/m);
  expect(review).toContain(readFileSync("sites.json5", "utf8"));
  expect(review).toMatch(saying("review-left-out", { designs: /object-store:backup.*object-store:writer/ }));
});

test("--json prints only the choice, with the figures by site and their source", async () => {
  const { out } = await answer("compare --system sites.json5 --quick --json");
  expect(JSON.parse(out)).toMatchObject({
    format: "faultline-choice",
    design: null,
    sites: {
      design: "raft:read-index",
      leader: ODD,
      clients: [{ site: ODD, source: "formula" }, { site: "b" }],
      losses: [
        { sites: [ODD], recovery: "repair" },
        { sites: ["b"], outage: 0, lost: 0 },
      ],
      remedy: { changes: [{ kind: "move", from: ODD }] },
    },
  });
});
