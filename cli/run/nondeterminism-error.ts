import { MessageError } from "../terminal/usage-error.ts";

/** A user's scenario draws different plans from the same seed, so its runs could not be replayed. Exit code 255. */
export class NondeterminismError extends MessageError {
  override readonly name = "NondeterminismError";
}
