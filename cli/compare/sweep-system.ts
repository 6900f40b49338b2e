import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import { findClosest } from "../../evaluation/choice/closest.ts";
import { judgementOf, missedBy, type Candidate } from "../../evaluation/choice/judgements.ts";
import { findRunsOf } from "../../evaluation/choice/other-copies.ts";
import { readWith, unstatedNeeds } from "../../evaluation/choice/read-system.ts";
import { valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import { findLongestOutage, findMostLost } from "../../evaluation/figures/worst-runs.ts";
import { noMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import { changeSetting } from "../../evaluation/variants/change-setting.ts";
import { findBetween, spreadValues } from "../../evaluation/variants/steps.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { followersText } from "../../report/choice/evidence.ts";
import { achievedText, reasonText } from "../../report/choice/reason.ts";
import { fit, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { printTable } from "../shell/table.ts";
import type { Evaluator } from "./evaluator.ts";
import type { Sweep } from "./read-sweep.ts";

/** How often the distance between two values with different answers is halved. */
const HALVINGS = 2;

export interface SweepContext {
  readonly system: System;
  /** The fields that the system file leaves out. */
  readonly defaults: readonly Field[];
  readonly designs: readonly Topology[];
  readonly measured: (system: System, designs: readonly Topology[]) => Promise<Measurements>;
  readonly evaluator: Evaluator;
}

interface Point {
  readonly value: number;
  readonly choice: Choice;
  /** The name that the user has given, for each variant that has this value of a setting. */
  readonly names: ReadonlyMap<string, string>;
  /** The design whose figures are printed: the first in which a setting varies, or else the best. */
  readonly shown: Candidate | undefined;
  /** Those of that design. */
  readonly measurements: Measurements;
}

/** Chooses at several values, looks closer where the answer changes, and prints the figures, the answers and the changes. */
export async function sweepSystem(sweep: Sweep, context: SweepContext): Promise<void> {
  const { out, err, interrupted } = context.evaluator.context;
  const points: Point[] = [];
  const isWhole = sweep.field.kind !== "number";
  const isInterrupted = (): boolean => interrupted.aborted;
  const add = async (value: number): Promise<void> => {
    if (isInterrupted() || points.some((point) => point.value === value)) return;
    const point = await evaluatePoint(sweep, value, context);
    // Drop an interrupted point: with some designs unmeasured, it could show a false change of the choice.
    if (isInterrupted()) return;
    points.push(point);
    const figures = listFigures(err, sweep, point).map(([head, cell]) => `${head} ${cell}`);
    if (sweep.setting !== undefined) printWrapped(err, err.list(figures), "  ");
  };
  for (const value of spreadValues(sweep, isWhole)) await add(value);
  for (let round = 0; round < HALVINGS; round++) {
    const known = points.filter(isMeasured);
    const gaps = known.flatMap((point, place) => {
      const next = known[place + 1];
      const isChange = next !== undefined && answerOf(point) !== answerOf(next);
      return isChange ? findBetween(sweep, point.value, next.value, isWhole) : [];
    });
    for (const value of gaps) await add(value);
    points.sort((a, b) => a.value - b.value);
  }
  printFigures(out, sweep, points, context.system);
  printSweep(out, sweep, points);
}

async function evaluatePoint({ field, setting }: Sweep, value: number, context: SweepContext): Promise<Point> {
  const { system, designs, measured, evaluator } = context;
  if (setting === undefined) {
    const changed = readWith(context, field, value);
    // The swept value can make the system invalid, for example by giving it fewer machines than copies.
    const all = changed.mistakes.length > 0 ? noMeasurements(system, "quick") : await measured(changed.system, designs);
    const choice = chooseDesign(designs, all, { unstated: unstatedNeeds(changed.defaults) });
    const shown = choice.fitting[0] ?? findClosest(choice)?.candidate;
    return { value, choice, names: new Map(), shown, measurements: shown ? findRunsOf(shown, all) : all };
  }
  const varied = new Map(setting.designs.map((each) => [each, changeSetting(each, system, setting.name, value)]));
  const compared = designs.map((each) => varied.get(each) ?? each);
  const [first] = [...varied.values()] as [Topology];
  const all = await measured(system, compared);
  await evaluator.measure(system, {
    designs: [first],
    only: [{ design: first.id, experiment: "disturbances" }],
    seeds: 1,
  });
  const choice = chooseDesign(compared, all, { unstated: unstatedNeeds(context.defaults) });
  return {
    value,
    choice,
    names: new Map([...varied].map(([design, variant]) => [variant.id, design.id])),
    shown: [...choice.fitting, ...choice.others].find(({ topology }) => topology === first),
    measurements: evaluator.measurementsOf([first], system),
  };
}

/** Returns the cells of a point's row, each with the head of its column. */
function listFigures(out: Terminal, { field, setting }: Sweep, point: Point): (readonly [string, string])[] {
  const { shown, measurements } = point;
  const { language } = out;
  const outage = shown && findLongestOutage(shown.topology, measurements);
  const lost = shown && findMostLost(shown.topology, measurements)?.value;
  const needless = shown && figureOf("needless-failovers", shown.topology, measurements);
  const write = shown && judgementOf(shown, "writeP99");
  const missed = missedBy(shown ?? { judgements: [] }).map(({ need }) => out.say(`choice-need-${need}`));
  const cells = {
    design: setting === undefined && shown?.topology.id,
    outage: outage && roundValue(outage.value, "ns", language),
    lost: lost === Infinity ? out.say("measured-everything") : lost?.toString(),
    needless: setting !== undefined && needless?.value.toString(),
    write: write && achievedText(write, language),
    cost: setting === undefined && shown && roundValue(shown.cost.value, "money"),
    misses: missed.length === 0 ? undefined : out.list([...new Set(missed)]),
  };
  return [
    [setting?.name ?? field.path, valueText(field, point.value)],
    ...(Object.keys(cells) as (keyof typeof cells)[]).flatMap((column) =>
      cells[column] === false ? [] : [[out.say(`sweep-column-${column}`), cells[column] ?? "–"] as const],
    ),
  ];
}

function printFigures(out: Terminal, sweep: Sweep, points: readonly Point[], system: System): void {
  const rows = points.map((point) => listFigures(out, sweep, point));
  const [design] = sweep.setting?.designs ?? [];
  if (rows[0] === undefined) return;
  printWrapped(
    out,
    design ? out.say("sweep-figures-of", { design: design.id }) : out.say("sweep-figures"),
    "",
    out.bold,
  );
  printTable(out, { head: rows[0].map(([head]) => head), rows: rows.map((row) => row.map(([, cell]) => cell)) });
  if (design !== undefined && sweep.setting !== undefined) {
    const followers = followersText({ topology: design, system }, sweep.setting.name, out.language);
    printWrapped(out, [followers ?? [], out.say("sweep-brief")].flat().join(out.language === "zh-CN" ? "" : " "));
  }
  out.write("\n");
}

const nameIn = ({ names }: Point, { topology: { id } }: Candidate): string => names.get(id) ?? id;
const ids = (point: Point): string[] => point.choice.fitting.map((each) => nameIn(point, each));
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
  const width = Math.max(8, ...points.map(({ value }) => shown(value).length)) + 2;
  for (const point of points) {
    const [, ...others] = ids(point);
    const rest = others.length === 0 ? "" : ` (${out.list(others)})`;
    printWrapped(out, `  ${fit(shown(point.value), width)}${out.bold(chosen(point))}${rest}`, " ".repeat(width + 2));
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
    const left = point.choice.others.filter((each) => ids(before).includes(nameIn(point, each)));
    for (const candidate of left) {
      const [missed] = missedBy(candidate);
      if (missed === undefined) continue;
      const reason = reasonText(missed, out.language);
      printWrapped(
        out,
        `  ${out.say("sweep-why", { to: range.to, design: nameIn(point, candidate), reason })}`,
        "    ",
      );
    }
  }
  const [first, last] = [known[0], known.at(-1)];
  if (changes === 0 && first !== undefined && last !== undefined && first !== last) {
    const compared = { count: known.length, from: shown(first.value), to: shown(last.value) };
    printWrapped(out, out.say(ids(first).length === 0 ? "sweep-never" : "sweep-same", compared), "  ");
  }
}
