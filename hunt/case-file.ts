import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { contentHash } from "../files/content-hash.ts";
import { writeOutput } from "../files/output-file.ts";
import type { Case } from "../runs/plans/case.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { mapBase, withoutChanges } from "../topologies/definition/variant-name.ts";

/** A variant with all its settings may be longer than the name of a file may be, so such a name loses its changes. */
const MAX_DESIGN_LENGTH = 100;

/** Only a `file` that the user has named may replace anything else. */
export type CaseDestination = { readonly file: string } | { readonly folder: string };

/** Saves a case, or a bare plan. @returns its path @throws OutputError */
export function saveCase(content: Case | Plan, destination: CaseDestination): string {
  const path = "file" in destination ? destination.file : choosePath(content, destination.folder);
  writeOutput(path, jsonOf(content));
  return path;
}

/** A case that is saved at once, in case the process does not live to save a smaller one. */
export class DraftCase {
  private readonly folder: string;
  /** Undefined once the draft is gone, and if the folder had the same case before, which is not ours to remove. */
  private path: string | undefined;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Saves a case in place of the draft, and makes it the draft. @returns its path @throws OutputError */
  save(content: Case): string {
    const path = choosePath(content, this.folder, this.path);
    const isOurs = path === this.path || !existsSync(path);
    writeOutput(path, jsonOf(content));
    if (path !== this.path) this.remove();
    this.path = isOurs ? path : undefined;
    return path;
  }

  remove(): void {
    if (this.path !== undefined) rmSync(this.path, { force: true });
    this.path = undefined;
  }
}

function jsonOf(content: Case | Plan): string {
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

/** Returns the name of a case without its extension: "failover-raft-read-index-7". */
function nameCase({ scenario, topology, seed }: Plan): string {
  // A user's own design is named by the path of its module.
  const name = mapBase(topology, (base) => base.replace(/^.*[/\\]|\.([cm]?[jt]s|wasm)$/g, "")).replaceAll(":", "-");
  return `${scenario}-${name.length > MAX_DESIGN_LENGTH ? withoutChanges(name).slice(0, MAX_DESIGN_LENGTH) : name}-${seed}`;
}

/**
 * Returns a path that is free, or has this case already. Two bugs can cause the same kind of finding from the same
 * seed, so a file with another plan stays too.
 *
 * @param replaced a path that counts as free
 */
function choosePath(content: Case | Plan, folder: string, replaced?: string): string {
  const name = join(folder, nameCase("plan" in content ? content.plan : content));
  const essence = essenceOf(jsonOf(content));
  const suffix = contentHash(Buffer.from(JSON.stringify(essence))).slice(0, 8);
  let path = `${name}.json`;
  for (let number = 1; path !== replaced && existsSync(path) && !hasEssence(path, essence); number++) {
    path = `${name}-${suffix}${number === 1 ? "" : `-${number}`}.json`;
  }
  return path;
}

/**
 * Leaves out the build, the fingerprint, and the name and the need of the finding, which change although a case still tests
 * the same.
 */
function essenceOf(json: string): unknown {
  const content = JSON.parse(json) as Case | Plan;
  if (!("plan" in content)) return content;
  return { shows: { ...content.shows, name: undefined, needs: undefined, mayNeedLess: undefined }, plan: content.plan };
}

function hasEssence(path: string, essence: unknown): boolean {
  try {
    return isDeepStrictEqual(essenceOf(readFileSync(path, "utf8")), essence);
  } catch {
    // Whatever cannot be read as a case is not ours to replace.
    return false;
  }
}
