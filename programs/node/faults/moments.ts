import type { Moment } from "../api.ts";

export const MOMENTS: readonly Moment[] = ["file", "receive", "send"];

/** A moment in the life of a program that somebody waits for. */
export interface Aim {
  readonly node: string;
  readonly moment: Moment;
  /** Which of these moments it is, counted from 1. */
  readonly count: number;
  /** Only moments count whose description this accepts. */
  readonly matches?: ((text: string) => boolean) | undefined;
}

interface Waiter {
  readonly aim: Aim;
  readonly act: (text: string) => void;
  left: number;
}

/**
 * Tells those who wait that a program has changed a file, received or sent. The windows in which a fault does harm
 * begin at such moments, and are too short to be hit by chance.
 */
export class Moments {
  /** Whether messages must be described, which takes time. */
  needsTexts = false;
  private readonly waiters = new Set<Waiter>();

  /**
   * @param act is called in the middle of the program's call, with a description of the moment
   * @returns a function that ends the wait, and says whether it was still going on
   */
  wait(aim: Aim, act: (text: string) => void): () => boolean {
    const waiter = { aim, act, left: aim.count };
    this.waiters.add(waiter);
    return () => this.waiters.delete(waiter);
  }

  reach(node: string, moment: Moment, describe: () => string): void {
    for (const waiter of [...this.waiters]) {
      const { aim, act } = waiter;
      if (aim.node !== node || aim.moment !== moment || aim.matches?.(describe()) === false) continue;
      if (--waiter.left === 0 && this.waiters.delete(waiter)) act(describe());
    }
  }
}
