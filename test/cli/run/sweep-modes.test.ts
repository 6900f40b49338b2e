import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sweepModes } from "../../../cli/run/sweep-modes.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import type { Suite } from "../../../runs/suite.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { CAREFUL_MODES } from "../../../scenarios/suites/sweep-suite.ts";
import { pattern, saying } from "../../support/saying.ts";
import { bundled, faultline } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-sweep-"));
beforeAll(bundled);
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes the template of a design, with one change. */
function chain(name: string, text = "", replacement = ""): string {
  const source = readFileSync(join(import.meta.dirname, "../../../cli/project/templates/designs/chain.ts"), "utf8");
  expect(source).toContain(text);
  writeFileSync(join(folder, name), source.replace(text, replacement));
  return join(folder, name);
}

async function swept(design: string, options = "") {
  const json = join(folder, "report.json");
  const { code, out } = await faultline(
    `run --suite sweep --design ${design} --workers 1 --reporter list --reporter json=${json}${options}`,
  );
  const [entry] = readSuiteReport(JSON.parse(readFileSync(json, "utf8"))).entries;
  return { code, out, entry, messages: entry?.counts.tested?.messages ?? [] };
}

test(
  "a sweep holds the messages of a user's design, and names the kinds that it did not hold",
  { tags: ["long"] },
  async () => {
    const design = chain("sound.ts");
    const { code, out, messages } = await swept(design);
    expect(code).toBe(0);
    expect(messages.filter(({ held }) => held > 0).map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(["read", "write", "write: ok", "{key,value,version}", "{key,value,version}: reply"]),
    );
    expect(out).toMatch(
      pattern`${saying("tested-title-held")} +8 +${saying("tested-held", { all: 8, names: "delete, " })}`,
    );
    const part = await swept(design, " --seeds 1");
    expect(part.messages.filter(({ held }) => held > 0)).toHaveLength(1);
    expect(part.out).toMatch(
      pattern`${saying("tested-title-not-held")} +\d +${saying("tested-not-held", { all: /\d/, names: "delete, " })}`,
    );
  },
);

test("a sweep names the actions that no run carried out", { tags: ["long"] }, async () => {
  const { out, entry } = await swept("wal-stream:semi", " --seeds 1");
  expect(entry?.counts.tested?.actions).toContainEqual({ name: "promote", count: 0 });
  expect(out).toMatch(
    pattern`${saying("tested-title-not-swept")} +\d +${saying("tested-not-swept", { all: /\d/, names: /.*promote/ })}`,
  );
});

test("a bug that a sweep finds is saved, and replays by the printed command", { tags: ["long"] }, async () => {
  const design = chain(
    "early.ts",
    "if (await replicate(operation as Change))",
    "if (await Promise.race([replicate(operation), host.clock.sleep(SECOND / 2).then(() => true)]))",
  );
  const { code, out, entry } = await swept(design, ` --cases ${join(folder, "cases")}`);
  expect(code).toBe(1);
  expect(readdirSync(join(folder, "cases"))).not.toEqual([]);
  const [, command = ""] = /npx faultline (replay sweep .*)/.exec(out) ?? [];
  const replayed = JSON.parse((await faultline(`${command} --json`)).out) as { fingerprint: string };
  expect(entry?.unexpected.map(({ fingerprint }) => fingerprint)).toContain(replayed.fingerprint);
});

test("suite nightly sweeps every careful mode, and begins without a profile", async () => {
  const modes = await sweepModes(suites.get("nightly") as Suite, []);
  expect(modes.map(({ topology }) => topology)).toEqual(CAREFUL_MODES);
  expect(CAREFUL_MODES).toEqual(expect.arrayContaining(["single", "raft:lease", "sharded:wal-stream"]));
  for (const { scenario } of modes) expect(scenario).toBe(scenarios.get("sweep"));
});
