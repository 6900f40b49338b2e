import { isFileSystemError } from "../../host/file-system-error.ts";
import type { FileSystem } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import { MINUTE } from "../../host/time.ts";
import { CallError } from "./abi.ts";
import { MAX_PRINTED, MEBIBYTE, ProgramStopped } from "./limits.ts";
import { OpenFiles } from "./open-files.ts";
import type { ProgramThread } from "./program-thread.ts";
import type { Call, Command, Result } from "./turns.ts";

export type Ending = Extract<Call, { kind: "ended" }>;

interface Listener {
  readonly stdout: (line: string) => void;
  readonly stderr: (line: string) => void;
  readonly wroteFile?: () => void;
}

/** A program may ask to sleep for centuries, which a timer cannot hold. It goes back to sleep if it wakes early. */
const LONGEST_SLEEP = 60 * MINUTE;

/** The errors that come from the state of a disk, and not from a wrong call. */
const DISK_ERRORS = ["EIO", "ENOSPC", "EROFS", "ENODEV", "ENXIO", "ESTALE", "ETIMEDOUT"];

/** A WASI program on a simulated host, whose files, clocks and random numbers it gets. */
export class WasiProcess {
  /** Whether the disk has failed a call, or has written less than the program asked for. */
  hasMetDiskError = false;
  isWaitingForDisk = false;
  private readonly host: Host;
  private readonly files: OpenFiles;
  private readonly listener: Listener;
  private readonly unfinished = { stdout: "", stderr: "" };
  private stdin = "";
  private onInput: (() => void) | undefined;

  constructor(host: Host, fs: FileSystem, listener: Listener) {
    this.host = host;
    this.files = new OpenFiles(fs, host.random("order of listings"), host.incarnation === 1);
    this.listener = listener;
  }

  writeLine(line: string): void {
    this.stdin += `${line}\n`;
    this.onInput?.();
  }

  /** Runs the program to its end. @throws ProgramStopped at a limit */
  async run(thread: ProgramThread, command: Command): Promise<Ending> {
    const { clock } = this.host;
    for (let result: Result = { start: command }; ;) {
      const reply = { monotonic: clock.monotonic(), wall: clock.wall(), stdin: this.stdin, ...result };
      this.stdin = "";
      const { call, stdout, stderr } = thread.resume(command.module, reply);
      if (call.kind === "stopped") throw new ProgramStopped(call.reason);
      this.emitLines("stderr", call.kind === "ended" ? `${stderr}\n` : stderr);
      this.emitLines("stdout", stdout);
      if (call.kind === "ended") return call;
      if (call.kind === "wait") result = await this.wait(call.until, call.forInput);
      else result = call.kind === "random" ? this.drawBytes(call.length) : await this.callFiles(call.method, call.args);
    }
  }

  private emitLines(stream: "stdout" | "stderr", text: string): void {
    if (text === "") return;
    const [first = "", ...others] = text.split("\n");
    const lines = [this.unfinished[stream] + first, ...others];
    this.unfinished[stream] = lines.pop() ?? "";
    if (this.unfinished[stream].length > MAX_PRINTED)
      throw new ProgramStopped(
        `printed a line of more than ${MAX_PRINTED / MEBIBYTE} MiB; end each message with a newline`,
      );
    for (const line of lines) if (line.trim() !== "") this.listener[stream](line);
  }

  private wait(until: number, forInput: boolean): Promise<Result> {
    const { clock } = this.host;
    return new Promise((resolve) => {
      const wake = (): void => {
        timer?.cancel();
        this.onInput = undefined;
        resolve({});
      };
      const duration = Math.min(Math.max(until - clock.monotonic(), 0), LONGEST_SLEEP);
      const timer = until === Infinity ? undefined : clock.timer(duration, wake);
      if (forInput) this.onInput = wake;
    });
  }

  private drawBytes(length: number): Result {
    const random = this.host.random("program");
    return { value: new Uint8Array(length).map(() => random.uint32()) };
  }

  private async callFiles(method: keyof OpenFiles, args: readonly unknown[]): Promise<Result> {
    if (method === "write") this.listener.wroteFile?.();
    const files = this.files as Record<keyof OpenFiles, (...args: never[]) => unknown>;
    this.isWaitingForDisk = true;
    try {
      const value = await files[method](...(args as never[]));
      this.hasMetDiskError ||= method === "write" && value !== (args[1] as Uint8Array).length;
      return { value };
    } catch (error) {
      if (!(error instanceof CallError || isFileSystemError(error))) throw error;
      this.hasMetDiskError ||= DISK_ERRORS.includes(error.code);
      return { error: error.code };
    } finally {
      this.isWaitingForDisk = false;
    }
  }
}
