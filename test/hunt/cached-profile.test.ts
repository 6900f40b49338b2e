// @module-tag long
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { beforeAll, beforeEach, expect, test, vi } from "vitest";
import { cachePath } from "../../files/cache.ts";
import { bundled, faultline } from "../cli/support/faultline.ts";
import { storeSource } from "../programs/node/hosted/support.ts";
import { folderWith } from "../programs/node/support/programs.ts";

const ADAPTER = `
  import { serverDesign } from "faultline/server";
  import { port } from "./port.mjs";
  export default serverDesign(new URL("./store.cjs", import.meta.url), {
    nodes: 1,
    port,
    env: { MODE: process.env.STORE_MODE ?? "" },
    hostFolders: [{ path: new URL("./conf", import.meta.url), at: "/opt/conf" }],
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => ((await http("PUT", "/" + key, value)).status === 200 ? { ok: true } : undefined),
  });`;
/** An early rename keeps the profile short. Only the profile writes keys with this prefix. */
const SAVE = `
  if (key.startsWith("/survey")) (function onlyInSurvey() { fs.writeFileSync("/data/a", ""); fs.renameSync("/data/a", "/data/b"); })();
  fs.writeFileSync(log, line); fs.fsyncSync(log); answer();`;

beforeAll(bundled);
beforeEach(() => {
  vi.stubEnv("FAULTLINE_CACHE", "");
  vi.stubEnv("XDG_CACHE_HOME", folderWith({}));
  return () => void vi.unstubAllEnvs();
});

function createProject(start: string): string {
  const files = { "port.mjs": "export const port = 80;", "conf/limit": "1", "plugin.cjs": "" };
  return folderWith({ ...files, "design.mjs": ADAPTER, "store.cjs": storeSource({ save: SAVE, start }) });
}

/** A profile that is made again gets a new file, even under the same name. */
function listProfiles(): string {
  const names = existsSync(cachePath("results")) ? readdirSync(cachePath("results")) : [];
  return names.map((name) => `${name} ${statSync(cachePath("results", name)).ino}`).join();
}

/** Runs a command, and tells whether it has saved a profile. */
async function ask(words: string) {
  // No profile is saved of files that have changed just now.
  await setTimeout(100);
  const before = listProfiles();
  return { ...(await faultline(words)), hasSaved: listProfiles() !== before };
}

const drawPlan = (project: string) => ask(`replay storage-faults --design ${project}/design.mjs --seed 1 --plan`);

test("a hunt gives the same result from a cached profile, also for the functions that only the profile calls", async () => {
  const project = createProject("function neverCalled() {}");
  // A part makes exactly its one run. A whole hunt would go on, and find that the store mishandles a failed sync.
  const words = `hunt ${project}/design.mjs --shard 1/1 --seed 1 --runs 1 --workers 1 --json`;
  const first = await ask(words);
  expect(first.hasSaved).toBe(true);
  expect(JSON.parse(first.out)).toMatchObject({ unreached: { functions: { uncalled: [{ name: "neverCalled" }] } } });
  expect(await ask(words)).toEqual({ ...first, hasSaved: false });
});

test("the profile is made again after a change to anything that it depends on", async () => {
  const project = createProject(`fs.readFileSync(__dirname + "/plugin.cjs")`);
  const changes = {
    first: () => undefined,
    "other variable": () => vi.stubEnv("UNRELATED", "1"),
    variable: () => vi.stubEnv("STORE_MODE", "other"),
    "folders of libraries": () => vi.stubEnv("LD_LIBRARY_PATH", join(project, "conf")),
    import: () => writeFileSync(join(project, "port.mjs"), "export const port = 80; // changed"),
    "host folder": () => writeFileSync(join(project, "conf/limit"), "2"),
    "file that a run has read": () => writeFileSync(join(project, "plugin.cjs"), "// changed"),
  };
  const cached: string[] = [];
  for (const [name, change] of Object.entries(changes)) {
    change();
    if (!(await drawPlan(project)).hasSaved) cached.push(name);
  }
  expect(cached).toEqual(["other variable"]);
});

test("no profile is saved of a server that computes the name of a module", async () => {
  const project = createProject(`require(["./plugin", "cjs"].join("."))`);
  expect(await drawPlan(project)).toMatchObject({ code: 0, hasSaved: false });
});
