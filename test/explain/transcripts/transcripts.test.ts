// @module-tag slow
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { changeSource } from "../../../bench/flaws/designs.ts";
import { FLAWS, type Flaw } from "../../../bench/flaws/flaws.ts";
import { plantFlaw } from "../../../bench/protocols/plant-flaw.ts";
import { RAFT } from "../../../bench/protocols/raft/flaws.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { wasiDesign } from "../../../programs/server/maelstrom/index.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { bundled } from "../../cli/support/faultline.ts";
import { assemble, log, storeSource, WRITE_TABLE, type StoreParts } from "../../programs/wasi/programs.ts";
import { primaryBackup, quorums } from "../story/replication/servers.ts";
import { FLAWED_STORES } from "./flawed-stores.ts";
import { SERVERS } from "./servers.ts";
import { RETRYING_APPLICATION, UNSYNCED_NODE } from "./models.ts";
import { transcribe } from "./transcribe.ts";
import { queueDesign } from "../../library/workloads/stores.ts";

const HERE = import.meta.dirname;

/** Vitest caches a module by its path, so the flawed designs are written to the same folder in every run. */
const BUILT = resolve("out/transcripts");
mkdirSync(BUILT, { recursive: true });

const CLUSTERS: Readonly<Record<string, () => Design>> = {
  "early-confirmation": () => primaryBackup("backup-never-syncs"),
  "unrepaired-read": () => quorums("reads-two"),
};

const PROGRAMS: Readonly<Record<string, StoreParts>> = {
  "unsynced-store": { start: log("[INFO] ready"), save: WRITE_TABLE },
};

/** Lists the saved cases and plans of a folder, without their extension. */
function namesIn(folder: string): string[] {
  const files = readdirSync(join(HERE, folder)).filter((file) => file.endsWith(".json"));
  return files.map((file) => basename(file, ".json"));
}

async function expectTranscript(folder: string, name: string, design?: Design): Promise<void> {
  const path = join(HERE, folder, name);
  const transcript = await transcribe(`${path}.json`, design && checkedTopology(name, design));
  await expect(transcript).toMatchFileSnapshot(`${path}.txt`);
}

test.for(namesIn("cells"))("the transcript of cell %s is unchanged", (name) => expectTranscript("cells", name));

test.for(namesIn("planted"))("the transcript of planted bug %s is unchanged", (name) =>
  expectTranscript("planted", name),
);

test.for(["late-replica", "missed-entry", "uncommitted-write"])(
  "the transcript of the shipped case %s is unchanged",
  async (name) => {
    await expect(await transcribe(`scenarios/cases/${name}.json`)).toMatchFileSnapshot(`shipped/${name}.txt`);
  },
);

test.for(namesIn("flaws"))("the transcript of flaw %s is unchanged", async (name) => {
  const { design, change } = FLAWS.find((flaw) => `${flaw.design}-${flaw.name}` === name) as Flaw;
  const file = join(BUILT, `${name}.ts`);
  writeFileSync(file, changeSource(design, [change]));
  const module = (await import(file)) as { default: Design };
  await expectTranscript("flaws", name, module.default);
});

test("the transcript of a chain that keeps no version of a deleted key is unchanged", async () => {
  const file = join(BUILT, "no-tombstone.ts");
  const put = "await database.put(bytes(key),";
  const deletion = "if (value === null) await database.delete(bytes(key), { sync: true });";
  writeFileSync(file, changeSource("chain", [[put, `${deletion} else ${put}`]]));
  const module = (await import(file)) as { default: Design };
  await expectTranscript("models", "no-tombstone", module.default);
});

test.for(namesIn("raft"))("the transcript of the flaw %s of a model of Raft is unchanged", async (name) => {
  const folder = join(BUILT, "raft", name);
  const file = plantFlaw(
    folder,
    RAFT,
    RAFT.flaws.find((flaw) => flaw.name === name),
  );
  const module = (await import(join(folder, file))) as { default: Design };
  await expectTranscript("raft", name, module.default);
});

test("the transcript of an application that repeats an increment is unchanged", () =>
  expectTranscript("models", "applied-twice", RETRYING_APPLICATION));

test("the transcript of a write that was lost and then overwritten is unchanged", () =>
  expectTranscript("models", "lost-then-overwritten", UNSYNCED_NODE));

test("the transcript of a queue that never syncs is unchanged", () =>
  expectTranscript("workloads", "unsynced-queue", queueDesign("no-sync")));

test.for(namesIn("programs"))("the transcript of the compiled program %s is unchanged", async (name) => {
  // A program runs on a thread, which needs the bundle.
  await bundled();
  const program = assemble(join(BUILT, `${name}.wasm`), storeSource(PROGRAMS[name]));
  await expectTranscript("programs", name, wasiDesign(program, { nodes: 1, operations: ["read", "write"] }));
});

test.for(Object.entries({ ...SERVERS, ...FLAWED_STORES }))(
  "the transcript of the server %s is unchanged",
  ([name, createDesign]) => expectTranscript("servers", name, createDesign()),
);

test.for(Object.entries(CLUSTERS))("the transcript of the cluster %s is unchanged", ([name, createDesign]) =>
  expectTranscript("clusters", name, createDesign()),
);
