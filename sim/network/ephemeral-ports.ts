export const FIRST_EPHEMERAL = 49_152;
export const LAST_PORT = 65_535;

/** Hands out the ports of sockets that choose none. A port comes again only after all others. */
export class EphemeralPorts {
  next: number;
  /** Whether the next port may have been handed out before. */
  hasWrapped = false;

  constructor(next = FIRST_EPHEMERAL) {
    this.next = next;
  }

  take(isTaken: (port: number) => boolean): number {
    for (let tries = FIRST_EPHEMERAL; tries <= LAST_PORT; tries++) {
      const port = this.next;
      this.next = port === LAST_PORT ? FIRST_EPHEMERAL : port + 1;
      this.hasWrapped ||= port === LAST_PORT;
      if (!isTaken(port)) return port;
    }
    return FIRST_EPHEMERAL;
  }
}
