import { ProgramStopped } from "../program.ts";

/** Thrown if a program prints what the protocol does not allow. */
export class MalformedOutput extends ProgramStopped {
  /** What the program did, without the advice for a program that does not know the protocol. */
  readonly userAction: string;
  /** The operation whose answer was malformed, if that is known. */
  readonly op: string | undefined;

  constructor(userAction: string, advice: string, op?: string) {
    super(`${userAction}; ${advice}`);
    this.userAction = userAction;
    this.op = op;
  }
}
