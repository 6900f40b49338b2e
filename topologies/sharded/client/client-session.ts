import type { Origin } from "../command.ts";

/** A client's session with all groups: numbers its commands, and tracks which ones are still open. */
export class ClientSession {
  readonly id: number;
  private sequence = 0;
  private readonly open = new Set<number>();

  constructor(id: number) {
    this.id = id;
  }

  /** Begins a command. It stays open until {@link end}. */
  begin(): Origin {
    const sequence = ++this.sequence;
    this.open.add(sequence);
    return { session: this.id, sequence, received: Math.min(...this.open) };
  }

  /**
   * Closes a command. The client will ask about neither the command nor its locks again, so groups may forget its
   * result.
   */
  end({ sequence }: Pick<Origin, "sequence">): void {
    this.open.delete(sequence);
  }
}
