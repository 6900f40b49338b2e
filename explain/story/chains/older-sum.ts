/**
 * Explains a lost increment in a design whose nodes send each other a counter's new sum instead of the amount to add.
 * Example: node-1 adds 1 to 5 and sends 6; node-2 then also adds 1 to 5 and sends 6, although the sum should be 7.
 */
import { fieldsOf } from "../../../host/message-name.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { contentAt, receivedAt } from "../arrival.ts";
import { eventAt, stepAt, Weight, type CausalChain } from "../clues.ts";
import { listMentions } from "../replication/carriers.ts";
import { operationClue } from "../steps/value-clues.ts";
import type { ToldRun } from "../told-run.ts";

const MAX_HEARD = 2;
const VALUE_FIELD = /^(val|value|sum|total)$/i;

/** The last sum that a node has sent to all its peers while it served an operation. */
interface Proposal {
  readonly operation: RecordedOperation;
  readonly sent: StoryRecord;
  readonly sum: number;
}

/** Finds the first operation for which a node went on from a sum that lacks an acknowledged increment. */
export function explainOlderSum(run: ToldRun, read: RecordedOperation): CausalChain | undefined {
  const { key = "", workload } = read;
  const own = run.operations.filter((each) => each.workload === "counter" && each.key === key);
  const amounts = own.filter(({ readOnly }) => !readOnly).map(({ input }) => Number(input));
  if (workload !== "counter" || !amounts.every((amount) => amount > 0)) return undefined;
  const proposals = own
    .filter(({ outcome, completed }) => outcome === "ok" && completed <= read.completed)
    .flatMap((operation) => findProposal(run, operation, own) ?? []);
  const increments = proposals.filter(({ operation }) => !operation.readOnly);
  // The numbers may be the amounts themselves, or something else than this counter.
  const total = amounts.reduce((sum, amount) => sum + amount, 0);
  if (
    increments.every(({ sum, operation }) => sum === Number(operation.input)) ||
    proposals.some(({ sum }) => sum > total)
  )
    return undefined;
  const lacks = ({ operation, sent, sum }: Proposal, earlier: Proposal): boolean =>
    earlier.operation.completed <= operation.invoked
      ? sum < earlier.sum + (operation.readOnly ? 0 : Number(operation.input))
      : !operation.readOnly && earlier.sent.index < sent.index && sum === earlier.sum;
  for (const later of proposals) {
    const earlier = increments.findLast((each) => lacks(later, each));
    if (earlier !== undefined) return tellProposals(run, key, earlier, later);
  }
  return undefined;
}

function tellProposals(run: ToldRun, key: string, earlier: Proposal, later: Proposal): CausalChain {
  const { operation, sent } = later;
  const trigger = arrivalBehind(run.trace, sent);
  const heard = recordsIn(run, operation.invoked, sent.time)
    .filter((each) => each.host === sent.host && each.index < sent.index && isHeard(each))
    .filter((each) => run.machines.nodes.includes(String(each.data.from)))
    .filter((each) => each === trigger || findValue(run.contentOf(each)?.body) !== undefined)
    .slice(-MAX_HEARD);
  const old = heard.find((each) => each === trigger && sendingOf(run, each).time < operation.invoked);
  // The event names the message already.
  const content = { ...contentAt(run, sent), data: undefined };
  return {
    clues: [
      ...heard.map((each) => stepAt(each, Weight.FIRST, receivedAt(run, each))),
      stepAt(sent, Weight.FIRST, { kind: "message-content", event: eventAt(sent), content }),
      ...[earlier, later].flatMap((each) => operationClue(run, each.operation, Weight.FIRST)),
    ],
    why: {
      kind: "older-sum",
      host: sent.host,
      other: earlier.sent.host,
      key,
      sum: later.sum,
      otherSum: earlier.sum,
      isRead: operation.readOnly,
      sender: old && String(old.data.from),
      evidence: [earlier.sent.index, sent.index],
    },
    keys: [key],
  };
}

/** @param all the operations on the key. If a node serves two at once, nothing tells to which a message belongs. */
function findProposal(
  run: ToldRun,
  operation: RecordedOperation,
  all: readonly RecordedOperation[],
): Proposal | undefined {
  const { node, key = "", invoked, completed } = operation;
  const isRival = (each: RecordedOperation): boolean =>
    each !== operation && each.node === node && each.invoked < completed && invoked < (each.returned?.time ?? Infinity);
  if (all.some(isRival)) return undefined;
  const peers = run.machines.nodes.filter((each) => each !== node);
  const sums = recordsIn(run, invoked, completed).flatMap((sent) => {
    const content = sent.host === node && is(sent, "message-sent") ? run.contentOf(sent) : undefined;
    const isOfKey = content?.repeats === undefined && listMentions(content?.body, key).length > 0;
    const value = isOfKey && peers.includes(String(sent.data.to)) ? String(findValue(content?.body)) : "";
    return /^\d+$/.test(value) ? { operation, sent, sum: Number(value) } : [];
  });
  // A reply goes to one peer only, and belongs to that peer's operation.
  const goesToAll = ({ sent: { time }, sum }: Proposal): boolean =>
    peers.every((peer) =>
      sums.some((each) => each.sent.time === time && each.sent.data.to === peer && each.sum === sum),
    );
  const last = sums.findLast(goesToAll);
  return sums.find(({ sent, sum }) => sent.time === last?.sent.time && sum === last.sum);
}

/** Returns the outermost field of a message that is named like a value. */
function findValue(body: unknown): unknown {
  const fields = Object.entries(fieldsOf(body));
  const own = fields.find(([name, value]) => VALUE_FIELD.test(name) && (typeof value !== "object" || value === null));
  return own ? own[1] : fields.map(([, part]) => findValue(part)).find((value) => value !== undefined);
}
