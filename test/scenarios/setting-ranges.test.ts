// @module-tag long
import { expect, test } from "vitest";
import { clusterOf } from "../../evaluation/deployment.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import { describeRefusedSetting } from "../../loading/check-fit.ts";
import { problemOfSettings } from "../../loading/check-settings.ts";
import summaries from "../../messages/zh-CN/summaries.json" with { type: "json" };
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { scenariosOfDesigns, topologyNamed } from "../../scenarios/catalogue.ts";
import { parametersOf, VariantError, writeChange, type Parameter } from "../../scenarios/definition/parameters.ts";
import { NamedStream } from "../../sim/random.ts";
import { MEMBER_SETTINGS } from "../../topologies/definition/members.ts";
import { findSettingProblem, resolveSettings, SettingError } from "../../topologies/definition/settings.ts";
import type { ClusterSettings, Topology } from "../../topologies/definition/topology.ts";
import { familyOf, topologies } from "../../topologies/families.ts";
import { BACKUP_SETTINGS, WRITER_SETTINGS } from "../../topologies/object-store/settings.ts";
import { clientDoing, planOf, runOn } from "../runs/support/scripted.ts";
import { THOROUGH } from "../support/thorough.ts";

const MODES = [...topologies.values()].filter(({ settings }) => settings !== undefined);
const EACH_MODE = MODES.map((mode) => [mode.id, mode] as const);
const configOf = (settings: ClusterSettings) => ({ replicas: 2, engine: {}, settings });

function drawImpossible({ type, min = 0, max, name }: Parameter, design: string): (number | string)[] {
  if (type === "switch") return [];
  if (type === "text") return ["wrong value here"];
  const random = new NamedStream(`${design}/${name}`);
  const beyond = max ?? Number.MAX_SAFE_INTEGER;
  return [min - 1, min - 1 - random.below(1_000_000), beyond + 1, beyond + 1 + random.below(1_000_000)];
}

test.each(EACH_MODE)("%s refuses each value outside a range, in a variant and in a node", (id, mode) => {
  for (const parameter of parametersOf(mode)) {
    for (const value of drawImpossible(parameter, id)) {
      const change = writeChange(parameter, value);
      expect(() => topologyNamed(`${id}+${change}`), change).toThrow(VariantError);
      expect(() => resolveSettings(configOf({ [parameter.name]: value }), mode.settings), change).toThrow(SettingError);
    }
  }
});

/** Returns a boundary value, with the nearest values of the settings that depend on it, or on which it depends. */
function withDependents(all: readonly Parameter[], { name, above }: Parameter, value: number): ClusterSettings {
  const settings = { [name]: value };
  const below = all.find((each) => each.name === above?.setting);
  if (below !== undefined) {
    settings[below.name] = Math.min(Number(below.usual), below.min!);
    settings[name] = Math.max(value, below.min! + 1);
  }
  for (const other of all.filter((each) => each.above?.setting === name)) {
    settings[other.name] = Math.max(Number(other.usual), value * (other.above.factor ?? 1) + 1);
    if (settings[other.name] > other.max) [settings[other.name], settings[name]] = [other.max, other.max - 1];
  }
  return settings;
}

/** A thousand groups take many seconds to start. */
const COSTLY_MAXIMA = ["shards"];

function listBoundaries(mode: Topology): ClusterSettings[] {
  const all = parametersOf(mode);
  return all.flatMap((parameter): ClusterSettings[] => {
    const { name, type, min = 0, max = Number.MAX_SAFE_INTEGER, choices = [], level } = parameter;
    if (level === "internal") return [];
    if (type === "text" || type === "switch") return choices.map((choice) => ({ [name]: choice }));
    return (COSTLY_MAXIMA.includes(name) ? [min] : [min, max]).map((value) => withDependents(all, parameter, value));
  });
}

function planWith(settings: ClusterSettings) {
  const client = clientDoing("client", [
    { op: "write", key: "k00", value: "one", bytes: 0 },
    { op: "read", key: "k00" },
  ]);
  return planOf([client], { cluster: configOf(settings), limit: 2 * SECOND });
}

/** Modes share the code that reads a setting, so usually only the first careful mode that has a boundary runs it. */
const tried = new Set<string>();
const BOUNDARIES = MODES.filter(({ id }) => THOROUGH || !id.endsWith("as-written")).flatMap((mode) =>
  listBoundaries(mode).flatMap((settings) => {
    const written = JSON.stringify(settings);
    if (!THOROUGH && tried.has(written)) return [];
    tried.add(written);
    return [[mode.id, settings, mode] as const];
  }),
);

test.each(BOUNDARIES)("with %s, %j neither crashes a node nor keeps it busy for ever", async (_, settings, mode) => {
  const { failure, findings, events } = await runOn(mode, planWith(settings), { runsOnce: true });
  expect(failure).toBeUndefined();
  expect(findings.filter(({ kind }) => kind === "node-crashed")).toEqual([]);
  expect(events).toBeLessThan(200_000);
});

test.each(EACH_MODE)("%s declares each setting that its nodes and clients read", async (_, mode) => {
  const read = new Set<string>();
  const settings = new Proxy({}, { get: (_target, name) => void read.add(String(name)) });
  const watched: Topology = {
    ...mode,
    startNode: (host, config) => mode.startNode(host, { ...config, settings }),
    connect: (host, config, timeout) => mode.connect(host, { ...config, settings }, timeout),
  };
  await runOn(watched, planWith({}), { runsOnce: true });
  expect(read.size).toBeGreaterThan(0);
  // A run removes the settings of members that its mode does not declare, and the object store's modes resolve theirs together.
  const shared = familyOf(mode.id) === "object-store" ? { ...WRITER_SETTINGS, ...BACKUP_SETTINGS } : MEMBER_SETTINGS;
  expect([...read].filter((name) => !(name in mode.settings) && !(name in shared))).toEqual([]);
});

test("each offered setting has a unit, and one meaning in both languages", () => {
  const offered = MODES.flatMap(parametersOf).filter(({ level }) => level !== "internal");
  const meanings = new Map(offered.map(({ name, meaning }) => [name, meaning]));
  expect(offered.filter(({ name, meaning }) => meaning === undefined || meaning !== meanings.get(name))).toEqual([]);
  expect(offered.filter(({ type, unit }) => type === "number" && unit === undefined)).toEqual([]);
  expect(Object.keys(summaries.settings).sort()).toEqual([...meanings.keys()].sort());
});

test.each(EACH_MODE)("the declarations of %s pass the checks of a user's design", (_, { settings }) => {
  expect(problemOfSettings(settings)).toBeUndefined();
});

test("every design allows the settings of its scenarios and saved cases", () => {
  const drawn = scenariosOfDesigns.flatMap((scenario) =>
    [1, 2, 3, 4, 5, 6].flatMap((seed) => {
      const plan = drawPlan(scenario, "single", seed);
      return [...scenario.expectations.keys()].map((topology) => ({ ...plan, topology }));
    }),
  );
  const plans = [...drawn, ...[...keptCases().values()].map(({ plan }) => plan)];
  expect(plans.flatMap((plan) => describeRefusedSetting(plan, topologyNamed(plan.topology)) ?? [])).toEqual([]);
});

test.each([
  [1, MICROSECOND],
  [10 * MINUTE, 10 * SECOND],
])("every design allows the settings for a timeout of %d ns and a delay of %d ns", (timeout, delay) => {
  const system = {
    ...DEFAULT_SYSTEM,
    timeouts: { detection: Math.max(timeout, 100 * MILLISECOND), election: timeout, lease: timeout },
    roundTrip: { ...DEFAULT_SYSTEM.roundTrip, "node-node": delay },
    disk: { ...DEFAULT_SYSTEM.disk, sync: { p50: delay, p99: delay } },
  };
  expect(MODES.flatMap((mode) => findSettingProblem(mode.settings, clusterOf(mode, system).settings) ?? [])).toEqual(
    [],
  );
});
