/** Evaluates the options of an adapter that say how a node starts. */
import * as v from "valibot";
import { previewValue } from "../../../topologies/preview-value.ts";
import { COMMON_RULES } from "../program-design.ts";
import type { StartingNode, StartOptions } from "./adapter.ts";
import { blameAdapter, callOption } from "./blame-adapter.ts";
import { FILES_RULE } from "./given-files.ts";
import { findOnDisk } from "./prepare-disk.ts";

const PORT_RULE = [
  v.union([v.function(), v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))]),
  "a number from 1 to 65535",
] as const;

/** The options that may be functions of the starting node. */
export const START_RULES = {
  port: PORT_RULE,
  args: COMMON_RULES.args,
  env: COMMON_RULES.env,
  files: FILES_RULE,
  removeAtStart: COMMON_RULES.args,
};

/** @throws ProgramStopped if the option throws, or returns a wrong value */
export function evaluateOption<Value>(
  name: keyof typeof START_RULES,
  option: Value | ((node: StartingNode) => Value),
  node: StartingNode,
  isRequired = true,
): Value {
  const isFunction = (given: typeof option): given is (node: StartingNode) => Value => typeof given === "function";
  const value = isFunction(option) ? callOption(name, () => option(node)) : option;
  const [schema = v.unknown(), expected] = START_RULES[name] ?? [];
  if (!v.safeParse(isRequired ? schema : v.optional(schema), value).success)
    throw blameAdapter(name, `returned ${previewValue(value)}; it must be ${expected}`);
  return value;
}

/** Returns the paths that the files of `removeAtStart` have on the disk. @throws ProgramStopped for one outside it */
export function listStalePaths({ removeAtStart = [] }: StartOptions, node: StartingNode, mountPoint: string): string[] {
  return evaluateOption("removeAtStart", removeAtStart, node).map((name) => {
    const path = findOnDisk(mountPoint, name);
    if (path !== undefined) return path;
    throw blameAdapter("removeAtStart", `names ${JSON.stringify(name)}, which is not below ${mountPoint}`);
  });
}
