import { CALL_FAULTS, type FaultName } from "../../runs/crash/engine/call-faults.ts";
import type { FaultCounts } from "../../runs/crash/engine/explore-errors.ts";
import type { CrashFailure } from "../../runs/crash/engine/explore.ts";
import { formatCount } from "../../messages/format.ts";
import { writeIndented } from "./crash-failure.ts";
import type { CrashJobResult } from "./crash-messages.ts";
import { displayWidth, fit, type Terminal } from "../../terminal/terminal.ts";
import { ProgressLine } from "../shell/progress.ts";

const INDENT = 4;
const NAME_WIDTH = 16;
const CELL_WIDTH = 12;
const HEADS = ["calls", "points", "states", "distinct"] as const;

interface Row {
  calls: number;
  points: number;
  states: number;
  readonly hashes: Set<number>;
  failed: boolean;
}

/** The content of a tally as plain data. */
export interface SavedTally {
  readonly seconds: number;
  readonly sums: Readonly<Record<string, number>>;
  readonly byFault: readonly (readonly [FaultName, FaultCounts])[];
  readonly rows: readonly (readonly [string, Omit<Row, "hashes">, hashes: string])[];
  readonly hashes: string;
  readonly failures: readonly CrashFailure[];
}

/** Adds up the results of a crash exploration while it runs, and prints them. */
export class CrashTally extends ProgressLine {
  readonly failures: CrashFailure[] = [];
  private readonly out: Terminal;
  private readonly goal: number | undefined;
  private begun = performance.now();
  private readonly rows = new Map<string, Row>();
  private readonly hashes = new Set<number>();
  private readonly sums = {
    points: 0,
    nestedPoints: 0,
    states: 0,
    errors: 0,
    recoveries: 0,
    bits: 0,
    noticed: 0,
    right: 0,
    runs: 0,
  };
  private readonly byFault = new Map<FaultName, FaultCounts>();

  constructor(out: Terminal, err: Terminal, goal: number | undefined) {
    super(err);
    this.out = out;
    this.goal = goal;
  }

  /** Returns everything that was added, for {@link restore}. */
  save(): SavedTally {
    const { seconds, sums, byFault, rows, hashes, failures } = this;
    return {
      seconds,
      sums,
      byFault: [...byFault],
      rows: [...rows].map(([name, { hashes: own, ...row }]) => [name, row, packed(own)]),
      hashes: packed(hashes),
      failures,
    };
  }

  /** Starts from the content of a saved tally. */
  restore(saved: SavedTally): void {
    this.begun -= saved.seconds * 1_000;
    Object.assign(this.sums, saved.sums);
    for (const [fault, counts] of saved.byFault) this.byFault.set(fault, counts);
    for (const [name, row, hashes] of saved.rows) this.rows.set(name, { ...row, hashes: new Set(unpacked(hashes)) });
    for (const hash of unpacked(saved.hashes)) this.hashes.add(hash);
    this.failures.push(...saved.failures);
  }

  /** The number of distinct disk states over all workloads. */
  get distinct(): number {
    return this.hashes.size;
  }

  add(result: CrashJobResult): void {
    const { sums } = this;
    sums.points += result.points;
    sums.nestedPoints += result.nestedPoints;
    sums.states += result.states;
    sums.errors += result.errors;
    sums.recoveries += result.recoveries;
    sums.bits += result.bits;
    sums.noticed += result.noticed;
    sums.right += result.right;
    sums.runs += result.runs;
    for (const [fault, counts] of result.byFault) {
      const sum = this.byFault.get(fault) ?? { injected: 0, kept: 0, noticed: 0, excused: 0 };
      sum.injected += counts.injected;
      sum.kept += counts.kept;
      sum.noticed += counts.noticed;
      sum.excused += counts.excused;
      this.byFault.set(fault, sum);
    }
    this.failures.push(...result.failures);
    if (result.job.kind === "runs" || result.job.kind === "costs") return;
    for (const hash of result.hashes) this.hashes.add(hash);
    const row = this.rowOf(result.job.workload);
    row.calls = Math.max(row.calls, result.calls);
    row.points += result.points;
    row.states += result.states;
    row.failed ||= result.failures.length > 0;
    if (!result.job.workload.startsWith("random-")) for (const hash of result.hashes) row.hashes.add(hash);
  }

  /** Shows the progress. @param tried the number of cases that the running jobs have tried */
  progress(tried: number): void {
    this.show(() =>
      this.terminal.say(this.goal === undefined ? "crash-progress" : "crash-progress-of", {
        distinct: formatCount(this.distinct),
        goal: formatCount(this.goal ?? 0),
        failures: this.failures.length,
        tried: formatCount(tried),
        seconds: Math.round(this.seconds),
      }),
    );
  }

  print(interrupted: boolean): void {
    const { out, sums } = this;
    const heads = HEADS.map((head) => out.say(`crash-head-${head}`));
    out.write(out.dim(`  ${fit(out.say("crash-head-workload"), NAME_WIDTH)}${columns(heads)}\n`));
    let random = 0;
    for (const [name, row] of this.rows) {
      if (name.startsWith("random-")) {
        random++;
        continue;
      }
      const { calls, points, states, hashes } = row;
      const mark = row.failed ? `  ${out.red("✘")}` : "";
      out.write(`  ${fit(name, NAME_WIDTH)}${columns([calls, points, states, hashes.size])}${mark}\n`);
    }
    if (random > 0) out.write(`  ${out.say("crash-random", { count: random })}\n`);
    const all = fit(out.say("crash-all"), NAME_WIDTH);
    out.write(`  ${out.bold(all)}${columns(["", sums.points, sums.states, this.distinct])}\n`);
    out.write(`  ${fit(out.say("crash-in-recoveries"), NAME_WIDTH)}${columns(["", sums.nestedPoints])}\n`);
    this.printFaults();
    const bits = { bits: formatCount(sums.bits), noticed: formatCount(sums.noticed), right: formatCount(sums.right) };
    out.write(`  ${out.say("crash-flipped-bits", bits)}\n`);
    if (sums.runs > 0) out.write(`  ${out.say("crash-runs", { count: formatCount(sums.runs) })}\n`);
    const rate = formatCount(Math.round(this.distinct / Math.max(this.seconds, 0.001)));
    const speed = out.dim(out.say("crash-speed", { seconds: this.seconds.toFixed(1), rate }));
    const verdict = interrupted
      ? out.yellow(out.say("console-interrupted"))
      : this.failures.length > 0
        ? out.red(`${out.say("crash-not-recovered")} ✘`)
        : `${out.say("crash-all-recovered")} ${out.green("✔")}`;
    out.write(`  ${verdict}   ${speed}\n`);
  }

  /** Prints how often each fault occurred and, for faults that no call reports, how the recoveries after them ended. */
  private printFaults(): void {
    const { out, sums, byFault } = this;
    const total = { faults: formatCount(sums.errors), recoveries: formatCount(sums.recoveries) };
    out.write(`  ${out.say("crash-faults", total)}\n`);
    const lines: string[] = [];
    for (const [name, { claim }] of CALL_FAULTS) {
      const counts = byFault.get(name);
      if (counts !== undefined && (claim === "reported" || claim === "harmless"))
        lines.push(`${name} ${formatCount(counts.injected)}`);
    }
    if (lines.length > 0) writeIndented(out, lines.join(", "), INDENT);
    for (const [name, { claim }] of CALL_FAULTS) {
      const counts = byFault.get(name);
      if (counts === undefined || claim === "reported" || claim === "harmless") continue;
      const [injected, kept] = [formatCount(counts.injected), formatCount(counts.kept)];
      const [noticed, excused] = [formatCount(counts.noticed), formatCount(counts.excused)];
      const text = out.say("crash-fault-outcomes", { fault: name, injected, kept, noticed, excused });
      writeIndented(out, text, INDENT);
    }
  }

  private get seconds(): number {
    return (performance.now() - this.begun) / 1000;
  }

  private rowOf(name: string): Row {
    let row = this.rows.get(name);
    if (row === undefined) {
      row = { calls: 0, points: 0, states: 0, hashes: new Set(), failed: false };
      this.rows.set(name, row);
    }
    return row;
  }
}

function packed(hashes: ReadonlySet<number>): string {
  return Buffer.from(Float64Array.from(hashes).buffer).toString("base64");
}

function unpacked(text: string): Float64Array {
  // Copy the bytes, because a Buffer may begin at an offset that a Float64Array does not allow.
  return new Float64Array(Uint8Array.from(Buffer.from(text, "base64")).buffer);
}

function columns(cells: readonly (number | string)[]): string {
  const texts = cells.map((cell) => (typeof cell === "number" ? formatCount(cell) : cell));
  return texts.map((text) => " ".repeat(Math.max(0, CELL_WIDTH - displayWidth(text))) + text).join("");
}
