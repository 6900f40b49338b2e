/** Asks an adapter for its arguments before any run, because those of an interpreter name the code that must be loaded. */
import { resolveSettings } from "../../../topologies/definition/settings.ts";
import type { Build } from "../../../topologies/definition/topology.ts";
import type { CommandLine, ProgramUse } from "../../linux/languages/language.ts";
import { ProgramStopped } from "../../program.ts";
import { toHostFolders } from "../folder-options.ts";
import { USUAL_CLUSTER } from "../load-program.ts";
import { nameNodes } from "../program-design.ts";
import { findRoot } from "../root-options.ts";
import type { StartingNode, StartOptions } from "./adapter.ts";
import { evaluateOption } from "./start-options.ts";

/** @param file the value in `programs` by which nodes name the program; undefined for a build of the main one */
export function describeUse(adapter: StartOptions, build: Build, file?: string | URL): ProgramUse {
  function listCommandLines(): CommandLine[] {
    const ids = nameNodes(adapter.nodes ?? USUAL_CLUSTER.replicas + 1);
    const settings = resolveSettings(USUAL_CLUSTER, adapter.settings ?? {});
    return ids.flatMap((id, index) => {
      if (String(adapter.programs?.[id]) !== String(file)) return [];
      return [false, true].map((restarted) =>
        evaluate(adapter, { id, index, ids: [...ids], restarted, build, settings }),
      );
    });
  }
  return { hostFolders: toHostFolders(adapter), root: findRoot(adapter), listCommandLines };
}

function evaluate({ args = [], env = {} }: StartOptions, node: StartingNode): CommandLine {
  try {
    return { args: evaluateOption("args", args, node), env: evaluateOption("env", env, node) };
  } catch (error) {
    // The start of the node meets the same mistake, and reports it as for any other program.
    if (error instanceof ProgramStopped) return { args: [], env: {} };
    throw error;
  }
}
