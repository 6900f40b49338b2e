import type { Host } from "../../../../host/host.ts";
import type { Secrets } from "../../../../host/text/secrets.ts";
import type { Duration, MonotonicTime } from "../../../../host/time.ts";
import type { ClientMachine } from "../../../../topologies/definition/compiled-program.ts";
import type { CommonEvent } from "../../../../topologies/definition/events.ts";
import { ProgramStopped, type Launcher, type ProgramArguments, type ProgramProcess } from "../../../program.ts";
import { excerpt } from "../../maelstrom/protocol.ts";
import { ProgramLog } from "../../program-log.ts";
import { parseLine, type RequestLine } from "./client-lines.ts";
import { ProcessNetwork } from "./process-network.ts";
import type { ProgramCall } from "./program-call.ts";

const MAX_NOTE_LENGTH = 1_000;

/** What the processes of one machine are started with. */
export interface ProcessSetting {
  readonly machine: ClientMachine;
  /** The host of the machine's clients, which outlives the processes. */
  readonly host: Host;
  readonly launcher: Launcher;
  readonly name: string;
  readonly secrets: Secrets;
  readonly createArguments: () => ProgramArguments;
  /** Called when a process has printed a result or has ended. */
  readonly onChange: (process: ClientProcess) => void;
  /** Ends the run without a verdict. `deed` follows the name of the program. */
  readonly stopRun: (userAction: string) => void;
}

/** One process of a client program. It has at most one operation at a time. */
export class ClientProcess {
  readonly slot: string;
  readonly startedAt: MonotonicTime;
  /** The operation whose result it has yet to print. Its client may have given up. */
  call: ProgramCall | undefined;
  /** When it got its latest operation. */
  askedAt: MonotonicTime;
  /** When it got the first of the operations for which it has had only errors and refusals since. */
  failingSince: MonotonicTime | undefined;
  /** Whether it has printed a line that ends an operation. */
  hasAnswered = false;
  /** Whether one of those was neither an error nor `unavailable`. */
  hasReachedServer = false;
  hasEnded = false;
  private readonly setting: ProcessSetting;
  private readonly network: ProcessNetwork;
  private readonly process: ProgramProcess;
  private readonly log: ProgramLog;
  private readonly endProcess: () => void;

  constructor(setting: ProcessSetting, slot: string) {
    const { machine, launcher } = setting;
    const { host, end } = machine.startProcess(() => this.end("was killed"));
    this.setting = setting;
    this.slot = slot;
    this.startedAt = host.clock.monotonic();
    this.askedAt = this.startedAt;
    this.endProcess = end;
    this.network = new ProcessNetwork(host);
    this.log = new ProgramLog(host, undefined, setting.secrets);
    this.process = launcher.createProcess(
      this.network.host,
      {
        stdout: (line) => this.takeOutput(line),
        stderr: (line) => this.log.add(line, "stderr"),
        refused: (feature) => void this.log.refused.add(feature),
      },
      slot,
    );
    host.recorder?.trace({ kind: "program-started", program: setting.name } satisfies CommonEvent);
    host.spawn("client program", () => this.run());
  }

  ask(line: RequestLine, pauses: readonly Duration[], call: ProgramCall): void {
    this.call = call;
    call.wasAsked = true;
    this.askedAt = this.setting.host.clock.monotonic();
    this.network.reset(pauses);
    this.process.writeInput(`${JSON.stringify(line)}\n`);
  }

  /** @param words say why. They follow "the program" */
  end(words: string): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.endProcess();
    if (this.call?.hasTimedOut === false) this.call.takeEnd(words, this.network);
    this.call = undefined;
    this.setting.onChange(this);
  }

  private async run(): Promise<void> {
    const { log, process, setting } = this;
    try {
      const given = setting.createArguments();
      setting.secrets.addFrom(given);
      const ending = await process.run(given);
      this.end(log.reportEnd(ending) + (this.hasAnswered ? "" : log.describeRefusals()));
    } catch (error) {
      if (!(error instanceof ProgramStopped)) throw error;
      setting.stopRun(error.message + (error.frames === undefined ? "" : log.describeStop(error.frames)));
    }
  }

  private takeOutput(line: string): void {
    const { call } = this;
    const parsed = parseLine(line, call === undefined ? [] : [call.id]);
    if ("note" in parsed) return this.takeNote(parsed.note);
    const printed = parsed.answer;
    const hasFailed = "error" in printed || "unavailable" in printed;
    this.failingSince = hasFailed ? (this.failingSince ?? this.askedAt) : undefined;
    this.hasReachedServer ||= !hasFailed;
    this.hasAnswered = true;
    this.call = undefined;
    if (call?.hasTimedOut === false) call.takeLine(printed, this.network);
    this.network.reset();
    this.setting.onChange(this);
  }

  private takeNote(note: string): void {
    // A story gives a note to the operation that its client has open, which is another one after a timeout.
    if (this.call?.hasTimedOut !== false) return this.log.add(note, "stdout");
    this.call.takeNote(note);
    const text = excerpt(note.replaceAll(/\s+/g, " "), MAX_NOTE_LENGTH);
    this.setting.host.recorder?.trace({ kind: "client-note", text } satisfies CommonEvent);
  }
}
