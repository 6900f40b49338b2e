/** The lines of JSON that a client program reads and prints, and a program with `port: "stdin"`. */
import * as v from "valibot";
import { ProgramStopped } from "../../../program.ts";
import { excerpt } from "../../maelstrom/protocol.ts";
import { RESULT } from "../adapter-result.ts";

export interface RequestLine {
  readonly id: number;
  readonly operation: object;
  /** The address of the server to prefer, such as "n1:4222". */
  readonly server: string;
  readonly servers: readonly string[];
}

const PRINTED = v.union([
  ...RESULT.options,
  v.strictObject({ error: v.string() }),
  v.strictObject({ note: v.string() }),
]);
const FIELDS: ReadonlySet<string> = new Set(PRINTED.options.flatMap(({ entries }) => Object.keys(entries)));
const RESULTS =
  '{"ok":true,"value":…}, {"mismatch":true}, or a text under "error", "unavailable", "failed", "conflict" or "note"';
const MAX_QUOTED = 240;

/** A line that ends an operation, without its id. */
export type AnswerLine = Exclude<v.InferOutput<typeof PRINTED>, { note: string }>;

type ParsedLine =
  | { readonly note: string }
  | { readonly answer: AnswerLine; readonly id: number; readonly hasId: boolean };

/**
 * @param openIds the ids of the operations that the program has yet to answer
 * @throws ProgramStopped if the line is neither a note nor a result for one of those operations
 */
export function parseLine(line: string, openIds: readonly number[]): ParsedLine {
  const refuse = (remedy: string): Error => new ProgramStopped(`printed “${excerpt(line, 100)}”, which is ${remedy}`);
  const fields = parseObject(line);
  if (fields === undefined)
    throw refuse("no JSON object; print each result as one line, and all other text on standard error");
  const { id: repeated, ...printed } = fields;
  if (!v.is(PRINTED, printed)) {
    const unknown = Object.keys(printed).find((field) => !FIELDS.has(field));
    const reason = unknown === undefined ? "" : `, because it has the unknown field “${excerpt(unknown, 40)}”`;
    throw refuse(`no result${reason}; print ${RESULTS}`);
  }
  if ("note" in printed) return printed;
  const remedy = "print one result for each line that it reads";
  if (openIds.length === 0) throw new ProgramStopped(`printed “${excerpt(line, 100)}” unasked; ${remedy}`);
  const hasId = repeated !== undefined;
  // A program that has one operation at a time need not repeat the id.
  if (!hasId && openIds.length > 1) throw refuse("a result without an id; repeat the id in all results, or in none");
  const id = hasId ? openIds.find((open) => open === repeated) : openIds[0];
  if (id === undefined) throw refuse(`not for the open operation with the id ${openIds.join(" or ")}; ${remedy}`);
  return { answer: printed, id, hasId };
}

/** Returns a short form of a line, without the padding of its values. */
export function quoteLine(line: object): string {
  return excerpt(JSON.stringify(line).replaceAll(/\.{4,}/g, "…"), MAX_QUOTED);
}

function parseObject(line: string): Readonly<Record<string, unknown>> | undefined {
  if (!line.trimStart().startsWith("{")) return undefined;
  try {
    return JSON.parse(line) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}
