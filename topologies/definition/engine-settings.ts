/** The options of the engine that runs draw, for every design that opens the engine. */

import { DEFAULT_OPTIONS, type EngineOptions } from "../../engine/base/options.ts";
import type { Setting, SettingValue } from "./settings.ts";

function declareOption<Name extends keyof EngineOptions>(
  name: Name,
  extremes: readonly (EngineOptions[Name] & SettingValue)[],
  group?: string,
): [Name, Setting] {
  return [name, { usual: DEFAULT_OPTIONS[name] as SettingValue, extremes, group }];
}

export const ENGINE_SETTINGS: Readonly<Record<string, Setting>> = Object.fromEntries([
  declareOption("writeBufferBytes", [256, 1_024]),
  // A table for each key makes compactions slow, so it is drawn less often.
  declareOption("tableBytes", [1, 1_024, 1_024], "tables"),
  declareOption("blockBytes", [1, 1, 128], "tables"),
  declareOption("blockRestartInterval", [1]),
  declareOption("bloomBitsPerKey", [1]),
  // The engine refuses to stop writes at fewer tables than start a compaction.
  declareOption("level0CompactionTrigger", [2, 2], "level 0"),
  declareOption("level0StopTrigger", [2, 4], "level 0"),
  declareOption("level1Bytes", [1], "levels"),
  declareOption("levelCount", [3], "levels"),
  declareOption("manifestBytes", [512]),
  declareOption("concurrentBackground", [false]),
  declareOption("groupCommitBytes", [1]),
  declareOption("walBytesPerSync", [1]),
]);
