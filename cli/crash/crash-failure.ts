import { outcomeText } from "../../runs/crash/states/describe-outcome.ts";
import type { CrashFailure, CrashSite } from "../../runs/crash/engine/explore.ts";
import type { EngineProblem } from "../../runs/crash/engine/problem.ts";
import { outcomeTexts } from "../../runs/crash/states/outcome-texts.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";

export const DEFAULT_SEED = 1;

const STEP = "crash-problem-step";
/** The maximum number of unsynced changes to print. The command that replays the failure lists all of them. */
const MAX_CHANGES = 8;

/** Prints a text in lines that begin at the column `indent`. */
export function writeIndented(out: Terminal, text: string, indent: number): void {
  const margin = " ".repeat(indent);
  printWrapped(out, margin + text, margin);
}

/** Formats a problem, from its circumstances to its cause. */
export function problemText(out: Terminal, problem: EngineProblem): string {
  const chain = problem.filter(({ id }) => id !== STEP && !(id in outcomeTexts));
  const lost = problem.filter(({ id }) => id in outcomeTexts);
  return [
    chain.map(out.render).join(out.colon),
    ...problem.filter(({ id }) => id === STEP).map(out.render),
    ...(lost.length === 0 ? [] : [out.say("crash-unsynced-later", { changes: changesText(out, lost) })]),
  ].join(semicolon(out));
}

/** Says for each power loss of a failure what had not been synced, and what became of it. */
export function unsyncedLines(out: Terminal, { crashes }: CrashFailure): string[] {
  return crashes.flatMap(({ call, unsynced = [] }) =>
    unsynced.length === 0 ? [] : [out.say("crash-unsynced", { call, changes: changesText(out, unsynced) })],
  );
}

function changesText(out: Terminal, changes: EngineProblem): string {
  const more = changes.length - MAX_CHANGES;
  const shown = changes.slice(0, MAX_CHANGES).map(out.render);
  return [...shown, ...(more > 0 ? [out.say("event-more", { count: more })] : [])].join(semicolon(out));
}

function semicolon({ language }: Terminal): string {
  return language === "zh-CN" ? "；" : "; ";
}

/** Formats a failure of a crash exploration for the terminal. */
export function printFailure(out: Terminal, failure: CrashFailure): void {
  const { workload, model, seed, problem } = failure;
  const about = [workload, model, out.say("replay-seed", { seed })].join(" · ");
  out.write(`\n  ${out.red(out.say("run-is-violated"))}  ${about}\n`);
  for (const line of [...circumstances(out, failure), ...unsyncedLines(out, failure)]) writeIndented(out, line, 4);
  writeIndented(out, problemText(out, problem), 4);
}

/** Describes what hit the disk or the process, in the order in which it happened. */
export function circumstances(out: Terminal, { crashes, fault, damage }: CrashFailure): string[] {
  const injected = fault === undefined ? [] : [out.say("crash-injected", { ...fault })];
  const crashed = crashes.map((crash, index) => {
    if (damage === undefined) return describeCrash(out, crash, index);
    const { path, position, how } = damage;
    const place = { path, position, ...placeOf(crash) };
    return typeof how === "number" ? out.say("crash-rot", { ...place, bit: how }) : out.say(`crash-rot-${how}`, place);
  });
  return [...injected, ...crashed];
}

/** Describes how the process ended. @param index 0 for the first time; later ones happen during a recovery */
export function describeCrash(out: Terminal, crash: CrashSite, index: number): string {
  const { outcome } = crash;
  const again = index > 0;
  if (outcome === undefined) return out.say(again ? "crash-killed-again" : "crash-killed", placeOf(crash));
  const params = { ...placeOf(crash), state: outcomeText(outcome) };
  return out.say(again ? "crash-power-again" : "crash-power", params);
}

function placeOf({ call, text }: CrashSite): { readonly call: number; readonly text: string } {
  return { call, text };
}

/** Returns the command that repeats a failing case. */
export function replayCommand(failure: CrashFailure, bug?: string): string {
  const { workload, model, seed, crashes, fault, damage } = failure;
  const words = ["npx faultline crash", `--workload ${workload}`];
  if (model !== "strict") words.push(`--model ${model}`);
  if (seed !== DEFAULT_SEED) words.push(`--seed ${seed}`);
  const [first, second] = crashes;
  if (fault !== undefined) {
    words.push(`--fault ${fault.call}:${fault.fault}`);
  } else if (damage !== undefined && first !== undefined) {
    words.push(`--point ${first.call}`, `--rot ${damage.path}:${damage.position}:${damage.how}`);
  } else if (first !== undefined) {
    words.push(`--point ${first.call}`, `--state ${stateText(first)}`);
    if (second !== undefined) words.push(`--then ${second.call}:${stateText(second)}`);
  }
  if (bug !== undefined) words.push(`--bug ${bug}`);
  return words.join(" ");
}

function stateText({ outcome }: Pick<CrashSite, "outcome">): string {
  return outcome === undefined ? "kill" : outcomeText(outcome);
}
