import { test } from "node:test";
import { simulate } from "faultline/node";
import { finds } from "../finds.mjs";
import { keepsWrites } from "../register.mjs";

const crash = (env, options) =>
  simulate({ nodes: { db: { file: "./sqlite.cjs", env } }, ...options }, keepsWrites(["kill", "powerLoss"]));

test("SQLite keeps acknowledged writes through kills and power losses", () => crash({}, { seeds: 3 }));

test("the trap: the lock of node-sqlite3-wasm outlives its process", () =>
  finds(/database is locked/, crash({ KEEP_LOCK: "1" }, { tries: 0 })));
