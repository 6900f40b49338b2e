// @module-tag slow
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OpenFlag } from "../../host/file-system.ts";
import { decodeLeniently, encodeUtf8 } from "../../host/utf8.ts";
import { huntDesign, type HuntOutcome, type HuntRequest } from "../../hunt/hunt-design.ts";
import { huntJson } from "../../hunt/hunt-report.ts";
import { readKnownCases } from "../../hunt/known-cases.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import type { Attempt } from "../../hunt/search.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { parseCase } from "../../runs/plans/case.ts";
import type { Design } from "../../topologies/definition/design.ts";
import { Mutex, tolerates } from "../../topologies/index.ts";

const home = mkdtempSync(join(tmpdir(), "faultline-needs-"));
afterAll(() => rmSync(home, { recursive: true }));

type Flaw = "unsynced-folder" | "unsynced-log" | "forgets-from-third-start";

/** Returns a model that appends each write to a log. Each flaw loses writes, but under another fault. */
function createStore(...flaws: Flaw[]): Design {
  return {
    promises: ["durable"],
    operations: ["read", "write"],
    faultModel: tolerates("kill", "power-loss"),
    async serve(host) {
      const fs = host.fs("local");
      const log = await fs.open("/log", OpenFlag.READ_WRITE | OpenFlag.CREATE | OpenFlag.APPEND);
      if (!flaws.includes("unsynced-folder")) await fs.syncDirectory("/");
      await log.sync();
      const stored = new Uint8Array((await log.stat()).size);
      for (let at = 0; at < stored.length;) at += await log.read(stored, at, stored.length - at, at);
      const records = decodeLeniently(stored, 0, stored.length).matchAll(/<([^<>=\0]+)=([^<>\0]+)>/g);
      const data = new Map([...records].map(([, key, value]) => [key, value]));
      if (flaws.includes("forgets-from-third-start") && host.incarnation >= 3) data.clear();
      const append = async (bytes: Uint8Array): Promise<void> => {
        for (let at = 0; at < bytes.length;) at += await log.write(bytes, at, bytes.length - at, 0);
        if (!flaws.includes("unsynced-log")) await log.sync();
      };
      const mutex = new Mutex();
      return (operation) =>
        mutex.run(async () => {
          if (operation.op === "read") return { ok: true, value: data.get(operation.key) ?? null };
          if (operation.op !== "write") throw new Error("the store declares only reads and writes");
          await append(encodeUtf8(`<${operation.key}=${operation.value}>`));
          data.set(operation.key, operation.value);
          return { ok: true, value: null };
        });
    },
  };
}

const RUNS = 10;

async function hunt(flaws: Flaw[], more: Partial<HuntRequest> = {}): Promise<HuntOutcome & { attempts: Attempt[] }> {
  const design = checkedTopology("store", createStore(...flaws));
  const attempts: Attempt[] = [];
  const outcome = await huntDesign({
    design,
    word: "./store.mjs",
    seed: 1,
    cases: mkdtempSync(join(home, "cases-")),
    workers: 1,
    search: { runs: RUNS, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run: runOnThisThread(design),
    onCounted: (attempt) => void attempts.push(attempt),
    ...more,
  });
  return { ...outcome, attempts };
}

const listNeeds = ({ findings }: HuntOutcome) => findings.map(({ need }) => need.needs);

test("a flaw that ext4 hides fails the hunt, which goes on to its end on ext4", async () => {
  const outcome = await hunt(["unsynced-folder"]);
  expect([outcome.verdict, outcome.runs, listNeeds(outcome)]).toEqual(["found", RUNS, ["strict-posix"]]);
  const later = outcome.attempts.slice(outcome.findings[0].attempt.number);
  expect(later.some(({ avoided }) => avoided?.includes("strict-posix"))).toBe(true);
  expect(later.filter(({ run }) => run.verdict === "violated")).toEqual([]);
});

test("a missing sync ends the hunt, and its case shows it on ext4", async () => {
  const outcome = await hunt(["unsynced-log"]);
  expect(outcome.findings).toMatchObject([{ attempt: { number: outcome.runs }, need: { needs: "power-loss" } }]);
  expect(parseCase(JSON.parse(readFileSync(outcome.findings[0].file as string, "utf8")))).toMatchObject({
    shows: { needs: "power-loss" },
    plan: { disks: { fileSystem: "ext4" } },
  });
});

describe("two flaws that lose writes under different faults", () => {
  const FLAWS: Flaw[] = ["unsynced-log", "forgets-from-third-start"];
  let all: HuntOutcome;
  beforeAll(async () => void (all = await hunt(FLAWS, { known: [] })), 120_000);

  test("are two findings, of which the one with the milder faults comes first", () => {
    expect(listNeeds(all)).toEqual(["kill-or-network", "power-loss"]);
    expect(readdirSync(all.request.cases)).toHaveLength(2);
  });

  test("give the same result with more workers", { tags: ["long"] }, async () => {
    const again = await hunt(FLAWS, { known: [], workers: 3, cases: all.request.cases });
    expect(huntJson(again, "en")).toBe(huntJson(all, "en"));
  });

  test("a known case hides only its own flaw, unless it does not record what it needs", async () => {
    const [unsynced] = readKnownCases([all.findings[1].file as string], undefined);
    expect(listNeeds(await hunt(FLAWS, { known: [unsynced] }))).toEqual(["kill-or-network"]);
    const { needs: _, ...older } = unsynced;
    expect((await hunt(FLAWS, { known: [older] })).findings).toEqual([]);
  });
});
