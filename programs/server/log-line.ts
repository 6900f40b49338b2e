import { fieldsOf } from "../../host/message-name.ts";
import { excerpt } from "./maelstrom/protocol.ts";

/** The fields with which structured loggers begin every line. They would leave no room for its message. */
const HEADER = ["level", "time", "ts", "timestamp", "pid", "hostname", "caller", "logger", "reqId", "stacktrace"];
const MESSAGE = ["msg", "message", "error", "err"];
/** The reason of a wrapped error is at its end. */
const KEPT = { head: 70, tail: 90 };

/** Shortens a line of a log for people. Of a long line of JSON, it keeps the message and the error first. */
export function shortenLine(line: string): string {
  const cut = excerpt(line);
  const fields = cut === line || !line.startsWith("{") ? {} : parseFields(line);
  const said = MESSAGE.map((name) => fieldsOf(fields[name])["message"] ?? fields[name]).filter(
    (each) => typeof each === "string",
  );
  if (said.length === 0) return cut;
  const text = said
    .filter((each, at) => !said.some((other, place) => other.includes(each) && (other !== each || place < at)))
    .join(": ")
    .replaceAll(/\s+/g, " ");
  if (text.length > KEPT.head + KEPT.tail) return `${text.slice(0, KEPT.head)}…${text.slice(-KEPT.tail)}`;
  const others = Object.entries(fields).filter(
    ([name, value]) => ![...HEADER, ...MESSAGE].includes(name) && typeof value !== "object",
  );
  return excerpt([text, ...others.map(([name, value]) => `${name}=${String(value)}`)].join(" "));
}

function parseFields(line: string): Readonly<Record<string, unknown>> {
  try {
    return fieldsOf(JSON.parse(line));
  } catch {
    return {};
  }
}
