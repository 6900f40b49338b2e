/** The answer of the worker in the browser. */
export interface BrowserAnswer {
  /** Violations of the drain's contract. */
  readonly faults: readonly string[];
  /** Trivial steps per second. */
  readonly stepsPerSecond: number;
  /** A line for each run of the sample. */
  readonly runs: readonly string[];
}
