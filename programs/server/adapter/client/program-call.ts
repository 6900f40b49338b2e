import { CLIENT_ERROR, CLIENT_EXITED } from "../../../../runs/clients/no-answer.ts";
import type { ClientReply } from "../../../../topologies/serving/protocol.ts";
import { uncertain } from "../../../../topologies/operations/refusal.ts";
import { ProgramStopped } from "../../../program.ts";
import { excerpt } from "../../maelstrom/protocol.ts";
import type { CallRecord } from "../call-record.ts";
import { quoteLine, type AnswerLine } from "./client-lines.ts";
import type { ProcessNetwork } from "./process-network.ts";

/** Returns the error that ends a run without a verdict, because of a mistake in the client program. */
export function blameClient(program: string, userAction: string): ProgramStopped {
  return new ProgramStopped(`cannot be tested: the client program ${program} ${userAction}`);
}

/** One operation of a client program. Its library reads the servers' replies, so only the program's own words are known. */
export class ProgramCall implements CallRecord {
  /** The id in the line that the program reads. */
  readonly id: number;
  readonly hasSent = true;
  readonly hasOnlyErrors = false;
  readonly hasAnswer = true;
  readonly hasConflict = false;
  readonly serverError = undefined;
  /** Undefined while the outcome is unknown. */
  result: object | undefined;
  /** The machine from which the program has last had data before its answer. */
  server: string | undefined;
  /** What stories quote about an operation that has not succeeded. */
  problem: { readonly kind: "program-reported-error" | "program-ended-early"; readonly text: string } | undefined;
  /** Whether the program has printed an error or has ended, although its servers gave it no visible reason. */
  isOwnError = false;
  /** Whether a process has got the operation. None does while the program waits for its next start. */
  wasAsked = false;
  private readonly program: string;
  private note: string | undefined;
  /** What the program has printed, or why it has printed nothing. */
  private answer = "";
  private code = "";

  constructor(program: string, id: number) {
    this.id = id;
    this.program = program;
  }

  /** Whether the client has stopped waiting before the program printed a result or an error. */
  get hasTimedOut(): boolean {
    return this.code === "timeout";
  }

  get lastReply(): CallRecord["lastReply"] {
    return this.result === undefined ? "missing" : "other";
  }

  takeNote(text: string): void {
    this.note = excerpt(text, 160);
  }

  takeLine(line: AnswerLine, { lastSender, explainsError }: ProcessNetwork): void {
    this.server = lastSender;
    this.isOwnError = "error" in line && !explainsError;
    this.answer = `it printed ${quoteLine(line)}`;
    if ("error" in line) this.code = CLIENT_ERROR;
    else this.result = line;
    const [text] = Object.values(line);
    if (typeof text === "string" && !("ok" in line))
      this.problem = { kind: "program-reported-error", text: excerpt(text) };
  }

  /** @param words follow "the program", such as "ended with status 1" */
  takeEnd(words: string, { explainsError }: ProcessNetwork): void {
    this.isOwnError = !explainsError;
    this.code = CLIENT_EXITED;
    this.answer = `it ${words}`;
    this.problem = { kind: "program-ended-early", text: this.answer };
  }

  /** @param words a clause about the program */
  giveUp(words: string): void {
    this.code = "timeout";
    this.answer = words;
  }

  hasReceived(): boolean {
    return false;
  }

  describe(): string {
    return this.note === undefined ? this.answer : `after the note “${this.note}”, ${this.answer}`;
  }

  replyUnclassified(): ClientReply {
    return uncertain(this.code, this.answer);
  }

  blame(op: string, userAction: string): Error {
    const remedy = this.hasTimedOut
      ? "; print one line for each operation and flush it, or raise the 'timeout' of 'clientProgram'"
      : "";
    return blameClient(this.program, `got a '${op}', and ${userAction}${remedy}`);
  }
}
