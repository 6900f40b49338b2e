import type { Host } from "../../../../host/host.ts";
import type { CommonEvent } from "../../../../topologies/definition/events.ts";
import type { ClientReply } from "../../../../topologies/serving/protocol.ts";
import { uncertain } from "../../../../topologies/operations/refusal.ts";
import { ProgramStopped } from "../../../program.ts";
import type { CallRecord } from "../call-record.ts";
import { parseLine, quoteLine, type AnswerLine } from "../client/client-lines.ts";
import type { StandardStreams } from "./standard-streams.ts";

/** One operation that a program has read as a line of JSON. */
export class LineCall implements CallRecord {
  readonly hasSent = true;
  readonly hasOnlyErrors = false;
  readonly hasAnswer = true;
  readonly hasConflict = false;
  readonly serverError = undefined;
  readonly id: number;
  request = "";
  answer: AnswerLine | undefined;

  constructor(id: number) {
    this.id = id;
  }

  get lastReply(): CallRecord["lastReply"] {
    return this.answer === undefined ? "missing" : "other";
  }

  hasReceived(): boolean {
    return false;
  }

  describe(): string {
    return `${this.request} → ${this.answer === undefined ? "no reply yet" : quoteLine(this.answer)}`;
  }

  replyUnclassified(): ClientReply {
    return uncertain("unclassified", this.answer !== undefined && "error" in this.answer ? this.answer.error : "");
  }

  blame(op: string, userAction: string): Error {
    return new ProgramStopped(`got a '${op}', and ${userAction}`);
  }
}

/** Passes operations to one process in the lines of a client program, and finds the result of each. */
export class OperationLines {
  private readonly host: Host;
  private readonly streams: StandardStreams;
  /** Takes the result of each operation that the program has got, by its id. */
  private readonly open = new Map<number, (answer: AnswerLine) => void>();
  /** A program that repeats the ids may answer in any order, so it gets the operations of several clients at once. */
  private repeatsIds = false;

  constructor(host: Host, streams: StandardStreams) {
    this.host = host;
    this.streams = streams;
  }

  /** Returns the result, or undefined if the program has printed an error. */
  perform(call: LineCall, operation: { readonly op: string }): Promise<object | undefined> {
    return this.streams.takeTurn(async (endTurn) => {
      const { id } = call;
      const about = { callId: id, request: `${operation.op} ${id}` };
      call.request = quoteLine(operation);
      this.host.recorder?.trace({ kind: "server-asked", ...about, text: call.request } satisfies CommonEvent);
      this.streams.write(`${JSON.stringify({ id, operation })}\n`);
      if (this.repeatsIds) endTurn();
      const answer = await new Promise<AnswerLine>((resolve) => void this.open.set(id, resolve));
      call.answer = answer;
      this.host.recorder?.trace({ kind: "server-replied", ...about, text: quoteLine(answer) } satisfies CommonEvent);
      return "error" in answer ? undefined : answer;
    });
  }

  /** Takes a line of output, and returns its text if it is a note. @throws ProgramStopped if it is no result either */
  takeLine(line: string): string | undefined {
    const parsed = parseLine(line, [...this.open.keys()]);
    if ("note" in parsed) return parsed.note;
    this.repeatsIds ||= parsed.hasId;
    this.open.get(parsed.id)?.(parsed.answer);
    this.open.delete(parsed.id);
    return undefined;
  }
}
