import { MICROSECOND } from "../../../host/time.ts";
import { describeFault } from "../../../explain/describe-fault.ts";
import { formatTime } from "../../../messages/format.ts";
import type { MessageId } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import type { BaselineComparison, Difference } from "../../../explain/baseline/compare-runs.ts";
import type { Contrast } from "../../../explain/baseline/contrast.ts";
import { textOfLine, type Line } from "../../../explain/baseline/describe-acts.ts";
import type { Results } from "../../../explain/baseline/same-operation.ts";
import { fit, wrap, printWrapped, type Terminal } from "../../../terminal/terminal.ts";
import { hunksOf, isLockFile, type Hunk } from "./changed-lines.ts";
import type { Commit } from "../../project/repository.ts";
import type { Against, Search } from "./run-baseline.ts";

/** For a patch with more changed lines, only the names of its files are printed. */
const MAX_CHANGED_LINES = 16;
const MAX_FILES = 6;

type Names = readonly [own: string, twin: string];

/** Prints what a plan does on its baseline, the first difference between the two runs, and what followed it. */
// oxlint-disable-next-line complexity
export function printAgainst(out: Terminal, against: Against): void {
  const { twin, plan, result, reason = "", search, trouble, comparison, missed = [] } = against;
  const names: Names = [
    search?.bad === undefined ? out.say("twin-this-run") : shortHash(search.bad),
    search === undefined || (twin.is === "commit" && search.good.hash === twin.commit.hash)
      ? twin.name
      : shortHash(search.good),
  ];
  const commit = twin.is === "commit" ? titleOf(twin.commit) : undefined;
  const isHash = twin.is === "commit" && twin.commit.hash.startsWith(twin.name);
  const title = commit === undefined ? twin.name : isHash ? commit : `${twin.name} (${commit})`;
  out.write("\n");
  paragraph(out, out.say("twin-title", { twin: title }), out.bold);
  if (twin.is !== "commit" && twin.isAlsoCommit)
    paragraph(out, out.say(`twin-${twin.is}-not-commit`, { twin: twin.name }), out.yellow);
  const paint = result === "passes" ? String : out.yellow;
  const isFine = trouble === undefined && against.unrecorded === undefined;
  const hasGoneBack = result === "fails" && search !== undefined;
  const said = hasGoneBack ? "fails-too" : isFine && result === "fails-otherwise" ? "fails-alone" : result;
  if (!isFine || result !== "passes") paragraph(out, out.say(`twin-${said}`, { twin: twin.name, reason }), paint);
  const hunks = hunksOf(against.patch ?? "");
  const lock = twin.is === "commit" && !twin.source.isBuiltIn ? hunks.find(({ file }) => isLockFile(file)) : undefined;
  if (lock !== undefined && result !== "passes" && !hasGoneBack)
    paragraph(out, out.say("twin-other-packages", { twin: twin.name, file: printable(lock.file) }), paint);
  if (trouble === undefined && comparison !== undefined) paragraph(out, out.say("twin-no-trouble"));
  if (search !== undefined) printSearch(out, search, names[1]);
  const faults = missed.flatMap((at) => plan.faults[at] ?? []).map((fault) => describeFault(fault, out.language));
  if (faults.length > 0)
    paragraph(out, out.say("twin-missed", { twin: names[1], faults: [...new Set(faults)].join(", ") }), out.yellow);
  const { unrecorded } = against;
  if (against.results !== undefined) printResults(out, against.results, names);
  if (unrecorded !== undefined) paragraph(out, out.say("twin-unrecorded", { reason: unrecorded }), out.yellow);
  else if (comparison === undefined) return;
  else printComparison(out, comparison, against, names);
  // The changes since a commit that has the same failure are not its cause.
  if (against.patch !== undefined && (result !== "fails" || hasGoneBack))
    printPatch(out, lock === undefined ? hunks : hunks.filter(({ file }) => !isLockFile(file)), names[1]);
}

function printSearch(out: Terminal, { bad, good, tried, skipped }: Search, twin: string): void {
  const params = { bad: bad === undefined ? "" : titleOf(bad), good: titleOf(good), tried, twin };
  paragraph(out, out.say(bad === undefined ? "twin-edits" : "twin-first-bad", params));
  for (const commit of skipped) {
    paragraph(
      out,
      out.say(commit.isSuspect ? "twin-suspect" : "twin-skipped", { commit: titleOf(commit), reason: commit.reason }),
      out.yellow,
    );
  }
}

function printResults(out: Terminal, { own, twin }: Results, names: Names): void {
  out.write("\n");
  paragraph(out, out.say("twin-results", { twin: names[1] }), out.bold);
  for (const [side, line] of [own, twin].entries()) {
    out.write(`    ${names[side]}\n`);
    row(out, undefined, line === undefined ? out.say("twin-no-result") : textOfLine(line, out.language));
  }
}

// oxlint-disable-next-line complexity
function printComparison(
  out: Terminal,
  { first, decision, unreached, parting, unshared, after }: BaselineComparison,
  against: Against,
  names: Names,
): void {
  const { trouble, memory } = against;
  const [own, twin] = names;
  const heading = (id: MessageId, time = 0, host = "", paint = out.bold): void => {
    out.write("\n");
    paragraph(out, out.say(id, { host, time: formatTime(time), own, twin }), paint);
  };
  const origin = first?.sides[0].time ?? 0;
  const isLate = trouble !== undefined && origin > trouble.time;
  const printFirst = (difference: Difference): void => {
    const { basis, host, isEarliest, isInPast } = difference;
    heading(basis === "same-operation" ? "twin-operation" : isEarliest ? "twin-first" : "twin-decisive", origin, host);
    printContrast(out, difference, names);
    paragraph(out, out.say(`twin-basis-${basis}`, { host }), out.dim);
    if (trouble !== undefined && !isInPast)
      paragraph(out, out.say(isLate ? "twin-late" : "twin-not-in-past", { host }), out.yellow);
  };
  // What comes after the violation cannot be its cause. Two modes are compared by an operation, which may end later.
  const isLast = isLate && first?.basis !== "same-operation" && first?.basis !== "same-change";
  if (first === undefined) {
    const isSame = parting === undefined && against.isSameFingerprint === true;
    heading(isSame ? "twin-same" : "twin-no-difference");
    if (isSame && trouble !== undefined && (against.result === "passes" || against.search !== undefined))
      paragraph(out, out.say("twin-judged-otherwise"));
  } else if (!isLast) {
    printFirst(first);
  }
  if (unreached !== undefined) {
    const step = unreached.host + out.colon + textOfLine(unreached, out.language);
    paragraph(out, out.say("twin-unreached", { step }), out.yellow);
  }
  if (decision !== undefined) {
    heading("twin-decision", decision.sides[0].time, decision.host);
    printContrast(out, decision, names);
    paragraph(out, out.say("twin-basis-decision"), out.dim);
  }
  if (parting !== undefined) {
    heading("twin-parting", parting.sides[0].time, parting.host, isLast ? out.bold : String);
    printContrast(out, parting, names);
  }
  if (unshared !== undefined) {
    heading(unshared.side === 0 ? "twin-only-own" : "twin-only-twin", unshared.time, "", String);
    row(out, undefined, unshared.host + out.colon + textOfLine(unshared, out.language));
  }
  if (memory !== undefined) {
    heading("twin-memory", memory.time, "", first === undefined || isLate ? out.bold : String);
    for (const field of memory.fields) row(out, undefined, out.say("twin-field", { ...field, name: twin }));
  }
  // The story has told the violation, which is repeated only to place it after a difference.
  if (trouble === undefined || (first === undefined && memory === undefined)) return;
  const isLinked = first?.isInPast === true && decision === undefined;
  heading(isLinked ? "twin-after" : "twin-violation", trouble.time);
  for (const line of isLinked ? after : []) {
    const text = line.host + out.colon + textOfLine(line, out.language);
    row(out, line.time - origin, line.isRepeat ? out.say("twin-again", { text }) : text);
  }
  row(out, isLinked ? trouble.time - origin : undefined, `${out.render(trouble.message)} ✘`, out.red);
  if (isLast && first !== undefined) printFirst(first);
}

function printContrast(out: Terminal, { host, before, sides, isInStep }: Contrast, names: Names): void {
  let origin = sides[0].time;
  const rows = (lines: readonly Line[], paint?: Terminal["red"]): void => {
    for (const line of lines) {
      const machine = line.host === host ? "" : line.host + out.colon;
      row(out, line.time - origin, machine + textOfLine(line, out.language), paint);
    }
  };
  if (before.length > 0) out.write(`    ${out.say("twin-both")}\n`);
  rows(before);
  for (const [side, { time, after, lines, next }] of sides.entries()) {
    const paint = side === 0 ? out.red : out.green;
    const isElsewhere = side === 1 && !isInStep;
    if (isElsewhere) origin = time;
    out.write(`    ${isElsewhere ? out.say("twin-at", { twin: names[1], time: formatTime(time) }) : names[side]}\n`);
    rows(after === undefined ? [] : [after]);
    rows(lines, paint);
    if (lines.length === 0) row(out, time - origin, out.say("twin-omits"), paint);
    if (next !== undefined)
      row(out, next.time - origin, out.say("twin-next", { text: textOfLine(next, out.language) }));
  }
}

function printPatch(out: Terminal, hunks: readonly Hunk[], twin: string): void {
  out.write("\n");
  if (hunks.length === 0) return paragraph(out, out.say("twin-unchanged", { twin }));
  const changed = hunks.flatMap(({ lines }) => lines).length;
  if (changed > MAX_CHANGED_LINES) {
    const files = [...new Set(hunks.map(({ file }) => file))];
    const named = [...files.slice(0, MAX_FILES), ...(files.length > MAX_FILES ? ["…"] : [])].join(", ");
    return paragraph(out, out.say("twin-changed-files", { twin, changed, count: files.length, files: named }));
  }
  paragraph(out, out.say("twin-changed", { twin }), out.bold);
  for (const { file, line, lines } of hunks) {
    out.write(`    ${printable(file)}:${line}\n`);
    for (const text of lines) {
      const shown = fit(printable(`${text[0]} ${text.slice(1).trim()}`), 2 * out.width).trimEnd();
      out.write(`      ${text.startsWith("+") ? out.red(shown) : out.green(shown)}\n`);
    }
  }
}

function shortHash({ hash }: Commit): string {
  return hash.slice(0, 8);
}

function titleOf(commit: Commit): string {
  return `${shortHash(commit)} "${printable(commit.subject)}"`;
}

function paragraph(out: Terminal, text: string, paint: Terminal["red"] = String): void {
  printWrapped(out, `  ${text}`, "    ", paint);
}

const MARGIN = 15;

/** @param offset nanoseconds from the step that the heading names */
function row(out: Terminal, offset: number | undefined, text: string, paint: Terminal["red"] = String): void {
  const rounded = Math.round((offset ?? 0) / MICROSECOND) * MICROSECOND;
  const time =
    offset === undefined ? "" : rounded === 0 ? "0" : `${rounded < 0 ? "−" : "+"}${formatTime(Math.abs(rounded))}`;
  for (const [at, line] of wrap(text, Math.max(20, out.width - MARGIN - 2), "  ").entries()) {
    out.write(`${out.dim((at === 0 ? time : "").padStart(MARGIN))}  ${paint(line)}\n`);
  }
}
