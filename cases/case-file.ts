import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { contentHash } from "../files/content-hash.ts";
import { writeOutput } from "../files/output-file.ts";
import type { Case } from "../runs/plans/case.ts";
import type { Plan } from "../runs/plans/plan.ts";

/** Only a `file` that the user has named may replace anything else. */
export type CaseDestination = { readonly file: string } | { readonly folder: string };

/** Saves a case, or a bare plan. @returns its path @throws OutputError */
export function saveCase(content: Case | Plan, destination: CaseDestination): string {
  const json = `${JSON.stringify(content, undefined, 2)}\n`;
  const plan = "plan" in content ? content.plan : content;
  const path = "file" in destination ? destination.file : choosePath(join(destination.folder, nameCase(plan)), json);
  writeOutput(path, json);
  return path;
}

/** Returns the name of a case without its extension: "failover-raft-read-index-7". */
function nameCase({ scenario, topology, seed }: Plan): string {
  // A user's own design is named by the path of its module.
  const name = topology.replace(/^.*[/\\]|\.([cm]?[jt]s|wasm)$/g, "").replaceAll(":", "-");
  return `${scenario}-${name}-${seed}`;
}

/**
 * Returns a path that is free, or has this case already. Two bugs can cause the same kind of finding from the same
 * seed, so a file with another plan stays too.
 */
function choosePath(name: string, json: string): string {
  const essence = essenceOf(json);
  const suffix = contentHash(Buffer.from(JSON.stringify(essence))).slice(0, 8);
  let path = `${name}.json`;
  for (let number = 1; existsSync(path) && !hasEssence(path, essence); number++) {
    path = `${name}-${suffix}${number === 1 ? "" : `-${number}`}.json`;
  }
  return path;
}

/** Leaves out the build and the fingerprint, which change although a case still tests the same. */
function essenceOf(json: string): unknown {
  const content = JSON.parse(json) as Case | Plan;
  return "plan" in content ? { shows: content.shows, plan: content.plan } : content;
}

function hasEssence(path: string, essence: unknown): boolean {
  try {
    return isDeepStrictEqual(essenceOf(readFileSync(path, "utf8")), essence);
  } catch {
    // Whatever cannot be read as a case is not ours to replace.
    return false;
  }
}
