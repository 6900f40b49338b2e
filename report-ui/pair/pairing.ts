import { Film } from "../../report/picture/film.ts";
import { indexOf } from "../../report/picture/run-index.ts";
import type { OperationScene } from "../../report/picture/scene.ts";
import { decisiveStep } from "../../report/story/story.ts";
import { firstDifference } from "../../report/timeline/first-difference.ts";
import { traceOfCall } from "../../runs/judge/operation-trace.ts";
import { VERIFIER } from "../../runs/machine-names.ts";
import type { Recording } from "../engine-room/messages.ts";
import { focusOf, operationOf } from "../story/steps.ts";

/** What one of two runs shows. */
export interface Side {
  readonly film: Film;
  readonly moment: number;
  /** Undefined if the runs are shown at the same time instead, or if the client never came to the operation. */
  readonly operation: OperationScene | undefined;
}

export interface Pairing {
  /** What decided the moment. */
  readonly by: "operation" | "time" | "difference" | "nothing";
  readonly sides: readonly Side[];
}

/** Finds where two runs are worth comparing: at the finding or harm of one of them, or else where clients first saw a difference. */
export function pairingOf(runs: readonly [Recording, Recording]): Pairing {
  const isHarmed = ({ story }: Recording): boolean => (story?.finding ?? story?.harm) !== undefined;
  const [lead, other] = !isHarmed(runs[0]) && isHarmed(runs[1]) ? [runs[1], runs[0]] : runs;
  const story = isHarmed(lead) ? lead.story : undefined;
  const [own = [], others = []] = [lead, other].map((run) => indexOf(run).operations);
  const difference = story === undefined ? firstDifference(lead.operations, other.operations) : undefined;
  const differing = difference?.one && traceOfCall(difference.one, lead.records)?.index;
  const operation = story === undefined ? own.find(({ invoked }) => invoked === differing) : operationOf(lead);
  const counterpart = operation && counterpartOf(operation, own, others);
  const last = lead.records.length - 1;
  const moment = operation?.answered ?? decisiveStep(story)?.record ?? last;
  const time = story === undefined && operation === undefined ? Infinity : (lead.records[moment]?.time ?? 0);
  const sides = runs.map((run): Side => {
    const shown = run === lead ? operation : counterpart;
    const told = story && focusOf(lead, run);
    const machines = [
      ...(told?.machines ?? run.machines.nodes),
      ...(shown === undefined ? [] : [shown.host, shown.node ?? ""]),
    ];
    const film = new Film(run, { machines, keys: told?.keys ?? operation?.key.split(" ") });
    const then =
      run === lead
        ? moment
        : (shown?.answered ??
          Math.max(
            0,
            run.records.findLastIndex((record) => record.time <= time),
          ));
    return { film, moment: then, operation: shown };
  });
  if (story !== undefined) return { by: counterpart === undefined ? "time" : "operation", sides };
  return { by: difference === undefined ? "nothing" : "difference", sides };
}

/** Returns the same step of the same client in another run of the plan; undefined if the client never came to it. */
function counterpartOf(
  operation: OperationScene,
  own: readonly OperationScene[],
  others: readonly OperationScene[],
): OperationScene | undefined {
  const isAlike = ({ host, op, key }: OperationScene): boolean =>
    host === operation.host && op === operation.op && key === operation.key;
  const [mine, theirs] = [own.filter(isAlike), others.filter(isAlike)];
  // The verifier repeats a read until it is answered, so it is its last reads that correspond.
  return operation.host === VERIFIER && operation === mine.at(-1) ? theirs.at(-1) : theirs[mine.indexOf(operation)];
}
