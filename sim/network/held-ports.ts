import { MINUTE } from "../../host/time.ts";

/** TCP_TIMEWAIT_LEN of Linux, which no setting changes. */
const TIME_WAIT = MINUTE;

/** The local address of a connection, and whether it has SO_REUSEADDR and SO_REUSEPORT. */
export interface HeldPort {
  readonly ip: string;
  readonly port: number;
  readonly reusesAddress: boolean;
  readonly reusesPort: boolean;
}

export interface PortHolder {
  readonly heldPort: HeldPort;
  /** Whether the connection would enter TIME_WAIT if it were closed now. */
  readonly entersTimeWait: boolean;
}

/** The ports that the accepted connections of a machine occupy, while they are open and in TIME_WAIT. */
export class HeldPorts {
  private readonly clock: { readonly now: number };
  private readonly open = new Set<PortHolder>();
  /** Of the connections with the same address and options, only the latest matters. */
  private readonly waiting = new Map<string, HeldPort & { readonly deadline: number }>();

  constructor(clock: HeldPorts["clock"]) {
    this.clock = clock;
  }

  list(): HeldPort[] {
    const waiting = [...this.waiting.values()].filter(({ deadline }) => deadline > this.clock.now);
    return [...waiting, ...[...this.open].map(({ heldPort }) => heldPort)];
  }

  add(holder: PortHolder): void {
    this.open.add(holder);
  }

  close(holder: PortHolder): void {
    if (!this.open.delete(holder) || !holder.entersTimeWait) return;
    const { heldPort } = holder;
    this.waiting.set(JSON.stringify(heldPort), { ...heldPort, deadline: this.clock.now + TIME_WAIT });
  }

  /** Call when the process has ended. */
  closeAll(): void {
    for (const holder of this.open) this.close(holder);
  }

  /** Call when the machine has lost power. */
  clear(): void {
    this.open.clear();
    this.waiting.clear();
  }
}
