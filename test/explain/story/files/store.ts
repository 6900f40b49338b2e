import { expect } from "vitest";
import { RunRecorder } from "../../../../explain/facts/run-recorder.ts";
import { toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import { harmShownBy, withEvidence } from "../../../../explain/story/topic.ts";
import { OpenFlag, type FileSystem } from "../../../../host/file-system.ts";
import type { Host } from "../../../../host/host.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import type { Fault, PlannedFault } from "../../../../runs/faults/fault.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import type { DiskCall } from "../../../../sim/fs/disk-fault.ts";
import { completeTopology } from "../../../../topologies/definition/design.ts";
import { clientDoing, planOf, write } from "../../../runs/support/scripted.ts";
import { planned } from "../../../runs/support/faulty-cluster.ts";
import { readText, text } from "../../../sim/fs/support/world.ts";
import { listFacts, textOf } from "../told.ts";
import type { Fact } from "../../../../explain/story/fact.ts";

/** The files of a node. Each call leaves its file unsynced. */
export class Files {
  readonly fs: FileSystem;
  readonly host: Host;

  constructor(host: Host) {
    this.fs = host.fs("local");
    this.host = host;
  }

  open(path: string, flags = 0) {
    return this.fs.open(path, OpenFlag.READ_WRITE | OpenFlag.CREATE | flags);
  }

  async append(path: string, content: string, flags = 0) {
    const file = await this.open(path, OpenFlag.APPEND | flags);
    await file.write(text(content), 0, content.length, 0);
    return file;
  }

  async appendSynced(path: string, content: string, flags = 0): Promise<void> {
    await (await this.append(path, content, flags)).sync();
  }

  read(path: string): Promise<string> {
    return readText(this.fs, path).catch(() => "");
  }
}

export interface Store {
  /** Stores the record of the first write, and then that of the second. @param all the records so far */
  readonly save: (files: Files, record: string, all: string) => Promise<unknown>;
  /** Returns the records after a restart. Default: the files "/table" and "/log". */
  readonly load?: (files: Files) => Promise<string>;
  readonly encodes?: boolean;
  /** What its first start writes to the log without a sync. The plan then lets Faultline make that durable. */
  readonly firstRecord?: string;
}

export const POWER_LOSS: Fault = { kind: "power-loss", keepsNothing: true };
export const KILL: Fault = { kind: "kill" };

/** A crash after both writes, which are due at 10 and 20 ms. */
export const atEnd = (fault: Fault): PlannedFault => planned(fault, { at: 100, lasts: 10 });

/** A crash at a call of the second write. */
export function atCall(fault: Fault, call: DiskCall, edge: "begins" | "ends"): PlannedFault {
  return { ...planned(fault, { at: 15, lasts: 1 }), trigger: { step: { call, edge }, nth: 1 } };
}

/** Its recovery stops at the first damaged record. At its first start, it makes an empty log durable. */
function designOf({ save, load, encodes = false, firstRecord }: Store) {
  return completeTopology({
    operations: ["read", "write"],
    promises: ["durable"],
    place: () => ({ nodes: [{ name: "n", mounts: ["local"] }] }),
    async serve(host) {
      const files = new Files(host);
      if (host.incarnation === 1) await files.open("/log").then(() => files.fs.syncDirectory("/"));
      if (host.incarnation === 1 && firstRecord !== undefined) await files.append("/log", firstRecord);
      const stored =
        host.incarnation > 1 && load ? await load(files) : (await files.read("/table")) + (await files.read("/log"));
      const code = (content: string): string => (encodes ? content.replaceAll(/[a-z]/gi, swapCase) : content);
      const records = [...code(stored).matchAll(/([a-z]+)=(value-\d\|\d+\|);/gy)];
      const data = new Map(records.map(([, key, value]) => [key, value]));
      return async (operation) => {
        if (operation.op !== "write") return { ok: true, value: data.get((operation as { key: string }).key) ?? null };
        data.set(operation.key, operation.value);
        const all = [...data].map(([key, value]) => `${key}=${value};`);
        await save(files, code(`${operation.key}=${operation.value};`), code(all.join("")));
        return { ok: true };
      };
    },
  });
}

const swapCase = (letter: string): string => (letter < "a" ? letter.toLowerCase() : letter.toUpperCase());

/**
 * Writes the keys "first" and "second", and tells the first finding as that of a server.
 *
 * @returns the story, what it says about files, and the number of experiments
 */
export async function tellStore(store: Store, faults: PlannedFault[], seed = 1) {
  const topology = designOf(store);
  const notBefore = Math.max(...faults.map(({ at }) => at)) + 200 * MILLISECOND;
  const healing = { after: notBefore, notBefore, core: 0 };
  const client = clientDoing("client", [write("first", "value-1"), write("second", "value-2")]);
  const drawn = planOf([{ ...client, patience: 500 * MILLISECOND }], {
    topology: "./design.mjs",
    seed,
    faults,
    healing,
    unbounded: true,
  });
  const plan = store.firstRecord === undefined ? drawn : { ...drawn, disks: { ...drawn.disks, syncsFirstStart: true } };
  const trace = new RunRecorder(topology, plan);
  const report = await runPlanOn(topology, plan, { drain: new NodeDrain(), trace });
  const finding = report.findings[0] ?? report.data.harms[0]?.evidence.finding;
  if (finding === undefined) return undefined;
  const run = toldRunOf({ topology, plan, report, trace }, { drain: new NodeDrain(), searchEvents: 0 });
  let experiments = 0;
  const experiment: typeof run.experiment = (...all) => (experiments++, run.experiment(...all));
  const harm = harmShownBy(report, finding);
  const asServer = { ...run, experiment, isCompiled: true, mountPoint: "/data" };
  const story = await tellFinding(asServer, withEvidence(finding, harm), harm, true);
  for (const language of ["en", "zh-CN"]) expect(textOf(story, language)).not.toMatch(/\{\w+\}|undefined|NaN/);
  return { story, said: listFacts(story).flatMap(summarize), text: textOf(story), experiments };
}

function summarize(fact: Fact): string[] {
  if (fact.kind === "experiment") return [`experiment-${fact.outcome}`];
  if (fact.kind === "damage") return [fact.how, ...("error" in fact && fact.error ? ["error-before"] : [])];
  if (fact.kind !== "unsynced") return [];
  const { reliance, torn, sync, isWrittenBehind } = fact;
  const mistake = torn === undefined ? `relied-${reliance?.how ?? "not"}` : "torn";
  return [mistake, `sync-${sync.how}`, ...(isWrittenBehind && !reliance ? ["written-behind"] : [])];
}
