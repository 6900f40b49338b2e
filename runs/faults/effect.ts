import type { MessageFate } from "../../sim/network/message-fate.ts";
import type { Shutdown } from "./graceful-stop.ts";

/** The effect of a fault on some hosts. */
export interface Effect {
  readonly hosts: readonly string[];
  /** Whether it has made any difference so far: a partition that dropped no packet has not. */
  fired(): boolean;
  /** Undoes what can be undone: a machine starts again, a link carries packets again. Damaged data stays damaged. */
  end(): void;
  /** Whether it outlasts its planned time until it has made a difference, at most to the fault's `until`. */
  readonly lastsUntilFired?: boolean;
  /** For a graceful stop, which lasts at least until the process has ended. */
  readonly shutdown?: Shutdown;
  /** For a fault of the network: whether it lets nothing through on a link now. Has no side effects. */
  readonly blocks?: (from: string, to: string) => boolean;
  /** For a fault of single messages: those that it has hit so far. */
  readonly messages?: readonly TargetMessage[];
}

/** One message and its fate. */
export interface SingleMessage extends MessageFate {
  readonly from: string;
  readonly to: string;
  /** Its number among the messages of its kind on this link, counted from 1 at the start of the fault. */
  readonly nth: number;
}

/** A message that a fault has hit, and how a fault of its own can hit it again. */
export interface TargetMessage {
  readonly message: string;
  /** The number of its packet in the trace. */
  readonly packet: number;
  /** The true time at which that fault must begin. */
  readonly since: number;
  readonly only: SingleMessage;
}

/** A fault that cuts links, as a picture of the run sees it. */
export interface CutExhibit {
  readonly kind: "cut";
  readonly blocks: (from: string, to: string) => boolean;
  readonly isOver: () => boolean;
}

/**
 * Creates an effect on a host. It counts as fired if a counter rises before it ends.
 *
 * @param begin begins the effect, and returns the function that ends it
 */
export function countedEffect(host: string, count: () => number, begin: () => () => void): Effect {
  const before = count();
  const end = begin();
  let after: number | undefined;
  return {
    hosts: [host],
    fired: () => (after ?? count()) > before,
    end() {
      after ??= count();
      end();
    },
  };
}
