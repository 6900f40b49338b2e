/**
 * Compares the instant answer of the tab "Your needs" with the choice of `compare --system FILE --quick`, which
 * measures. The questions are drawn at random from what the form offers.
 */

import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readMeasurements } from "../cli/compare/saved-measurements.ts";
import { chooseDesign, findUndecided, isRuledOut, type Choice } from "../evaluation/choice/choose.ts";
import { describeSystem } from "../evaluation/choice/read-system.ts";
import { SHIPPED } from "../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_NAMES } from "../evaluation/standard-systems.ts";
import type { RandomStream } from "../host/random.ts";
import { chooseForForm } from "../report-ui/decision/choose-for-form.ts";
import { OFFERED } from "../report-ui/decision/question.ts";
import { NamedStream } from "../sim/random.ts";
import { readOptions, refuse } from "./options.ts";
import { timeCommand } from "./time-command.ts";

const USAGE = "usage: npm run bench advice -- [--seed 1] [--questions 30] [--workers 1]";
/** The share of the questions on which both answers must agree. On the others, the page must say that it is unsure. */
const GOAL = 0.9;
/** Most random needs rule out every design, which is easy to agree on. So only this share of the questions may. */
const MAX_HOPELESS = 0.2;

interface Question {
  readonly address: string;
  readonly choice: Choice;
}

/** Draws a number with two significant digits, so that each power of ten is equally likely. */
function drawAmount(random: RandomStream, min: number, max: number): string {
  return String(Number((min * (max / min) ** (random.below(1_000) / 1_000)).toPrecision(2)));
}

/** Every question has its own system, load and share of reads. It changes each other need with a chance of a third. */
function drawQuestion(random: RandomStream): Question {
  const system = random.pick(STANDARD_NAMES);
  const load = { load: drawAmount(random, 100, 1_000_000), share: String(random.below(101) / 100) };
  const needs = Object.entries({ ...OFFERED, budget: [drawAmount(random, 200, 8_000)] })
    .filter(() => random.chance(1, 3))
    .map(([name, offered]) => [name, random.pick<string>(offered)] as const);
  const settings = { system, ...load, ...Object.fromEntries(needs) };
  const address = `#needs?${new URLSearchParams(settings).toString()}`;
  return { address, choice: chooseForForm(SHIPPED[system], settings).choice };
}

function drawQuestions(seed: string, count: number): Question[] {
  const random = new NamedStream(`advice ${seed}`);
  const isHopeless = ({ choice }: Question): boolean => choice.fitting.length === 0;
  const questions: Question[] = [];
  while (questions.length < count) {
    const drawn = drawQuestion(random);
    if (!isHopeless(drawn) || questions.filter(isHopeless).length + 1 <= MAX_HOPELESS * count) questions.push(drawn);
  }
  return questions;
}

/** Runs the command on the system file that the page offers. It keeps its runs in the folder, and continues there. */
function measure({ choice }: Question, folder: string, workers: string): { choice: Choice; seconds: number } {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "system.json5"), JSON.stringify(describeSystem(choice.system)));
  const words = ["compare", "--system", "system.json5", "--quick", "--workers", workers];
  const { status, stderr, seconds } = timeCommand(".", words, folder);
  if (status !== 0) refuse(`compare ended with ${status} in ${folder}\n${stderr}`);
  const systems = join(folder, "out/systems");
  // The command saves a folder for each number of copies that it has tried. The questions' systems have the fewest.
  const [usual, ...otherCopies] = readdirSync(systems, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => readMeasurements(join(systems, name, "figures.json")))
    .sort((a, b) => a.system.machines.copies - b.system.machines.copies);
  if (usual === undefined) refuse(`compare saved no figures in ${folder}`);
  return { choice: chooseDesign(MAIN_DESIGNS, { ...usual, otherCopies }), seconds };
}

function nameAnswer({ fitting: [chosen], standings }: Choice): string {
  return chosen?.topology.id ?? (standings.every(isRuledOut) ? "no design" : "no answer");
}

function nameCopies({ fitting: [chosen], system }: Choice): string {
  return chosen === undefined || chosen.system === system ? "" : ` with ${chosen.system.machines.copies} copies`;
}

const options = readOptions(USAGE, {
  seed: { type: "string", default: "1" },
  questions: { type: "string", default: "30" },
  workers: { type: "string", default: "1" },
});
const count = Number(options.questions);
if (!Number.isSafeInteger(count) || count < 1) refuse(`--questions must be a whole number of at least 1\n${USAGE}`);

const tally = { agreeing: 0, unsure: 0, unsureOfOthers: 0, seconds: 0 };
for (const [place, question] of drawQuestions(options.seed, count).entries()) {
  // Which questions are kept depends on the page's answers, so after a change another question may have this place.
  const folder = join("out/advice", question.address.replaceAll(/\W+/g, "-").slice(1));
  const { choice, seconds } = measure(question, folder, options.workers);
  const [instant, measured] = [nameAnswer(question.choice), nameAnswer(choice)];
  const [agrees, isUnsure] = [instant === measured, findUndecided(question.choice) !== undefined];
  tally.agreeing += Number(agrees);
  tally.unsure += Number(isUnsure);
  tally.unsureOfOthers += Number(isUnsure && !agrees);
  tally.seconds += seconds;
  console.log(`${agrees ? "✔" : "✘"} ${place + 1} ${question.address}`);
  console.log(
    `    page: ${instant}${nameCopies(question.choice)}${isUnsure ? " (unsure)" : ""}; measured: ${measured}${nameCopies(choice)}; ${Math.round(seconds)} s`,
  );
}
const others = count - tally.agreeing;
console.log(
  `${tally.agreeing} of ${count} agree. The page is unsure in ${tally.unsureOfOthers} of the other ${others},`,
  `and in ${tally.unsure} in all. Measuring took ${Math.round(tally.seconds)} CPU seconds.`,
);
if (tally.agreeing < GOAL * count || tally.unsureOfOthers < others) process.exitCode = 1;
