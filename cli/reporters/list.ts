import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { dataLabel, describeUntestedRuns, stateOf } from "../../explain/describe-data.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import { countUntestedRuns } from "../../runs/results/data-tally.ts";
import { isGap } from "../../runs/results/gaps.ts";
import { isForeseen } from "../../runs/scenario.ts";
import { problemText as crashProblemText, writeIndented } from "../crash/crash-failure.ts";
import { againstCommand } from "./against-command.ts";
import { printClaims } from "./print-claims.ts";
import { paintOf, printDataOfEntry, printDataOfSuite } from "../../terminal/print-data.ts";
import { printLastEvents } from "./print-last-events.ts";
import { printTables } from "./print-tables.ts";
import { countRow, printLimits, printTested, withSeed } from "../../terminal/print-tested.ts";
import { displayWidth, wrap, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import type { Reporter, RunTitle } from "./reporter.ts";
import { listNamed } from "../../runs/results/tally.ts";
import { listFailures, listResults, resultOf } from "../../report/entry-result.ts";
import { counted, problemTexts, titleOfFinding } from "../../explain/describe-problem.ts";
import {
  agreementText,
  crashTexts,
  entryName,
  entryTitle,
  listUnexpected,
  markProblems,
  untestedTexts,
  worstSeed,
} from "../../report/describe-entry.ts";
import { judgeResultAsTest, paintMark, TEST_MARKS } from "./test-marks.ts";
import { nextCommand, replayOf } from "./wording.ts";
import { listLimits } from "../../report/limits.ts";
import { retestTexts } from "../../report/describe-retest.ts";

const FAILURES_SHOWN = 3;
/** The number of names to print of entries that did not run, had untested runs, or were not as expected. */
const NAMES_SHOWN = 8;

/** A text and its colour, which is applied once the text has been measured. */
type Part = readonly [text: string, paint: Terminal["red"]];

/** Prints for people whether each entry passed, what happened to its data, and the command to continue with. */
export class ListReporter implements Reporter {
  protected readonly out: Terminal;
  /** The failed runs with the smallest seeds. */
  private failures: SeedResult[] = [];

  constructor(out: Terminal) {
    this.out = out;
  }

  begin({ name, details }: RunTitle): void {
    this.out.write(`${[this.out.bold(name), ...details].join(" · ")}\n`);
  }

  result(result: SeedResult, _unexpected: boolean): void {
    if (result.failure === undefined) return;
    this.failures = [...this.failures, result].sort((a, b) => a.seed - b.seed).slice(0, FAILURES_SHOWN);
  }

  end(report: SuiteReport): void {
    const { out } = this;
    const [only] = report.entries;
    const alone = report.entries.length === 1 && only !== undefined;
    const printEntries = (agreement: SuiteReportEntry["agreement"]): void => {
      for (const result of listResults(report)) if (result.agreement === agreement) this.entry(result.entry, report);
    };
    if (alone) this.counts(only, "  ");
    else printEntries("met");
    if (!alone && report.suite === null) this.remainingDoubt(report);
    this.claims(report);
    this.marks(report);
    this.part("engine", report.engine, report);
    this.part("raft-core", report.raftCore, report);
    // Failures come last, because the end of a long output is what stays on the screen.
    if (!alone) for (const agreement of ["undecided", "missed"] as const) printEntries(agreement);
    this.notJudged(report);
    this.nondeterminism(report);
    this.leftOut(report);
    if (!alone) this.overview(report);
    else if (report.ended !== "interrupted" || only.agreement === "missed") {
      out.write(`  ${this.headline(only, [], out.width - 2)}\n`);
      this.problems(only, "    ");
    }
    printLimits(out, listLimits(report, out.language));
    const missed = listFailures(report).find(({ entry }) => entry.unexpected.length > 0);
    const against = missed && againstCommand(report, missed.entry, listUnexpected(missed.entry)[0]?.seed ?? 0);
    if (against !== undefined) out.write(`\n${out.say("twin-hint")}\n  ${out.cyan(against)}\n`);
    const next = nextCommand(report);
    if (next !== undefined) out.write(`\n${out.say("console-replay")}\n  ${out.cyan(next)}\n`);
  }

  private part(
    name: "engine" | "raft-core",
    result: SuiteReport["engine" | "raftCore"],
    { ended, leftOut = [] }: SuiteReport,
  ): void {
    const { out } = this;
    if (leftOut.includes(name)) out.write(`\n${wrap(out.say(`run-${name}-left-out`), out.width, "  ").join("\n")}\n`);
    if (result === undefined || (ended === "interrupted" && result.failures.length === 0)) return;
    const { failures, ...tried } = result;
    out.write(`\n${paintMark(out, failures.length === 0 ? "met" : "missed")} ${out.bold(out.say(`run-${name}`))}\n`);
    writeIndented(out, out.say(`run-${name}-tried`, tried), 4);
    for (const { problem, command } of failures) {
      writeIndented(out, crashProblemText(out, problem), 4);
      out.write(`    ${out.cyan(command)}\n`);
    }
  }

  /** Prints why runs failed. The last events are not available for runs of shards, or from before a `--resume`. */
  private notJudged({ entries }: SuiteReport): void {
    const { out } = this;
    const failed = entries.flatMap(({ unexpected }) => unexpected.filter(({ verdict }) => verdict === "failed"));
    for (const { seed, message } of failed.sort((a, b) => a.seed - b.seed).slice(0, FAILURES_SHOWN)) {
      const lines = wrap(`  ${out.say("run-not-judged", { seed, reason: message ?? "" })}`, out.width, "    ");
      out.write(`\n${out.red(lines.join("\n"))}\n`);
      const seen = this.failures.find((result) => result.seed === seed && result.failure?.message === message);
      const events = seen?.failure?.place.lastEvents ?? [];
      printLastEvents(out, events);
    }
  }

  /** Prints a statistical upper bound on the share of harmful runs, for entries in which no run did harm. */
  private remainingDoubt({ entries }: SuiteReport): void {
    const { out } = this;
    const safe = entries.filter(
      (entry) => entry.case === null && resultOf(entry).agreement === "met" && stateOf(entry.data) === "safe",
    );
    if (safe.length === 0) return;
    const runs = Math.min(...safe.map(({ data }) => data?.runs ?? 0));
    const doubt = out.say("compare-kept", {
      runs: counted("run", runs, out.language),
      share: zeroFailureUpperBound(runs),
    });
    out.write(`\n${wrap(doubt, out.width, "  ").map(out.dim).join("\n")}\n`);
  }

  /** Says which seeds did not run because the time was up. */
  private leftOut({ ended, entries }: SuiteReport): void {
    if (ended !== "time") return;
    const { out } = this;
    const done = entries.map(({ counts }) => counts.seeds);
    const all = entries.reduce((sum, { planned }) => sum + (planned ?? Infinity), 0);
    const left = all - done.reduce((sum, seeds) => sum + seeds, 0);
    if (left === 0) return;
    const idle = entries.filter(({ counts }) => counts.seeds === 0);
    const texts: string[] = [];
    if (all < Infinity) texts.push(out.say("run-left-out", { left, all }));
    else if (idle.length === 0) texts.push(out.say("run-left-out-some", { least: Math.min(...done) }));
    if (idle.length > 0) texts.push(out.say("run-left-out-entirely", { names: this.someOf(idle) }));
    out.write("\n");
    for (const text of texts) printWrapped(out, `  ${text}`, "    ", out.yellow);
  }

  /** Prints the claims, unless this is a shard: claims are judged only after merging all shards. */
  private claims(report: SuiteReport): void {
    const { out } = this;
    if (report.shard !== null || report.ended === "interrupted") return;
    printTables(out, report);
    if (report.claims.length === 0) return;
    out.write(`\n${out.bold(out.say("run-claims"))}\n`);
    printClaims(out, report);
  }

  /** Prints which situations a suite reached, each with the number of runs. */
  private marks(report: SuiteReport): void {
    const { out } = this;
    const { marks, ended, suite } = report;
    if (marks === undefined || ended === "interrupted") return;
    const { reached, never } = marks;
    // The runs of some claims are not meant to reach the marks of all designs.
    if (reached.length === 0 || suite === "claims") return;
    const all = reached.length + never.length;
    out.write(`\n${out.bold(out.say("run-marks", { reached: reached.length, all }))}\n`);
    // Keep each number on the same line as its name.
    const names = reached.map(({ name, runs }) => `${name}\u00a0${runs}`);
    const lines = [
      out.list(names),
      ...(never.length === 0 ? [] : [out.say("run-marks-never", { names: out.list(never) })]),
    ];
    for (const line of lines) printWrapped(out, `  ${line}`, "    ", out.dim);
    for (const text of markProblems(report, out.language)) {
      printWrapped(out, `${TEST_MARKS.missed} ${text}`, "  ", out.red);
    }
  }

  private entry(entry: SuiteReportEntry, report: SuiteReport): void {
    const { ended, suite } = report;
    const { out } = this;
    const cutShort = ended === "interrupted" && entry.agreement !== "missed";
    if (cutShort && entry.counts.seeds === 0) return;
    // Print details even for a passing sweep, so that the user sees which kinds of messages it never delayed.
    const isBrief = suite !== null && entry.agreement === "met" && (entry.counts.tested?.messages ?? []).length === 0;
    out.write(`${isBrief ? "" : "\n"}${this.headline(entry, [[entryTitle(entry, out.language), out.bold]])}\n`);
    if (!isBrief) this.counts(entry, "    ");
    // A repaired design may refuse the few operations of a case, and then "untested" needs its reason.
    else if (entry.case !== null && stateOf(entry.data) === "untested") printDataOfEntry(out, entry, "    ");
    if (!cutShort) this.problems(entry, "    ");
    const seed = entry.unexpected.length > 0 ? worstSeed(entry) : undefined;
    if (seed !== undefined) out.write(`    ${out.dim(replayOf(report, entry, seed))}\n`);
  }

  /**
   * Says whether an entry passed, what happened to its data, and then what was expected: on a line of its own if one is
   * too short.
   *
   * @param before what comes first, such as the entry's name
   * @param room the width that the line may take
   */
  private headline(entry: SuiteReportEntry, before: readonly Part[], room = this.out.width): string {
    const { out } = this;
    const { data, counts, nondeterministic } = entry;
    const agreement = judgeResultAsTest(resultOf(entry));
    const state = stateOf(data);
    // Do not paint "safe" green beside a cross or a question mark, nor an expected violation red beside a tick.
    const contradictsMark = agreement === "met" ? state === "broken" : state === "safe";
    const label: Part = [out.say(dataLabel(data)), contradictsMark ? String : paintOf(out, state)];
    const drifting: Part[] = nondeterministic.length > 0 ? [[out.say("run-nondeterministic"), out.red]] : [];
    const parts = counts.seeds === 0 ? before : [...before, ...drifting, label];
    const agreed = agreementText(entry, out.language);
    const fits = displayWidth([...parts.map(([text]) => text), agreed].join(" · ")) + 2 <= room;
    const painted = parts.map(([text, paint]) => paint(text)).join(" · ");
    const paint = { met: String, missed: out.red, undecided: out.yellow }[entry.agreement];
    const gap = parts.length === 0 ? "" : fits ? " · " : "\n    ";
    return `${paintMark(out, agreement)} ${painted}${gap}${paint(agreed)}`;
  }

  private counts(entry: SuiteReportEntry, indent: string): void {
    const { out } = this;
    const { counts, expectation, problems } = entry;
    const print = (label: string, count: number, paint: Terminal["red"], text = "", seed?: number): void => {
      for (const line of withSeed(out, indent + countRow(label, count), text, seed))
        out.write(`${paint(line.trimEnd())}\n`);
    };
    // Without these sentences above them, the counts of another run would read as those of the case.
    if (entry.unexpected.length > 0) this.retest(entry, indent);
    printDataOfEntry(out, entry, indent);
    for (const [at, named] of listNamed(counts).entries()) {
      const { kinds, seeds, smallestSeed } = named;
      const paint = kinds.every((kind) => isForeseen(expectation, kind)) ? out.yellow : out.red;
      const title = titleOfFinding(named, out.language);
      print(at === 0 ? out.say("run-is-violated") : "", seeds, paint, title, smallestSeed);
    }
    const { holds, excused, unknown, failed } = counts.verdicts;
    if (holds > 0 && problems.some(isGap)) print(out.say("tested-untested"), holds, out.yellow);
    else if (holds > 0) print(out.say("run-is-holds"), holds, String, out.say("run-held"));
    if (excused > 0) print(out.say("run-outside-label"), excused, out.yellow, out.say("run-outside-model"));
    if (unknown > 0) print(out.say("run-is-unknown"), unknown, out.yellow);
    if (failed > 0) print(out.say("run-is-failed"), failed, out.red);
    printTested(out, counts, indent);
  }

  private retest(entry: SuiteReportEntry, indent: string): void {
    for (const text of retestTexts(entry, this.out.language)) printWrapped(this.out, indent + text, `${indent}  `);
  }

  private problems(entry: SuiteReportEntry, indent: string): void {
    if (entry.unexpected.length === 0) this.retest(entry, indent);
    const paint = entry.agreement === "missed" ? this.out.red : this.out.yellow;
    for (const text of [
      ...crashTexts([entry], this.out.language),
      ...problemTexts(entry, this.out.language),
      ...untestedTexts(entry, this.out.language),
    ]) {
      printWrapped(this.out, `${indent}${text}`, `${indent}  `, paint);
    }
  }

  private nondeterminism({ entries }: SuiteReport): void {
    const { out } = this;
    for (const entry of entries) {
      for (const { seed, fingerprints, divergence } of entry.nondeterministic.slice(0, FAILURES_SHOWN)) {
        const what = out.say("run-nondeterministic-seed", { seed, entry: entryName(entry) });
        out.write(`\n  ${out.red(what)}\n`);
        out.write(`    ${out.say("run-fingerprints", { fingerprints: fingerprints.join(out.say("run-then")) })}\n`);
        if (divergence !== null) printWrapped(out, `    ${divergence}`, "      ");
      }
    }
  }

  /** Summarises what happened to the data of all entries, and names those that failed or had untested runs. */
  private overview(report: SuiteReport): void {
    const { out } = this;
    out.write("\n");
    const entries = listResults(report).map(({ entry }) => entry);
    printDataOfSuite(out, entries);
    const untested = entries.filter((entry) => countUntestedRuns([entry]).length > 0);
    const runs = describeUntestedRuns(countUntestedRuns(untested), out.language);
    if (runs !== undefined) printWrapped(out, `  ${this.someOf(untested)}${out.colon}${runs}`, "    ", out.dim);
    const missed = listFailures(report).map(({ entry }) => entry);
    if (missed.length === 0) return;
    const text = `${TEST_MARKS.missed} ${out.say("run-not-met", { names: this.someOf(missed) })}`;
    printWrapped(out, text, "  ", out.red);
  }

  /** Names the first few entries, and counts the others. */
  private someOf(entries: readonly SuiteReportEntry[]): string {
    const names = this.out.list(entries.slice(0, NAMES_SHOWN).map(entryName));
    const count = entries.length - NAMES_SHOWN;
    return count > 0 ? this.out.say("run-left-out-more", { names, count }) : names;
  }
}
