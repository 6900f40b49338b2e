import type { Message } from "../host/text/message.ts";
import { shareOf, type Cause, type TriedMoment } from "../runs/cause.ts";
import { formatMoment } from "../messages/format.ts";
import { checkedMessage } from "../messages/english.ts";

/** Above this share of failing reruns, the failure counts as inevitable. */
const SURE = 0.9;

/** If at least this share of the reruns from the start fails, the failure was likely from the beginning. */
const LIKELY = 0.5;

/** Says in one sentence when a failure was decided. */
export function describeCause({ curve: [first], turn }: Cause): Message {
  if (turn === undefined) {
    const share = first === undefined ? 0 : shareOf(first);
    if (share > SURE) return checkedMessage("cause-plan");
    if (first === undefined || share < LIKELY) return checkedMessage("cause-gradual");
    return checkedMessage("cause-likely", { share: percentOf(first) });
  }
  const [before, after] = turn;
  const params = { before: percentOf(before), after: percentOf(after), at: formatMoment(after.at) };
  return checkedMessage(shareOf(after) > SURE ? "cause-turn" : "cause-rise", params);
}

/** Returns the share of the reruns from this moment that fail, such as "95 %". */
export function percentOf(moment: TriedMoment): string {
  return `${Math.round(shareOf(moment) * 100)} %`;
}
