// @module-tag slow
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { examineNeed } from "../../hunt/examine-need.ts";
import { huntDesign, type NewFinding } from "../../hunt/hunt-design.ts";
import { addNeeds, runOnThisThread } from "../../hunt/plan-runner.ts";
import { defineWorkload } from "../../library/workloads/index.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { render } from "../../messages/render.ts";
import { listNamed } from "../../runs/results/tally.ts";
import { tolerates } from "../../topologies/index.ts";

const cases = mkdtempSync(join(tmpdir(), "faultline-rules-"));
const otherCases = mkdtempSync(join(tmpdir(), "faultline-rules-"));
afterAll(() => [cases, otherCases].forEach((folder) => rmSync(folder, { recursive: true })));

/** Each booking breaks both rules. */
const shop = {
  workload: defineWorkload({
    operations: { book: {}, count: { readOnly: true } },
    trusted: true,
    check: ({ finalReads }) =>
      finalReads
        .filter(({ op, value }) => op === "count" && value !== 0)
        .flatMap((call) => [
          { kind: "seats", message: `${Number(call.value)} guests have no seat`, calls: [call] },
          { kind: "bills", message: "a guest has no bill", calls: [call] },
        ]),
  }),
  faultModel: tolerates("clog"),
  serve() {
    const guests = new Map<string, number>();
    return ({ op, key }: { op: string; key: string }) => {
      guests.set(key, (guests.get(key) ?? 0) + Number(op === "book"));
      return { ok: true, value: guests.get(key) };
    };
  },
};

test("a hunt reports each rule that its failing run breaks, under the user's sentence and with its own case", async () => {
  const design = checkedTopology("shop", shop);
  const announced: string[] = [];
  const { runs, findings, counts } = await huntDesign({
    design,
    word: "./shop.mjs",
    seed: 1,
    cases,
    workers: 1,
    search: { runs: 3, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run: runOnThisThread(design),
    onFound: (_, { rule }) => void announced.push(rule.name),
  });
  expect({ runs, announced }).toEqual({ runs: 1, announced: ["seats", "bills"] });
  expect(findings.map(({ story }) => render(story.title, "zh-CN"))).toEqual([
    expect.stringMatching(/^\d+ guests have no seat$/),
    "a guest has no bill",
  ]);
  expect(readdirSync(cases)).toHaveLength(2);
  expect(counts.findings).toMatchObject([{ kind: "workload-violated", seeds: 1 }]);
  expect(listNamed(counts).map(({ rule }) => rule.name)).toEqual(["bills", "seats"]);
});

test("the experiments with a finding do not check its workload without faults again", async () => {
  const forgetful = checkedTopology("shop", {
    ...shop,
    workload: defineWorkload({
      operations: { book: {}, count: { readOnly: true } },
      check: ({ history, finalReads }) =>
        finalReads
          .filter(({ op, value }) => op === "count" && value === 0)
          .filter(() => history.some(({ op, outcome }) => op === "book" && outcome === "ok"))
          .map((call) => ({ kind: "forgotten", message: "a booking is gone", calls: [call] })),
    }),
    faultModel: tolerates("kill"),
  });
  const clients: string[] = [];
  const connect: typeof forgetful.connect = (host, ...rest) => {
    clients.push(host.name);
    return forgetful.connect(host, ...rest);
  };
  const design = { ...forgetful, connect };
  const run = runOnThisThread(design);
  const { findings } = await huntDesign({
    design,
    word: "./shop.mjs",
    seed: 1,
    cases: otherCases,
    workers: 1,
    search: { runs: 20, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run,
  });
  expect(clients.splice(0)).toContain("calm-client");
  const { attempt, identity } = findings[0] as NewFinding;
  const { need } = await examineNeed({ ...attempt, identity }, { design, run: addNeeds(run, design) });
  expect(need).toEqual({ needs: "kill-or-network" });
  expect(clients).not.toContain("calm-client");
});
