import type { Clock } from "../../host/clock.ts";
import type { FileSystem } from "../../host/file-system.ts";
import type { Host, Recorder, Statement, StopSignal, Task } from "../../host/host.ts";
import type { Network } from "../../host/network.ts";
import type { RandomStream } from "../../host/random.ts";
import type { TraceEvent } from "../../host/trace.ts";

/** Passes every call on to another host. Subclasses change what one program on a shared machine sees. */
export class ForwardingHost implements Host {
  protected readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  get name(): string {
    return this.host.name;
  }

  get incarnation(): number {
    return this.host.incarnation;
  }

  get reboots(): number | undefined {
    return this.host.reboots;
  }

  get clock(): Clock {
    return this.host.clock;
  }

  get stop(): StopSignal {
    return this.host.stop;
  }

  get net(): Network {
    return this.host.net;
  }

  get recorder(): Recorder | undefined {
    return this.host.recorder;
  }

  cpu(nanoseconds: number, work?: "request"): Promise<void> {
    return this.host.cpu(nanoseconds, work);
  }

  random(purpose: string): RandomStream {
    return this.host.random(purpose);
  }

  fs(mount: string): FileSystem {
    return this.host.fs(mount);
  }

  spawn(name: string, run: () => Promise<void>): Task {
    return this.host.spawn(name, run);
  }

  fatal(error: unknown): void {
    this.host.fatal(error);
  }

  witness(statement: Statement, root?: string, group?: number): void {
    this.host.witness?.(statement, root, group);
  }

  trace(event: TraceEvent): void {
    this.host.trace(event);
  }
}
