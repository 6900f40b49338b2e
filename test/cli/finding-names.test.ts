// @module-tag slow
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { changeSource } from "../../bench/flaws/designs.ts";
import { say, wordFor } from "../../messages/render.ts";
import { FINDING_KINDS, OTHER_FINDING_NAMES } from "../../runs/scenario.ts";
import { answer, bundled } from "./support/faultline.ts";

const HOME = "./out/finding-names";

const COUNTS_TWICE = `export default {
  promises: ["linearizable"],
  operations: ["increment", "read-counter"],
  route: (_, nodes) => nodes[0],
  faultModel: { within: new Map([["pause", "any"]]) },
  async serve() {
    const sums = new Map();
    return async ({ op, key, delta }) => {
      if (op === "increment") sums.set(key, (sums.get(key) ?? 0) + 2 * delta);
      return { ok: true, value: op === "increment" ? null : (sums.get(key) ?? 0) };
    };
  },
};`;

beforeAll(async () => {
  rmSync(HOME, { recursive: true, force: true });
  mkdirSync(HOME, { recursive: true });
  await bundled();
}, 120_000);

/** Returns the names of findings that a text mentions, and the names of the checks, which it should not mention. */
function namesIn(text: string): string[] {
  const titles = [
    ...[...FINDING_KINDS, ...OTHER_FINDING_NAMES].map((name) => wordFor("story-title", name, "en")),
    say("en", "title-nonlinearizable"),
    say("en", "harm-lost-writes-one"),
  ];
  return titles.filter((title) => text.replaceAll(/\s+/g, " ").includes(title));
}

/** Returns what the commands print that a user runs after a hunt has saved a case. */
async function followUp(design: string, folder: string): Promise<string[]> {
  const options = `--design ${design} --workers 1 --cases ${folder}`;
  const replay = await answer(`replay ${folder}/${readdirSync(folder)[0]} --design ${design}`);
  const run = await answer(`run ${options} --reporter list --reporter junit=${HOME}/junit.xml`);
  return [replay.out, run.out, readFileSync(`${HOME}/junit.xml`, "utf8")];
}

test("a deleted value that came back has that name in the replay of its case, in its test and in JUnit", async () => {
  const put = "await database.put(bytes(key),";
  const deletion = "if (value === null) await database.delete(bytes(key), { sync: true });";
  writeFileSync(`${HOME}/chain.ts`, changeSource("chain", [[put, `${deletion} else ${put}`]]));
  const saved = readFileSync("test/explain/transcripts/models/no-tombstone.json", "utf8");
  mkdirSync(`${HOME}/deleted`);
  writeFileSync(`${HOME}/deleted/case.json`, saved.replace("./no-tombstone.ts", `${HOME}/chain.ts`));
  const texts = await followUp(`${HOME}/chain.ts`, `${HOME}/deleted`);
  expect(texts.map(namesIn)).toEqual(texts.map(() => [say("en", "story-title-resurrected-value")]));
});

test(
  "a hunt announces a finding under the name that its story, its summary and a later hunt give it",
  { tags: ["long"] },
  async () => {
    writeFileSync(`${HOME}/twice.ts`, COUNTS_TWICE);
    const hunt = `hunt ${HOME}/twice.ts --seed 1 --workers 1`;
    const first = await answer(`${hunt} --runs 10 --tries 10 --cases ${HOME}/twice`);
    const again = await answer(`${hunt} --runs 1 --tries 0 --known ${HOME}/twice --cases ${HOME}/other`);
    const texts = [first.err, first.out, again.out, ...(await followUp(`${HOME}/twice.ts`, `${HOME}/twice`))];
    expect(texts.map(namesIn)).toEqual(texts.map(() => [say("en", "story-title-twice")]));
  },
);
