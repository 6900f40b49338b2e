import { staleReads } from "../../checkers/staleness.ts";
import type { OperationScene } from "../../report/picture/scene.ts";
import { registerHistory } from "../../runs/judge/registers.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Take } from "./live-run.ts";
import { USER } from "./session-plan.ts";
import type { Act } from "./session.ts";

/** A client's request and its answer. */
export interface Request extends OperationScene {
  /** Whether it read a value whose replacement had been acknowledged before it began. */
  readonly isStale: boolean;
}

/** What came of the requests and the operator's steps of a run, including those that lie ahead. */
export interface Results {
  /** In order of invocation. */
  readonly requests: readonly Request[];
  readonly requestOf: ReadonlyMap<Act, Request | undefined>;
  /** The record with which an operator succeeds or is refused. */
  readonly replyTo: ReadonlyMap<Act, TraceRecord | undefined>;
}

export function resultsOf({ session, recording, film }: Take): Results {
  const stale = new Set(staleReads(registerHistory(recording.operations), 0).map(({ read }) => read.index));
  const requests = film.index.operations.map((operation, place) => ({ ...operation, isStale: stale.has(place) }));
  const own = requests.filter(({ host }) => host === USER);
  const replies = recording.records.filter(({ data }) => ["operator-done", "operator-refused"].includes(data.kind));
  return {
    requests,
    requestOf: new Map(session.acts.filter((act) => "key" in act).map((act, place) => [act, own[place]])),
    replyTo: new Map(
      session.acts
        .filter(({ kind }) => kind === "operate")
        .map((act, place) => [act, replies.find(({ host }) => host === `operator-${place + 1}`)]),
    ),
  };
}
