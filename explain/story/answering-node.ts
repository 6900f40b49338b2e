/**
 * Finds the server that really answered a client, and quotes its reply. An adapter follows redirects, so a client may ask node-1 and get
 * the answer of node-2.
 */
import type { Clue, CausalChain } from "./clues.ts";
import type { FactOf, Reply } from "./fact.ts";
import { is, recordsIn, type RecordOf, type StoryRecord } from "../facts/events.ts";
import type { ToldRun } from "./told-run.ts";

/** Finds the record that names the server behind a client's answer; undefined if the asked node answered itself. */
function findRelay(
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

/** Returns the node on which a step happened, or whose program gave its answer. */
export function findNodeOf(run: ToldRun, at: StoryRecord): string | undefined {
  const { node } = (findRelay(run, at) ?? at).data;
  return run.machines.nodes.find((each) => each === at.host || each === node);
}

/** Makes the answers of a causal chain quote the replies of the servers, and name the nodes that gave them. */
export function quoteReplies(run: ToldRun, chain: CausalChain): CausalChain {
  const { seen, clues } = chain;
  const relay = findRelay(run, clues.find(({ wrong }) => wrong)?.record);
  const isOfAnswer = seen?.kind === "seen-stale" || seen?.kind === "seen-older";
  return {
    ...chain,
    clues: clues.map((clue) => quoteReply(run, clue)),
    seen: isOfAnswer && relay ? { ...seen, host: relay.data.node } : seen,
  };
}

export function quoteReply(run: ToldRun, clue: Clue): Clue {
  return { ...clue, fact: clue.fact ?? answerAt(run, clue.record) };
}

/** Returns what a client was told, and the reply from which the adapter has made that; undefined without such a reply. */
export function answerAt(run: Pick<ToldRun, "trace" | "operations">, end: StoryRecord): FactOf<"answer"> | undefined {
  const answer = { kind: "answer", host: end.host, data: end.data } as const;
  const problem = findClientProblem(run, end);
  if (problem !== undefined) return { ...answer, reply: problem };
  const exchange = findAdapterResult(run, end)?.data.exchange;
  if (exchange === undefined) return undefined;
  const relay = findRelay(run, end);
  if (relay === undefined) return { ...answer, reply: { kind: "reply", exchange } };
  const data = { ...end.data, node: relay.data.node } as StoryRecord["data"];
  return { ...answer, data, reply: { kind: "reply", exchange, asked: relay.host } };
}

/**
 * Finds the error or the end of a client program with which an operation has failed; undefined if there was none.
 *
 * @param end the last record of the operation. The problem is traced in the same step
 */
export function findClientProblem(run: Pick<ToldRun, "trace">, end: StoryRecord | undefined): Reply | undefined {
  if (end === undefined || !is(end, "client-refused")) return undefined;
  const { host, time, event, index, data } = end;
  const problem = recordsIn(run, time, time)
    .filter((record) => is(record, "program-reported-error", "program-ended-early"))
    .filter((record) => record.host === host && record.event === event && record.index < index)
    // A client traces a scan without a key.
    .findLast((record) => data.op === "scan" || record.data.key === data.key);
  return problem && { kind: "client-problem", problem: problem.data.kind, text: problem.data.text };
}
