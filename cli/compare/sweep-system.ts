import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import { listChangeable, readWith, unstatedNeeds } from "../../evaluation/choice/read-system.ts";
import { parseValue, SYSTEM_FIELDS, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import { noMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import { reasonText } from "../../report/choice/reason.ts";
import { clusterOf } from "../../evaluation/deployment.ts";
import { describeSettingProblem } from "../../explain/describe-setting.ts";
import { parametersOf } from "../../scenarios/definition/parameters.ts";
import { findSettingProblem } from "../../topologies/definition/settings.ts";
import type { ClusterSettings, Topology } from "../../topologies/definition/topology.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { fit, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { familyOf, topologies } from "../../topologies/families.ts";

/** The number of values at which a sweep begins. */
const POINTS = 5;
/** How often the distance between two values with different answers is halved. */
const HALVINGS = 2;

/** A field or setting with the range in which it varies. */
export interface Sweep {
  readonly field: Field;
  /** For a design's setting, the design and the setting's name. */
  readonly setting: { readonly design: string; readonly name: string } | undefined;
  readonly from: number;
  readonly to: number;
}

/** Parses "node-node=0.1ms..100ms", "east.to.west=1ms..50ms" or "raft.tick=10ms..50ms". @throws UsageError */
export function readSweep(given: string, system: System): Sweep {
  const [, name, first, last] = /^(.+)=(.+?)\.\.(.+)$/.exec(given) ?? [];
  if (name === undefined) throw new UsageError(text("error-sweep", { text: given }));
  const { field, setting } = findSwept(name, system);
  const [from, to] = [first, last].map((end) => parseValue(field, numberOr(end ?? "")));
  if (from === undefined || to === undefined || from >= to) {
    const [min, max] = [valueText(field, field.min), valueText(field, field.max)];
    throw new UsageError(text("error-sweep-range", { name, least: min, most: max }));
  }
  if (setting !== undefined) for (const end of [from, to]) checkDependence(setting, end, system);
  return { field, setting, from, to };
}

/** A measurement has the system's timeouts, or the defaults, so a value must fit both. @throws UsageError */
function checkDependence({ design, name }: NonNullable<Sweep["setting"]>, value: number, system: System): void {
  for (const mode of [...topologies.values()].filter(({ id }) => familyOf(id) === design)) {
    for (const others of [{}, clusterOf(mode, system).settings]) {
      const problem = findSettingProblem(mode.settings ?? {}, { ...others, [name]: value });
      if (problem?.other !== undefined) throw new UsageError(describeSettingProblem(mode.id, problem));
    }
  }
}

/** Returns the numeric settings of the built-in designs as fields, such as "raft.tick". */
function listSettingFields(): Field[] {
  return [...topologies.values()].flatMap((mode) =>
    parametersOf(mode).flatMap(({ name, type, level, min = 0, max = Number.MAX_SAFE_INTEGER }): Field[] => {
      if (level === "internal" || type === "switch" || type === "text") return [];
      return [{ path: `${familyOf(mode.id)}.${name}`, kind: type === "duration" ? type : "whole", min, max }];
    }),
  );
}

function numberOr(end: string): number | string {
  return /^\d+(?:\.\d+)?$/.test(end) ? Number(end) : end;
}

function findSwept(name: string, system: System): Pick<Sweep, "field" | "setting"> {
  const numbers = listChangeable(system);
  const isNamed = ({ path, kind }: Field): boolean => kind !== "consistency" && endingsOf(path).includes(name);
  const found = numbers.filter(isNamed);
  if (found.length === 0 && SYSTEM_FIELDS.some(isNamed)) throw new UsageError(text("error-sweep-sites", { name }));
  const [field] = found;
  if (field !== undefined && found.length === 1) return { field, setting: undefined };
  const [design = "", own = ""] = name.split(".");
  // A user may name a mode, although the setting varies in all modes of its family.
  const family = topologies.has(design) ? familyOf(design) : design;
  const settings = listSettingFields().filter(({ path }) => path.startsWith(`${family}.`));
  const setting = settings.find(({ path }) => path === name);
  if (setting !== undefined) return { field: setting, setting: { design, name: own } };
  const known = found.length > 1 ? found.map(({ path }) => path) : numbers.flatMap(({ path }) => endingsOf(path));
  const paths = [...new Set(settings.map(({ path }) => path))];
  const hints = paths.length > 0 ? didYouMean(`${family}.${own}`, paths) : didYouMean(name, known);
  throw new UsageError(text("error-sweep-name", { name }), ...hints);
}

/** Returns the names by which users may call a field: "disk.sync.p50", "sync.p50" and "p50". */
function endingsOf(path: string): string[] {
  const parts = path.split(".");
  return parts.map((_, start) => parts.slice(start).join("."));
}

export interface SweepContext {
  readonly system: System;
  readonly defaults: readonly Field[];
  readonly designs: readonly Topology[];
  readonly measured: (
    system: System,
    designs: readonly Topology[],
    settings?: ClusterSettings,
  ) => Promise<Measurements>;
  readonly interrupted: AbortSignal;
}

interface Point {
  readonly value: number;
  readonly choice: Choice;
}

/** Chooses at several values, looks closer where the answer changes, and prints the answers and the changes. */
export async function sweepSystem(out: Terminal, sweep: Sweep, context: SweepContext): Promise<void> {
  const points: Point[] = [];
  const isInterrupted = (): boolean => context.interrupted.aborted;
  const add = async (value: number): Promise<void> => {
    if (isInterrupted() || points.some((point) => point.value === value)) return;
    const choice = await choiceAt(sweep, value, context);
    // Drop an interrupted point: with some designs unmeasured, it could show a false change of the choice.
    if (!isInterrupted()) points.push({ value, choice });
  };
  for (const value of spread(sweep)) await add(value);
  for (let round = 0; round < HALVINGS; round++) {
    const known = points.filter(isMeasured);
    const gaps = known.flatMap((point, place) => {
      const next = known[place + 1];
      return next !== undefined && answerOf(point) !== answerOf(next) ? [between(sweep, point.value, next.value)] : [];
    });
    for (const value of gaps) await add(value);
    points.sort((a, b) => a.value - b.value);
  }
  printSweep(out, sweep, points);
}

async function choiceAt({ field, setting }: Sweep, value: number, context: SweepContext): Promise<Choice> {
  const { system, designs, measured } = context;
  if (setting === undefined) {
    const changed = readWith(context, field, value);
    // The swept value can make the system invalid, for example by giving it fewer machines than copies.
    if (changed.mistakes.length > 0) return chooseDesign(designs, noMeasurements(system, "quick"));
    return chooseDesign(designs, await measured(changed.system, designs), {
      unstated: unstatedNeeds(changed.defaults),
    });
  }
  const concerned = designs.filter(({ id }) => familyOf(id) === setting.design);
  const others = designs.filter((each) => !concerned.includes(each));
  const plain = await measured(system, others);
  const own = await measured(system, concerned, { [setting.name]: value });
  const ids = new Set(others.map(({ id }) => id));
  const batches = [
    ...plain.batches.filter(({ design }) => ids.has(design)),
    ...own.batches.filter(({ design }) => !ids.has(design)),
  ];
  const otherCopies = [plain, own].flatMap((each) => each.otherCopies ?? []);
  return chooseDesign(designs, { ...own, batches, otherCopies }, { unstated: unstatedNeeds(context.defaults) });
}

/** Returns the initial values of a sweep: evenly spaced, or geometrically if the range spans a factor of 5 or more. */
function spread(sweep: Sweep): number[] {
  const values = [sweep.from, sweep.to];
  for (let count = 2; count < POINTS; count = 2 * count - 1) {
    for (const [place, value] of [...values].entries()) {
      const next = values[2 * place + 1];
      if (next !== undefined) values.splice(2 * place + 1, 0, between(sweep, value, next));
    }
  }
  return [...new Set(values)];
}

function between({ from, to, field }: Sweep, low: number, high: number): number {
  const middle = from > 0 && to / from >= 5 ? Math.sqrt(low * high) : (low + high) / 2;
  if (field.kind === "number") return Number(middle.toPrecision(3));
  // Two digits are easier to read, and precise enough.
  const rounded = Number(middle.toPrecision(2));
  return Math.round(rounded > low && rounded < high ? rounded : middle);
}

const ids = ({ choice }: Point): string[] => choice.fitting.map(({ topology }) => topology.id);
/** A point can have no measurements, for example because a design rejects that value of its setting. */
const isMeasured = ({ choice }: Point): boolean => choice.fitting.length + choice.others.length > 0;
const answerOf = (point: Point): string => [...ids(point), otherCopiesAt(point)].join(" ");
const otherCopiesAt = ({ choice: { fitting, system } }: Point): number | undefined =>
  fitting[0]?.system === system ? undefined : fitting[0]?.system.machines.copies;

function printSweep(out: Terminal, { field }: Sweep, points: readonly Point[]): void {
  const shown = (value: number): string => valueText(field, value);
  const chosen = (point: Point): string => {
    const [[design], copies] = [ids(point), otherCopiesAt(point)];
    if (design === undefined) return out.say(isMeasured(point) ? "sweep-none" : "sweep-unmeasured");
    return copies === undefined ? design : out.say("choice-with-copies", { design, copies });
  };
  out.write(`${out.say("sweep-head", { name: field.path })}\n`);
  for (const point of points) {
    const [, ...others] = ids(point);
    const rest = others.length === 0 ? "" : ` (${out.list(others)})`;
    printWrapped(out, `  ${fit(shown(point.value), 10)}${out.bold(chosen(point))}${rest}`, " ".repeat(12));
  }
  out.write("\n");
  let changes = 0;
  const known = points.filter(isMeasured);
  for (const [place, point] of known.entries()) {
    const before = known[place - 1];
    if (before === undefined || answerOf(before) === answerOf(point)) continue;
    changes++;
    const range = { from: shown(before.value), to: shown(point.value) };
    const [old, now] = [chosen(before), chosen(point)];
    const sentence =
      old === now ? out.say("sweep-order", range) : out.say("sweep-changes", { ...range, before: old, after: now });
    printWrapped(out, sentence, "  ");
    const left = point.choice.others.filter(({ topology }) => ids(before).includes(topology.id));
    for (const { topology, judgements } of left) {
      const missed = judgements.find(({ is }) => is === "missed");
      if (missed === undefined) continue;
      const reason = reasonText(missed, out.language);
      printWrapped(out, `  ${out.say("sweep-why", { to: range.to, design: topology.id, reason })}`, "    ");
    }
  }
  const [first, last] = [known[0], known.at(-1)];
  if (changes === 0 && first !== undefined && last !== undefined && first !== last) {
    const compared = { count: known.length, from: shown(first.value), to: shown(last.value) };
    printWrapped(out, out.say(ids(first).length === 0 ? "sweep-never" : "sweep-same", compared), "  ");
  }
}
