/** An adapter follows redirects, so the node that a client has asked need not be the one whose server answered. */
import { messageOf } from "../wording/record-message.ts";
import { storyMessage, type Clue, type Trail } from "./clues.ts";
import { is, recordsIn, type RecordOf, type StoryRecord } from "../facts/events.ts";
import type { ToldRun } from "./told-run.ts";

/** Finds the record that names the server behind a client's answer; undefined if the asked node answered itself. */
export function findRelay(
  run: Pick<ToldRun, "trace" | "operations">,
  answer: StoryRecord | undefined,
): RecordOf<"answer-relayed"> | undefined {
  if (answer === undefined || !is(answer, "client-answered")) return undefined;
  const result = findAdapterResult(run, answer);
  if (result === undefined) return undefined;
  return recordsIn(run, result.time, result.time)
    .filter((record) => is(record, "answer-relayed"))
    .find(({ data }) => data.callId === result.data.callId);
}

/**
 * Finds the record with the server's own reply behind the end of a client's operation. A node may answer several clients
 * in one step. It may also answer a request that this client has given up; the trace does not tell those two apart, so
 * the result is undefined if they differ.
 */
export function findAdapterResult(
  run: Pick<ToldRun, "trace" | "operations">,
  end: StoryRecord | undefined,
): RecordOf<"adapter-returned" | "adapter-undecided"> | undefined {
  if (end === undefined || !is(end, "client-answered", "client-refused")) return undefined;
  const results = listBeforeReply(run, end)
    .filter((record) => is(record, "adapter-returned", "adapter-undecided"))
    .filter(({ data }) => data.client === end.host);
  const last = results.at(-1);
  return results.every(({ data }) => data.exchange === last?.data.exchange) ? last : undefined;
}

/** Returns what the asked node has traced during an operation, in the steps in which it replied to that client. */
function listBeforeReply(run: Pick<ToldRun, "trace" | "operations">, end: StoryRecord): StoryRecord[] {
  const { time, data } = end;
  const operation = run.operations.find(
    ({ process, completed, returned }) => process === data.process && (returned?.time ?? completed) === time,
  );
  if (operation === undefined) return [];
  const own = recordsIn(run, operation.invoked, time).filter(({ host }) => host === operation.node);
  const replies = own.filter(
    (record) =>
      is(record, "message-sent") &&
      record.data.to === end.host &&
      (record.data.outcome === "ok") === (operation.outcome === "ok"),
  );
  return own.filter(({ event }) => replies.some((reply) => reply.event === event));
}

/** Makes the answers and the symptom of a trail name the nodes whose servers answered. */
export function nameAnsweringNodes(run: ToldRun, trail: Trail): Trail {
  const { seen } = trail;
  const relay = findRelay(run, run.trace.records[Number(seen?.params["answerRecord"])]);
  return {
    ...trail,
    clues: trail.clues.map((clue) => nameAnsweringNode(run, clue)),
    seen: seen && relay ? { ...seen, params: { ...seen.params, host: relay.data.node } } : seen,
  };
}

function nameAnsweringNode(run: ToldRun, clue: Clue): Clue {
  const relay = findRelay(run, clue.record);
  if (relay === undefined || clue.message !== undefined) return clue;
  const { host, data } = clue.record;
  const event = messageOf({ ...data, node: relay.data.node });
  return { ...clue, message: storyMessage("relayed", { host, asked: relay.host }, { event }) };
}
