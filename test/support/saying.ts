import type { Message } from "../../host/text/message.ts";
import { english, isMessageId, type MessageId } from "../../messages/english.ts";
import { nestedIn, render } from "../../messages/render.ts";

/** Returns the template of a message. A misspelt id would otherwise let every `not.toMatch` pass. */
function findTemplate(id: string): string {
  if (!isMessageId(id)) throw new RangeError(`there is no message '${id}'`);
  return english[id];
}

/** Lists the names of a message's parameters that hold the id of another message. */
function listNested({ id }: Message): string[] {
  return [...findTemplate(id).matchAll(/\{(\w+):nested\}/g)].map(([, name = ""]) => name);
}

/** Lists the names of the parameters that a message shows, also through the nested messages that it is given. */
function listShown(message: Message): string[] {
  const own = [...findTemplate(message.id).matchAll(/\{(\w+)/g)].map(([, name = ""]) => name);
  const inner = listNested(message)
    .filter((name) => name in message.params)
    .flatMap((name) => listShown(nestedIn(message.params, name)).flatMap((field) => [field, `${name}.${field}`]));
  // withClientNames replaces the number of a process by its name, and the number of an operation by what it does.
  const names = own.includes("other") ? ["otherWhat"] : [];
  return [...own, ...own.map((name) => `${name}Name`), ...names, ...inner];
}

/** Lists what `render` prints in place of the nested messages whose ids are not given. */
function listMissingNested(message: Message): string[] {
  return listNested(message).flatMap((name) => {
    const nested = nestedIn(message.params, name);
    return name in message.params ? listMissingNested(nested) : [render(nested)];
  });
}

/**
 * Returns a pattern that finds a message in English text, however the message is worded and its lines are wrapped. A
 * parameter that is left out matches anything. Use it where a test has only text, such as the output of a command;
 * where it has the message itself, compare the id and the parameters.
 */
export function saying(id: MessageId, params: Message["params"] = {}): RegExp {
  const message = { id, params };
  const shown = listShown(message);
  const unused = Object.keys(params).find((name) => !shown.includes(name));
  // The test would seem to check a value that the text does not contain.
  if (unused !== undefined) throw new RangeError(`the message '${id}' does not show a parameter '${unused}'`);
  let text = render(message);
  for (const missing of listMissingNested(message)) text = text.replace(missing, "{missing}");
  const literals = text
    .trim()
    .split(/\{\w+\}/)
    .map((literal) => literal.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(/\s+/g, "\\s+"));
  // An open parameter may be wrapped, but it never reaches across an empty line.
  return new RegExp(literals.filter((literal) => literal !== "").join("(?:(?!\\n\\n)[^])*?"));
}
