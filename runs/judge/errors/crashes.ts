import { formerErrorOf, framesOfProgram } from "../../../host/program-crash.ts";
import { SECOND, type Duration } from "../../../host/time.ts";
import { describeError } from "../../../sim/failure.ts";
import type { NodeCrash } from "../../../sim/machine.ts";
import { guardOf } from "../../design-guard.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt } from "../findings.ts";

/** How long a node may go on accepting changes before it reacts to the failure of a background task. */
const REACTION: Duration = SECOND;

/** Finds the crashes of nodes that no disk error explains. */
export function findUnexplainedCrashes(evidence: Evidence): Finding[] {
  return evidence.crashes
    .filter((crash) => !isStopOnDiskError(crash, evidence))
    .map(({ host, time, task, error }) => {
      const finding = findingAt("node-crashed", host, time, { host, task, error: describeError(error) });
      // A built-in design has no guard. Its stacks would differ between the bundles for Node and for the browser.
      const frames = framesOfProgram(error) ?? guardOf(evidence.topology)?.listFrames(error) ?? [];
      const former = formerErrorOf(error);
      return {
        ...finding,
        ...(frames.length > 0 && { frames }),
        ...(former && { formerError: describeError(former) }),
      };
    });
}

/**
 * Whether a process got a disk error, and had not returned to work when it ended. No time limit can decide that, because
 * a store may keep an error of its background work until the next request.
 */
export function isStopOnDiskError(
  { host, time, diskErrorAt }: Pick<NodeCrash, "host" | "time" | "diskErrorAt">,
  { topology, groups, excuse, operations }: Evidence,
): boolean {
  if (diskErrorAt === undefined) return false;
  const { keepsRunning } = topology.faultModel.groups?.get(groups?.get(host) ?? "") ?? topology.faultModel;
  if (keepsRunning === true && excuse === "nothing") return false;
  return !operations.some(
    ({ node, readOnly, outcome, invoked, completed }) =>
      node === host && !readOnly && outcome === "ok" && invoked > diskErrorAt + REACTION && completed <= time,
  );
}
