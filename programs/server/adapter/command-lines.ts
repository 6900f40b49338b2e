/** Asks an adapter for its arguments before any run, because those of an interpreter name the code that must be loaded. */
import { resolveSettings } from "../../../topologies/definition/settings.ts";
import type { Build } from "../../../topologies/definition/topology.ts";
import type { CommandLine, ProgramUse } from "../../linux/languages/language.ts";
import { ProgramStopped } from "../../program.ts";
import { toHostFolders } from "../folder-options.ts";
import { DEFAULT_CLUSTER } from "../load-program.ts";
import { nameNodes } from "../program-design.ts";
import { findRoot } from "../root-options.ts";
import type { StartingNode, StartOptions } from "./adapter.ts";
import { hashStarts, type NodeStart } from "../hash-starts.ts";
import { evaluateOption } from "./start-options.ts";

/** @param file the value in `programs` by which nodes name the program; undefined for a build of the main one */
export function describeUse(adapter: StartOptions, build: Build, file?: string | URL): ProgramUse {
  const listCommandLines = (): CommandLine[] =>
    listUsualStarts(adapter, build)
      .filter(({ id }) => String(adapter.programs?.[id]) === String(file))
      .map((node) => evaluate(adapter, node));
  return { hostFolders: toHostFolders(adapter), root: findRoot(adapter), listCommandLines };
}

/** Hashes the arguments, the variables and the files of each node, at its first start and at a later one. */
export function hashStartOptions(adapter: StartOptions): Record<string, string> {
  const builds = adapter.upgradeFrom === undefined ? (["new"] as const) : (["new", "old"] as const);
  const nodes = builds.flatMap((build) => listUsualStarts(adapter, build));
  return hashStarts(nodes.map((node) => evaluate(adapter, node)));
}

function listUsualStarts(adapter: StartOptions, build: Build): StartingNode[] {
  const ids = nameNodes(adapter.nodes ?? DEFAULT_CLUSTER.replicas + 1);
  const settings = resolveSettings(DEFAULT_CLUSTER, adapter.settings ?? {});
  return ids.flatMap((id, index) =>
    [false, true].map((restarted) => ({ id, index, ids: [...ids], restarted, build, settings })),
  );
}

function evaluate({ args = [], env = {}, files = {} }: StartOptions, node: StartingNode): NodeStart {
  try {
    return {
      args: evaluateOption("args", args, node),
      env: evaluateOption("env", env, node),
      files: evaluateOption("files", files, node),
    };
  } catch (error) {
    // The start of the node meets the same mistake, and reports it as for any other program.
    if (error instanceof ProgramStopped) return { args: [], env: {} };
    throw error;
  }
}
