import { describeOperation } from "../../checkers/linearizability/explain.ts";
import type { Message } from "../../host/text/message.ts";
import { formatCount } from "../../messages/format.ts";
import type { CheckRequest, HistoryJudgement, Witness, WitnessedHarm } from "../../terminal/check-messages.ts";
import type { MessageId } from "../../messages/english.ts";
import type { CheckOutcome } from "./check-process.ts";
import { sentencesOf } from "../../terminal/judgement-sentences.ts";
import { CLEAR_LINE, displayWidth, fit, withoutCommand, printWrapped, type Terminal } from "../../terminal/terminal.ts";

/** The maximum number of violations to print. `--json` lists more. */
const VIOLATIONS_SHOWN = 3;

/** The maximum width of a file's name. Longer ones lose their beginning, because the end distinguishes files better. */
const MAX_NAME_WIDTH = 44;

const INDENT = "  ";

/** The text for each anomaly that a model allows. */
const ALLOWED = {
  duplicates: "check-allowed-duplicates",
  staleElements: "check-allowed-stale-elements",
  unjudgedReads: "check-unjudged-reads",
} as const;

/** The minimum time between two updates of the progress line, in milliseconds. */
const REDRAW_EVERY = 100;

/** Prints the outcome of each history on one line, with explanations below it. */
export class JudgementPrinter {
  private readonly out: Terminal;
  private readonly nameWidth: number;
  private readonly verdictWidth: number;
  /** The time of the last update of the progress line. */
  private drawn = -Infinity;

  constructor(out: Terminal, files: readonly string[]) {
    this.out = out;
    this.nameWidth = Math.max(...files.map((file) => displayWidth(shownName(file))));
    const words = (["valid", "invalid", "unknown", "unusable"] as const).map((verdict) => this.say(`check-${verdict}`));
    this.verdictWidth = Math.max(...words.map(displayWidth));
  }

  /** Shows how many operations have been read, if the output is a terminal. */
  reading(file: string, operations: number): void {
    const now = performance.now();
    if (!this.out.interactive || now - this.drawn < REDRAW_EVERY) return;
    this.drawn = now;
    this.out.write(`${CLEAR_LINE}${shownName(file)}   ${this.counted("operation", operations)}`);
  }

  /** Prints the outcome of a history. @param reason why the verdict is unknown, if the judgement does not say so */
  outcome({ file, checkedAs }: CheckRequest, outcome: CheckOutcome, reason: Message | undefined): void {
    if (outcome.type === "judged") this.judged(file, outcome.judgement, checkedAs);
    if (outcome.type === "unusable") this.line(file, "unusable", "");
    if (outcome.type !== "too-large") return;
    this.line(file, "unknown", "");
    if (reason !== undefined) this.explain(this.out.render(reason));
  }

  /** Prints a note that the files, which have one client each, were checked separately and not as one history. */
  eachAlone(model: string): void {
    this.note("check-each-alone", { model });
  }

  interrupted(done: number, all: number): void {
    this.clear();
    this.out.write(`${this.out.yellow(this.out.say("console-interrupted-files", { done, all }))}\n`);
  }

  private judged(file: string, judgement: HistoryJudgement, checkedAs: CheckRequest["checkedAs"] = {}): void {
    const { verdict, operations, clients, keys, elapsed, violations, violationCount, unknown } = judgement;
    const size = [
      this.counted("operation", operations),
      this.counted("client", clients),
      ...(keys === undefined ? [] : [this.counted("key", keys)]),
      formatElapsed(elapsed),
    ];
    this.line(file, verdict, this.listed(size));
    for (const [asked, checked] of Object.entries(checkedAs))
      this.explain(this.say("check-weaker-model", { asked, checked }));
    const { harms = [] } = judgement;
    for (const harm of harms) this.harm(harm);
    this.evidence(judgement);
    const { ignored, skipped, uninvoked, possibleKey, outOfOrder, orderedByTime, assumedColumns } = judgement;
    if (assumedColumns !== undefined) this.note("check-assumed-columns", { names: assumedColumns.join(", ") });
    if (outOfOrder !== undefined) {
      const byLines = judgement.orderedByIndex ? "check-ordered-by-index" : "check-out-of-order";
      this.note(orderedByTime ? "check-ordered-by-time" : byLines, { line: outOfOrder });
    }
    if (verdict === "valid" && 2 * judgement.succeeded < operations)
      this.note("check-few-ok", { count: judgement.succeeded });
    if (judgement.failedReads !== undefined) this.note("check-failed-reads", { count: judgement.failedReads });
    if (uninvoked > 0) this.note("check-uninvoked", { count: uninvoked });
    if (possibleKey !== undefined) this.note("check-possible-key", { name: possibleKey });
    if (judgement.leftOut !== undefined) this.note("check-left-out", judgement.leftOut);
    if (verdict === "valid" && judgement.scans !== undefined) this.note("check-scans", {});
    if (ignored > 0) this.note("check-ignored", { count: ignored });
    if (skipped > 0) this.note("check-skipped", { count: skipped });
    const { brokenModels = [], ignoredResults } = judgement;
    if (ignoredResults !== undefined) this.note("check-ignored-results", { count: ignoredResults });
    if (brokenModels.length > 0) this.explain(this.say("check-broken-models", { names: this.listed(brokenModels) }));
    const sentences = sentencesOf(judgement, this.out.language);
    const shown = violations.slice(0, VIOLATIONS_SHOWN);
    for (const { message, cycle = [] } of shown) {
      this.explain(sentences(message));
      for (const step of cycle) this.explain(sentences(step.message), INDENT + INDENT);
    }
    this.nameProcesses([...harms, ...shown]);
    const more = violationCount - shown.length;
    if (more > 0) this.note("check-more", { count: more });
    if (unknown !== undefined) this.explain(sentences(unknown));
  }

  /** Says what a valid verdict rests on, and what the model has let pass. */
  private evidence({ control, readBack, allowed = {} }: HistoryJudgement): void {
    if (control !== undefined) {
      const caught = this.say(`check-caught-${control}`);
      this.explain(readBack === undefined ? caught : this.say("check-read-back", { caught, ...readBack }));
    }
    for (const [anomaly, count] of Object.entries(allowed) as [keyof typeof allowed, number][])
      this.explain(this.say(ALLOWED[anomaly], { count }));
  }

  private harm({ harm, count, operations: [first], possiblyLost }: WitnessedHarm): void {
    if (first === undefined) return;
    const { index: op, process, line } = first;
    const what = this.say(`harm-${harm}-${count === 1 ? "one" : "many"}`, { count });
    const operation = describeOperation(first);
    this.explain(this.say("check-harm", { harm: this.say(`harm-${harm}`), what, op, process, operation, line }));
    if (possiblyLost !== undefined) this.note("check-possibly-lost", { count: possiblyLost });
  }

  /** Lists the names of processes that have one in the file, because sentences refer to processes by number. */
  private nameProcesses(violations: readonly Pick<Witness, "operations">[]): void {
    const names = new Map<number, string>();
    for (const { process, processName } of violations.flatMap(({ operations }) => operations)) {
      if (processName !== undefined) names.set(process, processName);
    }
    const all = [...names].sort(([a], [b]) => a - b);
    if (all.length === 0) return;
    const labels = all.map(([process, name]) => this.say("check-process", { process, name: shownName(name) }));
    this.dimmed(this.listed(labels));
  }

  private listed(parts: readonly string[]): string {
    return parts.join(this.out.language === "zh-CN" ? "，" : ", ");
  }

  private line(file: string, verdict: "valid" | "invalid" | "unknown" | "unusable", size: string): void {
    const { out } = this;
    const paint = { valid: out.green, invalid: out.red, unknown: out.yellow, unusable: out.red }[verdict];
    const word = fit(this.say(`check-${verdict}`), this.verdictWidth);
    this.clear();
    out.write(`${fit(shownName(file), this.nameWidth)}   ${paint(word)}   ${size}`.trimEnd() + "\n");
  }

  private clear(): void {
    if (this.drawn > -Infinity) this.out.write(CLEAR_LINE);
    this.drawn = -Infinity;
  }

  private explain(sentence: string, indent = INDENT): void {
    printWrapped(this.out, indent + sentence, indent);
  }

  private note(id: MessageId, params: Message["params"]): void {
    this.dimmed(this.say(id, params));
  }

  private dimmed(sentence: string): void {
    printWrapped(this.out, INDENT + sentence, INDENT, this.out.dim);
  }

  private counted(what: "operation" | "client" | "key", count: number): string {
    return count === 1 ? this.say(`check-${what}`) : this.say(`check-${what}s`, { count });
  }

  private say(id: MessageId, params: Message["params"] = {}): string {
    return this.out.say(id, params);
  }
}

/** Returns a file's name with control characters replaced. */
export function wholeName(file: string): string {
  return withoutCommand(file.replaceAll(/[\p{Cc}\p{Cf}]/gu, "\ufffd"));
}

/** Returns a file's name with control characters replaced, and without its beginning if it is too wide. */
export function shownName(file: string): string {
  const name = wholeName(file);
  if (displayWidth(name) <= MAX_NAME_WIDTH) return name;
  let end = "";
  for (const character of Array.from(name).reverse()) {
    if (displayWidth(character + end) > MAX_NAME_WIDTH - 1) break;
    end = character + end;
  }
  return `…${end}`;
}

/** Formats elapsed time with few digits, because it differs from run to run. */
function formatElapsed(milliseconds: number): string {
  const whole = Math.round(milliseconds);
  return whole < 1_000
    ? `${whole} ms`
    : whole < 100_000
      ? `${(whole / 1_000).toFixed(1)} s`
      : `${formatCount(Math.round(whole / 1_000))} s`;
}
