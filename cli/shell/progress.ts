import { formatElapsed, roughly } from "../../terminal/roughly.ts";
import { CLEAR_LINE, displayWidth, fit, type Terminal } from "../../terminal/terminal.ts";

/** Milliseconds between updates on a terminal. */
const REDRAW_EVERY = 100;
/** Milliseconds between progress lines if the output is not a terminal. */
const LINE_EVERY = 30_000;

/** Milliseconds until the rate is steady enough to tell how much time is left. */
const WARM_UP = 1_000;

/** Shows the progress of a long command: one line redrawn in place on a terminal, or a new line from time to time. */
export class ProgressLine {
  protected readonly terminal: Terminal;
  private drawn: number;
  private visible = false;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
    this.drawn = terminal.interactive ? -Infinity : performance.now();
  }

  show(describe: () => string): void {
    const { interactive, width } = this.terminal;
    if (performance.now() - this.drawn < (interactive ? REDRAW_EVERY : LINE_EVERY)) return;
    this.drawn = performance.now();
    this.visible = interactive;
    const text = `  ${describe()}`;
    // A line that the terminal breaks could not be redrawn in place.
    this.terminal.write(interactive ? CLEAR_LINE + fit(text, Math.min(displayWidth(text), width - 1)) : `${text}\n`);
  }

  clear(): void {
    if (this.visible) this.terminal.write(CLEAR_LINE);
    this.visible = false;
  }
}

/** Shows how many seeds have run, and how much time is left. */
export class Progress extends ProgressLine {
  private readonly total: number;
  private readonly limit: number;
  private readonly begun = performance.now();
  private done = 0;
  /** Undefined if the runs are not judged. */
  private violated: number | undefined;
  private unexpected = 0;
  private predicts = true;

  /** Shows the time that has passed, since runs of very different lengths do not tell how much is left. */
  static ofUnequalRuns(terminal: Terminal, total: number): Progress {
    const progress = new Progress(terminal, total);
    progress.predicts = false;
    return progress;
  }

  /**
   * @param total the number of seeds, or Infinity if it is not known
   * @param limit the number of seconds after which no seed starts
   */
  constructor(terminal: Terminal, total: number, limit = Infinity) {
    super(terminal);
    this.total = total;
    this.limit = limit;
  }

  /** Counts a finished seed. @param violated undefined if it was not judged */
  advance(violated?: boolean, unexpected = false): void {
    this.done++;
    if (violated !== undefined) this.violated = (this.violated ?? 0) + Number(violated);
    if (unexpected) this.unexpected++;
    this.refresh();
  }

  /** Shows the progress if that is due, also if no seed has finished. */
  refresh(): void {
    this.show(() => this.text(performance.now()));
  }

  private text(now: number): string {
    const seconds = (now - this.begun) / 1000;
    const { terminal, done, total, violated, unexpected } = this;
    const rate = done / Math.max(seconds, 0.001);
    const left = Math.min(this.limit - seconds, (total - done) / rate);
    const params = { done, all: total, violated: violated ?? 0, rate: formatRate(rate) };
    const judged = total === Infinity ? "console-progress-some" : "console-progress";
    const parts = [terminal.say(violated === undefined ? "console-progress-unjudged" : judged, params)];
    if (unexpected > 0) parts.unshift(terminal.say("console-progress-unexpected", { unexpected }));
    if (!this.predicts) parts.push(terminal.say("phase-elapsed", { time: formatElapsed(seconds) }));
    else if (left < Infinity && now - this.begun >= WARM_UP) {
      parts.push(terminal.say("console-progress-left", { time: roughly(Math.max(0, left)) }));
    }
    return terminal.list(parts);
  }
}

/** Formats a number of seeds per second. Slow runs need decimal places: 0.03 would otherwise become 0. */
export function formatRate(rate: number): string {
  if (rate < 0.1) return rate.toPrecision(1);
  return rate < 10 ? rate.toFixed(1) : String(Math.round(rate));
}
