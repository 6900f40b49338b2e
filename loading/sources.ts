import { readFileSync, statSync } from "node:fs";
import { relative, sep } from "node:path";
import type { Sources } from "../report/changed-source.ts";
import type { NamedReport } from "../report/merge-reports.ts";
import { findAgain } from "./found-again.ts";
import { findTopology } from "./find-topology.ts";
import { filesOfModule } from "./import-module.ts";
import { contentHash } from "../files/content-hash.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { isScenarioModule } from "./scenario-word.ts";
import { splitTraceOptions } from "./trace-options.ts";

/** Hashes a user's scenarios and designs, which must have been loaded, and all files that they import or run. */
export function sourcesOf(scenarios: readonly string[], topologies: readonly string[]): Sources {
  const modules = [...scenarios.filter(isScenarioModule), ...topologies.filter(isOwnDesign)];
  const programs = topologies.filter(isOwnDesign).flatMap((word) => realProgramOf(findTopology(word)) ?? []);
  const programFiles = programs.flatMap(({ path, modules = [], others = [] }) => [
    path,
    ...modules,
    ...others.flatMap(({ files }) => files),
  ]);
  return [...new Set([...modules.flatMap(filesOfModule), ...programFiles])].sort().flatMap((file) => {
    const hash = hashOf(file);
    return hash === undefined ? [] : [{ path: relative(process.cwd(), file).replaceAll(sep, "/"), hash }];
  });
}

/**
 * Returns the path of a file that has changed since a shard ran. A machine that only merges need not have the files.
 */
export function changedSince({ name, report: { options, sources = [] } }: NamedReport): string | undefined {
  const { scenario, scenarioHash } = options;
  // A recorded trace is no module, so it is not among the sources.
  const own =
    scenario === null || scenarioHash === null ? [] : [{ path: splitTraceOptions(scenario).path, hash: scenarioHash }];
  return [...own, ...sources].find(({ path, hash }) => (hashOf(findAgain(path, name)) ?? hash) !== hash)?.path;
}

/** Returns undefined if there is no file that can be read. */
function hashOf(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? contentHash(readFileSync(path)) : undefined;
  } catch {
    return undefined;
  }
}
