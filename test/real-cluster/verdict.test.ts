import { expect, test } from "vitest";
import { type Evidence, verdictOn } from "./verdict.ts";

const SOUND: Evidence = { kills: 5, acknowledged: 400, lost: 0, verdict: "valid", anomalies: [] };

test.each<[Partial<Evidence>, string]>([
  [{}, "held"],
  [{ kills: 0 }, "too little tested"],
  [{ acknowledged: 20 }, "too little tested"],
  [{ verdict: "unknown" }, "too little tested"],
  [{ lost: 1 }, "violated"],
  [{ verdict: "invalid", kills: 0 }, "violated"],
])("a run of real processes with %o: %s", (change, verdict) => {
  expect(verdictOn({ ...SOUND, ...change })).toBe(verdict);
});
