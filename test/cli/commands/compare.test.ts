import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { displayWidth } from "../../../terminal/terminal.ts";
import { parseMeasurements } from "../../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { say } from "../../../messages/render.ts";
import { measured } from "../../evaluation/support/measured.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-compare-"));
afterAll(() => rmSync(folder, { recursive: true }));

const SMALL = { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, keys: 50 } };

test("two designs are only called indistinguishable if either may be better", { tags: ["long"] }, async () => {
  const { code, out } = await answer("compare raft:read-index wal-stream:semi");
  expect(code).toBe(0);
  const factor = pattern`([\d.]+)|${saying("versus-range", { low: /([\d.]+)/, high: /([\d.]+)/ })}`;
  const factors = (["better", "worse", "same", "close"] as const).flatMap((verdict) =>
    [...out.matchAll(new RegExp(saying(`versus-${verdict}-ratio`, { factor }), "g"))].map(
      ([line, only, low = only, high = only]) => ({ verdict, line, low, high }),
    ),
  );
  expect(factors.length).toBeGreaterThan(4);
  for (const { verdict, line, low, high } of factors) {
    expect(Number(high), line).toBeGreaterThan(0);
    const either = Number(low) <= 1 && Number(high) >= 1;
    expect(either, line).toBe(verdict === "same");
  }
});

test("a design without figures is told from a name that is no design", { tags: ["long"] }, async () => {
  const first = async (words: string) => (await answer(words)).err.split("\n").slice(0, 2);
  expect(await first("compare sharded:lease")).toEqual([
    `error: ${say("en", "error-unmeasured", { design: "sharded:lease" })}`,
    `  ${say("en", "error-measure-it", { design: "sharded:lease" })}`,
  ]);
  expect((await first("compare sharded:leas"))[0]).toBe(
    `error: ${say("en", "error-unknown-name", { what: "topology", name: "sharded:leas" })}`,
  );
});

test("measures what is missing, keeps what was measured before, and repeats nothing", { tags: ["long"] }, async () => {
  const path = join(folder, "measurements.json");
  writeFileSync(path, JSON.stringify(measured({ "raft:read-index": { rest: { writeP50: 390_000 } } }, SMALL, 1)));
  const command = `compare --from ${path} --measure single --seeds 1 --workers 1`;
  const { code, out, err } = await answer(command);
  expect(code).toBe(0);
  expect(err).toMatch(pattern`${saying("designs-saved", { path })}\n`);
  expect(out).toMatch(/^single +\d/m);
  expect(out).not.toContain("read-index");
  const saved = readFileSync(path, "utf8");
  expect((await answer(command)).out).toBe(out);
  expect(readFileSync(path, "utf8")).toBe(saved);
  const { out: all } = await answer(`compare --from ${path}`);
  expect(all).toMatch(/^raft:read-index +linearizable +50,000 +0\.39 ms/m);
  for (const line of all.split("\n")) expect(displayWidth(line), line).toBeLessThanOrEqual(100);
  const { out: pair } = await answer(`compare raft:read-index single --from ${path}`);
  expect(pair).toMatch(saying("versus-open"));
  expect(pair).not.toMatch(pattern`${saying("versus-same")}\n`);
});

test(
  "measures some experiments with other costs, but no latency of a load that is too high",
  { tags: ["long"] },
  async () => {
    const [path, system] = [join(folder, "varied.json"), join(folder, "overloaded.json5")];
    writeFileSync(system, "{ machines: { cores: 2 }, load: { keys: 50, rate: 500000 } }");
    const command = `compare --measure single --system ${system} --from ${path} --seeds 1 --workers 1`;
    expect((await answer(`${command} --only rate,load --vary all`)).code).toBe(0);
    const { batches } = parseMeasurements(JSON.parse(readFileSync(path, "utf8")));
    const rateWith = (variation?: string) =>
      Number(batches.find((batch) => batch.variation === variation)?.values["rate"]?.[0]);
    expect(batches.map(({ experiment }) => experiment)).toEqual(["rate", "rate", "rate"]);
    expect(rateWith("all-doubled") / rateWith()).toBeCloseTo(0.5, 1);
    expect(rateWith("all-halved") / rateWith()).toBeCloseTo(2, 1);
    expect((await answer(`${command} --only speed`)).err).toMatch(
      saying("error-unknown-name", { what: "experiment", name: "speed" }),
    );
  },
);

test("never mixes new seeds with those of an earlier method, and loses neither", { tags: ["long"] }, async () => {
  const [path, system] = [join(folder, "old.json"), join(folder, "small.json5")];
  copyFileSync(new URL("../../evaluation/saved/version-1.json", import.meta.url), path);
  writeFileSync(system, "{ load: { keys: 50 } }");
  expect((await answer(`compare --from ${path}`)).out).toMatch(saying("designs-burst"));
  const { err } = await answer(`compare --measure single --system ${system} --from ${path} --seeds 1 --workers 1`);
  expect(err).toMatch(saying("designs-moved", { to: `${path}.1` }));
  expect(existsSync(`${path}.1`)).toBe(true);
  expect((await answer(`compare --from ${path}`)).out).not.toContain("raft");
});

test("says which file it cannot read, and where it is wrong", async () => {
  const path = join(folder, "wrong.json");
  const refused = async (words: string) => (await answer(`compare ${words}`)).err.split("\n")[0];
  expect(await refused(`--from ${folder}/none.json`)).toContain(`none.json: ${say("en", "file-missing")}`);
  writeFileSync(path, JSON.stringify({ ...measured({}), system: { ...SMALL, load: { ...SMALL.load, rate: "fast" } } }));
  expect(await refused(`--from ${path}`)).toContain("system.load.rate");
  expect(await refused("--seeds 3")).toBe(`error: ${say("en", "error-needs-measure", { option: "seeds" })}`);
});

test("a user's design is measured on the system of a file, once, under one name", { tags: ["long"] }, async () => {
  const [path, design] = [join(folder, "own.json"), "test/browser/fixtures/quorum-design.mjs"];
  const slow = { ...SMALL, load: { ...SMALL.load, rate: 1_000_000 } };
  writeFileSync(path, JSON.stringify(measured({}, slow)));
  await answer(`compare --measure ./${design} --only process --seeds 1 --workers 1 --from ${path}`);
  const first = parseMeasurements(JSON.parse(readFileSync(path, "utf8")));
  // One real run tells the design's build. Made-up values stand in for the others.
  const made = measured({ [`./${design}`]: {} }, slow).batches.map((batch) => ({
    ...batch,
    build: first.batches[0]?.build,
  }));
  const complete = JSON.stringify({ ...first, batches: made });
  writeFileSync(path, complete);
  const { code, out } = await answer(`compare ${design} --from ${path}`);
  expect([code, readFileSync(path, "utf8")]).toEqual([0, complete]);
  expect(out).toMatch(new RegExp(pattern`^${saying("system-one-zone", { machines: 3, rate: 1_000_000 })}`, "m"));
  expect(out).toContain(`./${design}`);
});

test("a user's design that takes a millisecond for each operation carries 1,000", { tags: ["long"] }, async () => {
  const [path, design] = [join(folder, "linger.json"), join(folder, "linger.mjs")];
  writeFileSync(path, JSON.stringify(measured({}, SMALL)));
  writeFileSync(
    design,
    `export default {
      operations: ["read", "write"],
      async serve(host) {
        let last = Promise.resolve();
        return () => (last = last.then(() => host.clock.sleep(1e6))).then(() => ({ ok: true }));
      },
    };`,
  );
  await answer(`compare --measure ${design} --only rate --seeds 1 --workers 1 --from ${path}`);
  const [batch] = parseMeasurements(JSON.parse(readFileSync(path, "utf8"))).batches;
  expect(batch?.values["rate"]?.[0]).toBeCloseTo(1_000, -2);
});

test(
  "a figure whose run uses up its budget is not measured, until the budget is raised",
  { tags: ["long"] },
  async () => {
    const [path, design] = [join(folder, "restless.json"), join(folder, "restless.mjs")];
    writeFileSync(path, JSON.stringify(measured({}, SMALL)));
    // Preparing the database involves no read, so only the measured run has all these events.
    writeFileSync(
      design,
      `export default {
      operations: ["read", "write"],
      async serve(host) {
        let ticks;
        const tick = async () => { for (let left = 900_000; left > 0; left--) await host.clock.sleep(100); };
        return async ({ op }) => {
          if (op === "read" && ticks === undefined) { ticks = true; host.spawn("tick", tick); }
          return { ok: true, value: null };
        };
      },
    };`,
    );
    const command = `compare --measure ${design} --only rest --workers 1 --from ${path}`;
    const budget = saying("budget-limit-events", { amount: /[\d,]+/ });
    const note = saying("budget-exhausted", { subject: saying("budget-of-rest"), seed: 1, budget });
    const first = await answer(`${command} --seeds 3`);
    expect([first.code, first.err.match(new RegExp(saying("budget-exhausted"), "g"))?.length]).toEqual([0, 1]);
    expect(first.out).toMatch(pattern` ${saying("measured-over-budget")}\n`);
    expect(first.out.replaceAll(/\s+/g, " ")).toMatch(note);
    const again = await answer(`${command} --seeds 3 --json`);
    expect(again.err).not.toMatch(note);
    expect(JSON.parse(again.out)).toMatchObject({
      batches: [],
      exhausted: [{ experiment: "rest", seed: 1, limit: "events", factor: 1 }],
    });
    const raised = parseMeasurements(JSON.parse((await answer(`${command} --seeds 1 --budget 4 --json`)).out));
    expect([raised.exhausted, raised.batches[0]?.seeds]).toEqual([undefined, [1]]);
  },
);

test("a budget that is no whole number is refused", async () => {
  const { code, err } = await answer("compare --measure single --budget 0.5");
  expect([code, err]).toEqual([254, expect.stringContaining("--budget")]);
});
