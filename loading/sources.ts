import { readFileSync, statSync } from "node:fs";
import { parse, relative, sep } from "node:path";
import { nameRecipe, type Sources } from "../report/changed-source.ts";
import type { NamedReport } from "../report/merge-reports.ts";
import { MAX_FILE_LENGTH, Secrets } from "../host/text/secrets.ts";
import { listProgramHashes } from "../runs/program-hashes.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { listNamedVariables } from "./adapter-inputs.ts";
import { findAgain } from "./found-again.ts";
import { findTopology } from "./find-topology.ts";
import { filesOfModule } from "./import-module.ts";
import { contentHash } from "../files/content-hash.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { isFile } from "../files/real-files.ts";
import { listReadFiles } from "./read-files.ts";
import { isScenarioModule } from "./scenario-word.ts";
import { splitTraceOptions } from "./trace-options.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/**
 * Describes the user's system. Results may be resumed, merged or taken from a cache only while this stays the same. The
 * scenarios and designs must have been loaded.
 */
export function sourcesOf(scenarios: readonly string[], topologies: readonly string[]): Sources {
  const files = topologies.filter(isOwnDesign).map(withoutChanges);
  const modules = [...new Set([...scenarios.filter(isScenarioModule), ...files])];
  const parts = modules.flatMap((word) => {
    const design = files.includes(word) ? findTopology(word) : undefined;
    return hashParts(word, design).map(([part, hash]) => ({ path: nameFile(word), part, hash }));
  });
  return [...hashFiles(modules, topologies), ...parts];
}

/** Hashes what a module depends on besides its files. */
function hashParts(word: string, design: Topology | undefined): [part: string, hash: string][] {
  const hash = (value: unknown): string => contentHash(Buffer.from(JSON.stringify(value)));
  const variables = listNamedVariables(word).map((name): [string, string] => {
    // Reports are shared, and a short password can be found from its hash.
    const secrets = new Secrets();
    secrets.addFrom({ env: { [name]: process.env[name] } });
    return [`$${name}`, hash([name, secrets.maskData(process.env[name])])];
  });
  const inputs = [...variables, ...listReadFiles(filesOfModule(word)).filter(isFile).map(hashReadFile)];
  if (design === undefined) return inputs;
  const { promises, faultModel, settings } = design;
  const program = realProgramOf(design);
  return [
    ...inputs,
    ["declarations", hash([promises, { ...faultModel, within: [...faultModel.within] }, settings])],
    ...(program === undefined ? [] : listProgramHashes(program)),
    ...(program?.imageRecipes ?? []).map(([option, recipe]): [string, string] => [nameRecipe(option), recipe]),
  ];
}

/** As with variables, the secrets in a file do not count. */
function hashReadFile(file: string): [part: string, hash: string] {
  const content = readFileSync(file);
  if (content.length > MAX_FILE_LENGTH) return [nameFile(file), contentHash(content)];
  const secrets = new Secrets();
  secrets.addFrom({ files: [[file, content]] });
  // A file with a name such as "db-password.txt" may have only one word, which is the secret.
  secrets.addFrom({ env: { [parse(file).name]: /^[^\s[{]+(?=\s*$)/.exec(content.toString())?.[0] } });
  return [nameFile(file), contentHash(Buffer.from(secrets.mask(content.toString("latin1"))))];
}

/** Hashes the modules, and all files that they import or run. */
function hashFiles(modules: readonly string[], topologies: readonly string[]): Sources {
  const programs = topologies.filter(isOwnDesign).flatMap((word) => realProgramOf(findTopology(word)) ?? []);
  const programFiles = programs.flatMap(({ path, modules = [], others = [] }) => [
    path,
    ...modules,
    ...others.flatMap(({ files }) => files),
  ]);
  return [...new Set([...modules.flatMap(filesOfModule), ...programFiles])].sort().flatMap((file) => {
    const hash = hashOf(file);
    return hash === undefined ? [] : [{ path: nameFile(file), hash }];
  });
}

function nameFile(file: string): string {
  return relative(process.cwd(), file).replaceAll(sep, "/");
}

/**
 * Returns the path of a file that has changed since a shard ran. A machine that only merges need not have the files.
 */
export function changedSince({ name, report: { options, sources = [] } }: NamedReport): string | undefined {
  const { scenario, scenarioHash } = options;
  // A recorded trace is no module, so it is not among the sources.
  const own =
    scenario === null || scenarioHash === null ? [] : [{ path: splitTraceOptions(scenario).path, hash: scenarioHash }];
  const files = sources.filter(({ part }) => part === undefined);
  return [...own, ...files].find(({ path, hash }) => (hashOf(findAgain(path, name)) ?? hash) !== hash)?.path;
}

/** Returns undefined if there is no file that can be read. */
function hashOf(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? contentHash(readFileSync(path)) : undefined;
  } catch {
    return undefined;
  }
}
