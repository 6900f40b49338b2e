import type { Host } from "../../../host/host.ts";
import {
  MAX_ASSERTIONS,
  type Assertion,
  type AssertionOutcome,
  type AssertionsOfRun,
} from "../../../topologies/definition/assertion.ts";
import { trace } from "../../../topologies/definition/events.ts";
import { MEBIBYTE } from "../../process/limits.ts";
import { ASSERTION_FILE, ProgramStopped, type ProgramArguments } from "../../program.ts";
import { OUTPUT_VARIABLE, parseRecord, type AssertionRecord } from "./parse-record.ts";
import { RecordSplitter } from "./record-splitter.ts";

const MAX_RECORD_LENGTH = MEBIBYTE;

/**
 * Points a program's SDK to the file that Faultline reads. An adapter's own path is replaced, because nobody would read
 * that file. The SDKs write nothing if the variable is empty, so an adapter can still turn them off.
 */
export function withAssertionFile(given: ProgramArguments): ProgramArguments {
  if (given.env[OUTPUT_VARIABLE] === "") return given;
  return { ...given, env: { ...given.env, [OUTPUT_VARIABLE]: ASSERTION_FILE } };
}

/** Collects what all processes of one run report about their assertions. */
export class RunAssertions {
  firstBroken: Assertion | undefined;
  private readonly outcomes = new Map<string, AssertionOutcome>();
  /** The stream of each node's latest process. A crash may rightly have cut off the record of an earlier one. */
  private readonly streams = new Map<string, RecordSplitter>();

  /**
   * Returns the function that takes what a new process writes. That function throws a ProgramStopped for a malformed
   * record, and at a limit.
   *
   * @param isOldBuild whether only broken assertions count. What an old build reaches says nothing about the new one.
   */
  openStream(host: Host, isOldBuild: boolean): (bytes: Uint8Array) => void {
    const splitter = new RecordSplitter();
    this.streams.set(host.name, splitter);
    return (bytes) => {
      for (const text of splitter.split(bytes)) {
        const record = parseRecord(text);
        if (record !== undefined && (!isOldBuild || record.outcome === "broken")) this.add(record, host);
      }
      if (splitter.unfinished.length > MAX_RECORD_LENGTH)
        throw new ProgramStopped(`wrote a line of more than 1 MiB to ${OUTPUT_VARIABLE}; shorten its details`);
    };
  }

  summarize(): AssertionsOfRun {
    const unfinishedOn = [...this.streams].find(([, { unfinished }]) => unfinished !== "")?.[0];
    return { outcomes: [...this.outcomes.values()], unfinishedOn };
  }

  private add({ assertion, outcome, details }: AssertionRecord, host: Host): void {
    const key = `${assertion.type} ${assertion.id}`;
    const known = this.outcomes.get(key) ?? { assertion, isReached: false, hasHeld: false, hasBroken: false };
    // Only the first time is traced, so that a program which reports every evaluation cannot fill the trace.
    if (outcome === "broken" && !known.hasBroken) {
      this.firstBroken ??= assertion;
      const { id, message, line: lineNumber, ...rest } = assertion;
      trace(host, {
        kind: "program-assertion-broken",
        assertion: id,
        statement: message,
        lineNumber,
        ...rest,
        details,
      });
    }
    this.outcomes.set(key, {
      assertion: known.assertion,
      isReached: known.isReached || outcome !== "declared",
      hasHeld: known.hasHeld || outcome === "held",
      hasBroken: known.hasBroken || outcome === "broken",
    });
    if (this.outcomes.size > MAX_ASSERTIONS)
      throw new ProgramStopped(
        `reported more than ${MAX_ASSERTIONS} different assertions; move values from their messages to their details`,
      );
  }
}
