// @module-tag slow
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { readBlob } from "../../../cli/run/blob.ts";
import type { HuntState } from "../../../hunt/hunt-state.ts";
import { sumChecklist, type ChecklistResult } from "../../../report/hunt/checklist-result.ts";
import { summarizeHunt } from "../../../report/hunt/hunt-summary.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { total } from "../../../runs/results/tested.ts";
import { storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const VOLATILE = "./test/cli/fixtures/volatile-design.mjs";
const ADAPTER = `
  import { serverDesign } from "faultline/server";
  export default serverDesign(new URL("./store.cjs", import.meta.url), {
    nodes: 1,
    port: 80,
    fileSystem: "ext4",
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => ((await http("PUT", "/" + key, value)).status === 200 ? { ok: true } : undefined),
  });`;

beforeAll(bundled, 120_000);

const readState = (path: string) => (JSON.parse(readFileSync(path, "utf8")) as { state: HuntState }).state;

test(
  "a resumed hunt tries other items, and after a change of the server counts the earlier ones as untested",
  { tags: ["long"] },
  async () => {
    const folder = folderWith({ "design.mjs": ADAPTER, "store.cjs": storeSource() });
    const file = join(folder, "progress.hunt");
    const night = async (seed: number) => {
      // A part makes exactly its runs, whereas a whole hunt adds those of the basic kinds of failures.
      const options = `--shard 1/1 --seed ${seed} --runs 2 --tries 0 --workers 1 --cases ${folder}/cases --resume ${file} --json`;
      const { out, err } = await faultline(`hunt ${folder}/design.mjs ${options}`);
      const { tried } = sumChecklist((JSON.parse(out) as { checklist: ChecklistResult }).checklist);
      return { tried, known: Object.keys(readState(file).items).length, err };
    };
    expect(await night(1)).toMatchObject({ tried: 2, known: 2 });
    expect(await night(77)).toMatchObject({ tried: 4, known: 4 });
    appendFileSync(join(folder, "store.cjs"), "\n// changed");
    const changed = await night(5);
    expect(changed).toMatchObject({ tried: 2 });
    expect(changed.known).toBeGreaterThanOrEqual(4);
    expect(changed.err).toMatch(saying("hunt-resumed-changed"));
  },
);

test(
  "a resumed hunt fails for an earlier finding in its first run, unless that is known",
  { tags: ["long"] },
  async () => {
    const folder = folderWith({});
    const command = `hunt ${VOLATILE} --tries 0 --workers 1 --resume ${folder}/progress.hunt --cases ${folder}/cases`;
    expect((await answer(`${command} --seed 1 --runs 50`)).code).toBe(1);
    const known = JSON.parse((await answer(`${command} --seed 1 --runs 1 --known ${folder}/cases --json`)).out) as {
      findings: unknown[];
      knownRuns: number;
    };
    expect(known.findings).toEqual([]);
    // The runs that the hunt adds for the basic kinds of failures meet the known finding too.
    expect(known.knownRuns).toBeGreaterThanOrEqual(1);
    expect((await answer(`${command} --seed 1 --runs 1`)).code).toBe(1);
  },
);

test(
  "the merge of parts with different first seeds lists a finding of both once, and needs every part",
  { tags: ["long"] },
  async () => {
    const folder = folderWith({});
    for (const part of [1, 2]) {
      const options = `--seed ${part}000 --runs 20 --keep-going --tries 0 --workers 1 --cases ${folder}/cases`;
      const hunt = await answer(`hunt ${VOLATILE} ${options} --shard ${part}/2 --blob ${folder}/${part}.blob`);
      expect(hunt.code).toBe(1);
    }
    const all = [1, 2].flatMap((part) => summarizeHunt(readBlob(`${folder}/${part}.blob`).report).findings);
    const merge = await answer(`merge ${folder}/2.blob ${folder}/1.blob --reporter json`);
    expect(merge.code).toBe(1);
    const { findings } = summarizeHunt(readSuiteReport(JSON.parse(merge.out)));
    const titleOf = ({ kind, name, needs }) => `${kind} ${name} ${needs}`;
    expect(findings.length).toBeLessThan(all.length);
    expect(findings.map(titleOf).toSorted()).toEqual([...new Set(all.map(titleOf))].toSorted());
    expect(total(findings, ({ runs }) => runs)).toBe(total(all, ({ runs }) => runs));
    const incomplete = await answer(`merge ${folder}/1.blob`);
    expect(incomplete.code).toBe(254);
    expect(incomplete.err).toMatch(saying("merge-shard-missing", { shards: "2/2" }));
  },
);

test("a hunt refuses the progress of another part, and leaves a foreign file as it is", async () => {
  const folder = folderWith({});
  const command = `hunt single --seed 1 --runs 1 --workers 1 --resume ${folder}/progress.hunt`;
  await answer(`${command} --shard 1/2`);
  expect((await answer(`${command} --shard 2/2`)).code).toBe(254);
  writeFileSync(`${folder}/progress.hunt`, "notes");
  expect((await answer(`${command} --shard 1/2`)).err).toMatch(saying("saved-hunt-foreign"));
  expect(readFileSync(`${folder}/progress.hunt`, "utf8")).toBe("notes");
});
