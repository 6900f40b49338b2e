import { expect, test } from "vitest";
import { resolveSettings, SettingError } from "../../../topologies/definition/settings.ts";

const DEFAULTS = { lease: 1_000, eager: false, point: "flushed" };
const config = (settings: Readonly<Record<string, boolean | number | string>>) => ({
  replicas: 2,
  engine: {},
  settings,
});

test("a missing setting has its default value, and settings of other modes are ignored", () => {
  expect(resolveSettings({ replicas: 2, engine: {} }, DEFAULTS)).toEqual(DEFAULTS);
  expect(resolveSettings(config({ lease: 5, eager: true, reaction: 7 }), DEFAULTS)).toEqual({
    lease: 5,
    eager: true,
    point: "flushed",
  });
});

test.each([
  ["a value of another type", { lease: "5" }, "setting 'lease' is \"5\"; it must be at least 0, and a whole number"],
  ["a fractional number", { lease: 0.5 }, "setting 'lease' is 0.5; it must be at least 0, and a whole number"],
  ["a negative number", { lease: -1 }, "setting 'lease' is -1; it must be at least 0, and a whole number"],
  ["a number for a boolean", { eager: 1 }, "setting 'eager' is 1; it must be a boolean"],
])("%s is refused with the setting's name and the valid values", (_what, settings, message) => {
  expect(() => resolveSettings(config(settings), DEFAULTS)).toThrow(SettingError);
  expect(() => resolveSettings(config(settings), DEFAULTS)).toThrow(message);
});

const TIMERS = {
  election: { usual: 20, max: 100, above: { setting: "heartbeat", factor: 3 } },
  heartbeat: { usual: 5, min: 1 },
  point: { usual: "flushed", choices: ["received", "flushed"] },
};

test.each([{ election: 101 }, { heartbeat: 0 }, { election: 14 }, { heartbeat: 7 }, { point: "applied" }])(
  "%j contradicts the declaration",
  (settings) => {
    expect(() => resolveSettings(config(settings), TIMERS)).toThrow(SettingError);
  },
);

test.each([{ election: 100 }, { heartbeat: 1 }, { election: 15 }, { election: 21, heartbeat: 7 }])(
  "%j is just allowed",
  (settings) => {
    expect(resolveSettings(config(settings), TIMERS)).toMatchObject(settings);
  },
);
