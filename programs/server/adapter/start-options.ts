/** Evaluates the options of an adapter that say how a node starts. */
import { posix } from "node:path";
import * as v from "valibot";
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import { COMMON_RULES } from "../program-design.ts";
import type { StaleFiles, StartingNode, StartOptions } from "./adapter.ts";
import { blameAdapter, callOption } from "./blame-adapter.ts";
import { FILES_RULE } from "./given-files.ts";
import { findOnDisk } from "./prepare-disk.ts";

const PORT_RULE = [
  v.union([v.function(), v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))]),
  "a number from 1 to 65535",
] as const;

const STALE_RULE = [
  v.union([v.function(), v.array(v.union([v.string(), v.strictObject({ folder: v.string(), when: v.function() })]))]),
  "a list of paths, or of objects with a 'folder' and a function 'when'",
] as const;

/** The options that may be functions of the starting node. */
export const START_RULES = {
  port: PORT_RULE,
  args: COMMON_RULES.args,
  env: COMMON_RULES.env,
  files: FILES_RULE,
  removeAtStart: STALE_RULE,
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

/** Returns the entries of `removeAtStart` with their paths on the disk. @throws ProgramStopped for one outside it */
export function listStaleFiles(
  { removeAtStart = [] }: StartOptions,
  node: StartingNode,
  mountPoint: string,
): StaleFiles[] {
  function locate(name: string): string {
    const path = findOnDisk(mountPoint, name);
    if (path !== undefined) return path;
    throw blameAdapter("removeAtStart", `names ${JSON.stringify(name)}, which is not below ${mountPoint}`);
  }
  return evaluateOption("removeAtStart", removeAtStart, node).map((entry): StaleFiles => {
    if (typeof entry === "string") return locate(entry);
    return {
      folder: posix.resolve(mountPoint, entry.folder) === mountPoint ? "/" : locate(entry.folder),
      when(file) {
        const isStale: unknown = callOption("removeAtStart", () => entry.when(file));
        if (typeof isStale === "boolean") return isStale;
        throw blameAdapter(
          "removeAtStart",
          `has a 'when' that returned ${previewValue(isStale)}; it must be true or false`,
        );
      },
    };
  });
}
