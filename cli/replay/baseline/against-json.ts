import { describeFault } from "../../../explain/describe-fault.ts";
import { render, type Language } from "../../../messages/render.ts";
import type { Contrast } from "../../../explain/baseline/contrast.ts";
import { textOfLine, type Line } from "../../../explain/baseline/describe-acts.ts";
import { hunksOf } from "./changed-lines.ts";
import type { Against } from "./run-baseline.ts";

/** Returns the field `against` of `faultline replay --json`, which docs/json.md describes. */
export function againstJson(against: Against, language: Language): object {
  const { twin, plan, result, reason = null, search, trouble, comparison, missed = [], patch } = against;
  const { first, decision, unreached, parting, unshared, after = [] } = comparison ?? {};
  const lineJson = (line: Line): object => ({ time: line.time, host: line.host, text: textOfLine(line, language) });
  const contrastJson = ({ host, before, sides: [own, other] }: Contrast): object => ({
    host,
    time: own.time,
    before: before.map(lineJson),
    own: own.lines.map(lineJson),
    twin: other.lines.map(lineJson),
    baselineTime: other.time,
  });
  return {
    name: twin.name,
    kind: twin.is,
    commit: twin.is === "commit" ? twin.commit.hash : null,
    result,
    reason,
    missedFaults: missed.flatMap((at) => plan.faults[at] ?? []).map((fault) => describeFault(fault, language)),
    search:
      search === undefined
        ? null
        : {
            firstBad: search.bad?.hash ?? null,
            comparedWith: search.good.hash,
            skipped: search.skipped.map(({ hash, reason: why, isSuspect }) => ({
              commit: hash,
              reason: why,
              suspect: isSuspect,
            })),
          },
    difference:
      first === undefined ? null : { ...contrastJson(first), basis: first.basis, inCausalPast: first.isInPast },
    decision: decision === undefined ? null : contrastJson(decision),
    unreached: unreached === undefined ? null : lineJson(unreached),
    parting: parting === undefined ? null : contrastJson(parting),
    unshared: unshared === undefined ? null : { ...lineJson(unshared), in: unshared.side === 0 ? "own" : "twin" },
    unrecorded: against.unrecorded ?? null,
    memory: against.memory ?? null,
    after: after.map(lineJson),
    violation: trouble === undefined ? null : { time: trouble.time, text: render(trouble.message, language) },
    changedFiles: patch === undefined ? null : [...new Set(hunksOf(patch).map(({ file }) => file))],
  };
}
