import type { Message } from "../host/text/message.ts";
import { render } from "./render.ts";

/** An error that can be shown in the user's language. Its `message` is the English text. */
export class MessageError extends Error {
  readonly said: Message;

  constructor(sentence: Message) {
    super(render(sentence));
    this.said = sentence;
  }
}
