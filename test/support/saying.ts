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

/** Lists the nested messages whose ids are not given, each with its name and with what `render` prints in its place. */
function listMissingNested(message: Message): { name: string; printed: string }[] {
  return listNested(message).flatMap((name) => {
    const nested = nestedIn(message.params, name);
    return name in message.params ? listMissingNested(nested) : [{ name, printed: render(nested) }];
  });
}

const escape = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");

/** An open parameter may be wrapped, but it never reaches across an empty line. */
const ANY_VALUE = "(?:(?!\\n\\n)[^])*?";

/**
 * Returns a pattern that finds a message in English text, however the message is worded and its lines are wrapped. A
 * parameter that is left out matches anything. One that is a pattern, such as that of another message, must match the
 * value as it is printed. Use this where a test has only text, such as the output of a command; where it has the message
 * itself, compare the id and the parameters.
 */
export function saying(id: MessageId, params: Readonly<Record<string, string | number | RegExp>> = {}): RegExp {
  const values = Object.entries(params).filter((entry): entry is [string, string | number] => !isPattern(entry[1]));
  const message = { id, params: Object.fromEntries(values) };
  const shown = listShown(message);
  let text = render(message);
  for (const { name, printed } of listMissingNested(message)) text = text.replace(printed, `{${name}}`);
  const unused = Object.keys(params).find((name) =>
    isPattern(params[name]) ? !text.includes(`{${name}}`) : !shown.includes(name),
  );
  // The test would seem to check a value that the text does not contain.
  if (unused !== undefined) throw new RangeError(`the message '${id}' does not show a parameter '${unused}'`);
  const parts = text
    .trim()
    .split(/\{(\w+)\}/)
    .map((part, index) => {
      if (index % 2 === 0) return escape(part).replaceAll(/\s+/g, "\\s+");
      const given = params[part];
      return isPattern(given) ? `(?:${given.source})` : ANY_VALUE;
    })
    .filter((part) => part !== "");
  // An open parameter at the beginning would let a match begin in an earlier line.
  return new RegExp(parts.slice(parts[0] === ANY_VALUE ? 1 : 0).join(""));
}

function isPattern(value: unknown): value is RegExp {
  return value instanceof RegExp;
}

/**
 * Builds a regular expression from a template, for a test of where messages stand: pattern`^error: ${saying(id)}\n`. The
 * template is written like a regular expression. A value that is no pattern matches only itself.
 */
export function pattern(template: TemplateStringsArray, ...values: (string | number | RegExp)[]): RegExp {
  const sources = values.map((value) => (isPattern(value) ? `(?:${value.source})` : escape(String(value))));
  return new RegExp(String.raw(template, ...sources));
}
