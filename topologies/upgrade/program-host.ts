import type { Host, StopSignal } from "../../host/host.ts";
import { ForwardingHost } from "../serving/forwarding-host.ts";

/**
 * The host for one of a node's programs. It can stop that program cleanly while the node continues with another one.
 */
export class ProgramHost extends ForwardingHost {
  private readonly ending: StopSignal;
  private ended = false;
  private resolveEnd: () => void = () => undefined;

  constructor(host: Host) {
    super(host);
    const whenEnded = new Promise<void>((resolve) => {
      this.resolveEnd = resolve;
    });
    const isRequested = (): boolean => this.ended || host.stop.requested;
    this.ending = {
      get requested() {
        return isRequested();
      },
      whenRequested: Promise.race([whenEnded, host.stop.whenRequested]),
    };
  }

  /** Asks the program to stop. */
  end(): void {
    this.ended = true;
    this.resolveEnd();
  }

  override get stop(): StopSignal {
    return this.ending;
  }
}
