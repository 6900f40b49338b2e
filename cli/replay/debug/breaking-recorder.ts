import type { CallPlace } from "../../../explain/contents/contents.ts";
import { RunRecorder } from "../../../explain/facts/run-recorder.ts";
import { ownerOfCode } from "../../../loading/code-owner.ts";
import { callLocatorOf, findUserFrames } from "../../../loading/user-frames.ts";
import { isEvent } from "../../../runs/events.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import type { Terminal } from "../../../terminal/terminal.ts";
import { text, UsageError } from "../../../terminal/usage-error.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { pauseHere, StatementBreakpoints } from "./pause.ts";

/** A node reaches the user's code within a few steps, such as waits for the processor. Later ones are other work. */
const MAX_STEPS = 16;

/**
 * Records a run, and stops the debugger once. If the user's code causes the chosen record, it stops inside that call.
 * Otherwise it stops at the first statement of the user's that the record leads to, such as a message's handler.
 */
export class BreakingRecorder extends RunRecorder {
  private readonly row: number;
  private readonly err: Terminal;
  private readonly breakpoints: StatementBreakpoints;
  /** The records before the chosen one that a call of the user's made. */
  private readonly calls: { readonly record: TraceRecord; readonly place: CallPlace }[] = [];
  /** The kernel events in which a machine reacts to the chosen record. */
  private readonly steps = new Set<number>();
  private reactingHost: string | undefined;
  private isAwaited: (record: TraceRecord) => boolean;
  private hasStopped = false;

  constructor(topology: Topology, plan: Plan, row: number, err: Terminal) {
    super(topology, plan, callLocatorOf(plan.topology));
    this.row = row;
    this.err = err;
    this.isAwaited = ({ index }) => index === row;
    this.breakpoints = new StatementBreakpoints(
      (url) => ownerOfCode(url) === "user",
      () => this.takeStop("break-at-reaction", findUserFrames("running")[0]) !== undefined,
    );
  }

  override record(record: TraceRecord): void {
    super.record(record);
    const [place] = record.index <= this.row ? findUserFrames("running") : [];
    if (place === undefined) {
      if (this.isAwaited(record)) this.follow(record);
    } else if (record.index < this.row) {
      this.calls.push({ record, place });
    } else {
      pauseHere(this.takeStop("break-at-call", place) ?? "");
    }
  }

  override eventStarted(event: number, cause: number, host: string): void {
    super.eventStarted(event, cause, host);
    if (host === this.reactingHost && this.steps.has(cause)) this.watchStep(event);
  }

  /** A message that had to wait in a buffer is linked to the step that takes it out. */
  override linked(event: number, cause: number): void {
    super.linked(event, cause);
    if (this.hostOf(event) === this.reactingHost && this.steps.has(cause)) this.watchStep(event);
  }

  /** Call this after each step, before the run inspects the nodes, which may also run code of the user's. */
  endStep(): void {
    this.breakpoints.clear();
  }

  /** Call this after the run. @throws UsageError if the debugger was not stopped */
  finish(): void {
    this.breakpoints.close();
    if (this.hasStopped) return;
    const row = String(this.row);
    const chosen = this.records[this.row];
    if (chosen === undefined)
      throw new UsageError(text("break-at-no-row", { row, last: String(this.records.length - 1) }));
    const past = this.causalPast(chosen.event);
    const call = this.calls.findLast(({ record }) => past.has(record.event));
    const remedy =
      call === undefined
        ? text("break-at-choose")
        : text("break-at-earlier", { row: String(call.record.index), place: placeText(call.place) });
    throw new UsageError(text("break-at-no-code", { row }), remedy);
  }

  /** Follows a client's operation to its request, and a message to its arrival. */
  private follow({ host, event, data }: TraceRecord): void {
    if (isEvent(data, "client-invoked")) {
      this.isAwaited = (next) =>
        next.host === host &&
        (isEvent(next.data, "client-refused") || (isEvent(next.data, "message-sent") && next.data.name !== undefined));
    } else if (isEvent(data, "message-sent", "message-held")) {
      this.isAwaited = (next) => isEvent(next.data, "message-delivered") && next.data.number === data.number;
    } else {
      this.isAwaited = () => false;
      this.reactingHost = host;
      this.watchStep(event);
    }
  }

  private watchStep(event: number): void {
    if (this.hasStopped || this.steps.size >= MAX_STEPS) return;
    this.steps.add(event);
    this.breakpoints.set();
  }

  /** Prints and returns where the debugger stops. Returns undefined if it has stopped before. */
  private takeStop(id: "break-at-call" | "break-at-reaction", place: CallPlace | undefined): string | undefined {
    if (this.hasStopped || place === undefined) return undefined;
    this.hasStopped = true;
    const host = this.reactingHost ?? this.records[this.row]?.host ?? "";
    const line = this.err.say(id, { row: String(this.row), host, place: placeText(place) });
    this.err.write(`${line}\n`);
    return line;
  }
}

function placeText({ file, line }: CallPlace): string {
  return `${file}:${line}`;
}
