import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";
import { keepsWrites } from "../register.mjs";

const modules = { "classic-level": "faultline/abstract-level" };

const crash = (kinds, env, options) =>
  simulate({ nodes: { db: { file: "./level.mjs", env } }, modules, ...options }, keepsWrites(kinds));

test("level keeps synced writes through kills and power losses", () => crash(["kill", "powerLoss"], {}, { seeds: 3 }));

test("without the option sync, a power loss takes acknowledged writes", () =>
  finds(/breaks the model register/, crash(["powerLoss"], { NO_SYNC: "1" }, { tries: 0 })));
