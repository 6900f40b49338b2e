import type { Message } from "../../host/text/message.ts";
import { isMessageId } from "../../messages/english.ts";

/** Maps error codes to an equivalent code, so that both share one text. */
const SAME_AS = new Map([
  ["no-answer", "timeout"],
  ["not-leader", "no-leader"],
  ["not-primary", "no-leader"],
  ["no-primary", "no-leader"],
  ["replication-timeout", "unconfirmed"],
  ["starting", "not-ready"],
  ["synchronising", "not-ready"],
  ["no-data", "not-ready"],
  ["not-consistent", "not-ready"],
  ["primary-starting", "not-ready"],
  ["too-stale", "not-fresh"],
  ["promotion-under-way", "overtaken"],
  ["table-stale", "table-missing"],
  ["leads-already", "already-primary"],
  ["no-member", "not-owner"],
  ["no-such-group", "not-owner"],
]);

/** Says in a sentence why a request or an operator's step failed with an error code. */
export function reasonOf(code: string): Message {
  const id = `playground-code-${SAME_AS.get(code) ?? code}`;
  return { id: isMessageId(id) ? id : "playground-refused", params: { code } };
}
