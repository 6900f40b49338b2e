/** The effect of a fault on some hosts. */
export interface Effect {
  readonly hosts: readonly string[];
  /** Whether it has made any difference so far: a partition that dropped no packet has not. */
  fired(): boolean;
  /** Undoes what can be undone: a machine starts again, a link carries packets again. Damaged data stays damaged. */
  end(): void;
  /** For a fault of the network: whether it lets nothing through on a link now. Has no side effects. */
  readonly blocks?: (from: string, to: string) => boolean;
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
